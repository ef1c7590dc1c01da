/// What a plan is for.
public enum Goal: Sendable, Hashable {
  /// A healthy cluster as the configuration describes it, from whatever is there.
  case bootstrap
  /// Another leader.
  case moveLeader
  /// Hosts without etcd.
  case reset
  /// New certificates, if they are due.
  case renew
  /// Another CA, without an interruption.
  case rotateCA
  /// More members.
  case addMember
  /// Fewer members.
  case removeMember
  /// Another member in one's place.
  case replaceMember
  /// Unused space of the databases given back.
  case defragment
  /// Alarms ended.
  case disarm
  /// The whole cluster from one snapshot.
  case restore
  /// Back from a restore that was interrupted.
  case undoRestore
  /// Another version.
  case upgrade
  /// The goal of a verb without its own case here, by its name.
  case named(String)

  package static let pauseMember = Goal.named("pause-member")
  package static let resumeMember = Goal.named("resume-member")
  package static let restoreObjects = Goal.named("restore-objects")
  package static let roll = Goal.named("roll")
  package static let migrate = Goal.named("migrate")

  /// The goals that have a pipeline of their own, and whose stages a configuration's pipelines may choose from.
  public static let withPipelines: [Goal] = [.bootstrap]
  /// The goals whose pipelines only add commands: their stages are all carried out, named or not.
  package static let withHooks: [Goal] = [.upgrade, .defragment, .rotateCA, .addMember, .removeMember, .replaceMember]
}

extension Goal: RawRepresentable, Codable, CaseIterable {
  /// Every goal that a verb has.
  public static let allCases: [Goal] = [
    .bootstrap, .moveLeader, .reset, .renew, .rotateCA, .addMember, .removeMember, .replaceMember, .defragment, .disarm,
    .restore, .undoRestore, .upgrade, .pauseMember, .resumeMember, .restoreObjects, .roll, .migrate,
  ]

  /// Reads what ``rawValue`` writes.
  public init?(rawValue: String) {
    guard let goal = Self.allCases.first(where: { $0.rawValue == rawValue }) else { return nil }
    self = goal
  }

  /// The goal's name: `add-member`.
  public var rawValue: String {
    switch self {
    case .bootstrap: "bootstrap"
    case .moveLeader: "move-leader"
    case .reset: "reset"
    case .renew: "renew"
    case .rotateCA: "rotate-ca"
    case .addMember: "add-member"
    case .removeMember: "remove-member"
    case .replaceMember: "replace-member"
    case .defragment: "defrag"
    case .disarm: "disarm"
    case .restore: "restore"
    case .undoRestore: "undo-restore"
    case .upgrade: "upgrade"
    case .named(let name): name
    }
  }
}

extension Goal {
  /// The stages that a plan for it may have, in their order.
  public var stages: [Stage.ID] {
    switch self {
    case .moveLeader: [.leader]
    case .reset: [.controlPlane, .reset]
    case .renew: [.resuming, .renewal]
    case .rotateCA: [.resuming, .trustBoth, .reissue, .trustNew, .trustOld, .forgetOld]
    case .defragment: [.snapshot, .compacting, .defragmenting]
    case .disarm: [.disarming]
    case .restore:
      [.resuming, .snapshot, .service, .files, .preparing, .stopping, .restoring, .controlPlane, .finishing]
    case .undoRestore: [.snapshot, .stopping, .undoing]
    case .upgrade: [.snapshot, .resuming, .starting, .controlPlane, .update, .reconnecting, .renewal]
    case .pauseMember: [.pausing]
    case .resumeMember: [.starting]
    case .restoreObjects: [.snapshot, .objects]
    case .roll: [.startingOver, .rolling, .rolled]
    case .migrate:
      [
        .resuming, .snapshot, .saving, .rescuing, .starting, .removing, .files, .joining, .controlPlane, .leaving,
        .update, .tidying, .closing,
      ]
    case .bootstrap, .addMember, .removeMember, .replaceMember, .named:
      [
        .resuming, .service, .files, .founding, .hardening, .starting, .snapshot, .removing, .joining, .controlPlane,
        .leaving, .update, .reconnecting, .renewal,
      ]
    }
  }
}
