/// A part of a plan with one way of rolling out.
public struct Stage: Sendable, Codable, Hashable {
  /// The stages there are.
  public enum ID: Sendable, Hashable {
    /// What an interrupted run left staged is finished or cleared away; then hosts are looked at again.
    case resuming
    /// What runs the members: units, drop-ins, the supervisor.
    case service
    /// Certificates, configuration, the cluster's identity.
    case files
    /// The first start of all members together.
    case founding
    /// `initial-cluster-state: existing`, one member at a time.
    case hardening
    /// Members of an existing cluster that are down, started together: nothing that serves is touched.
    case starting
    /// Changes to members of an existing cluster: one at a time, or all at once if the cluster is down.
    case update
    /// A user's command, by its name in the pipeline.
    case command(String)
    /// A change of who leads, and nothing else.
    case leader
    /// A snapshot, before data or membership is changed.
    case snapshot
    /// What was put on hosts is taken away.
    case reset
    /// New pairs of key and certificate, while members keep running.
    case renewal
    /// All members trust the old and the new CA.
    case trustBoth
    /// Every certificate is issued by the other CA.
    case reissue
    /// All members trust the new CA alone.
    case trustNew
    /// All members trust the old CA alone, again.
    case trustOld
    /// What the rotation kept is cleared away.
    case forgetOld
    /// Members that are down, or have lost their data, are taken out.
    case removing
    /// Members join, one after the other: as learners, with a vote when they have caught up.
    case joining
    /// Members that serve are taken out.
    case leaving
    /// The history of the keys is dropped.
    case compacting
    /// Members give back unused space.
    case defragmenting
    /// Alarms are ended.
    case disarming
    /// The snapshot is restored next to the data, while the members keep running.
    case preparing
    /// All members are stopped.
    case stopping
    /// The data is exchanged, and all members start together.
    case restoring
    /// What was restored is looked at, and what the restore needed is taken away.
    case finishing
    /// The data of before a restore is put back.
    case undoing
    /// A stage of a verb without its own cases here, by its name.
    case named(String)
  }

  /// Which one.
  public var id: ID
  /// What people read of it.
  public var words: StageWords
  /// The rules that apply while it is carried out.
  public var rules: [StageRule]
  /// The stages that must be finished on every host before this one begins on any.
  public var after: [ID]
  /// How it is rolled out.
  public var rollout: Rollout
  /// Certificates to be issued on the operator's side before the first host is touched.
  public var certificates: [CertificateOrder]
  /// What each host gets, in rolling order.
  public var hosts: [HostSteps]
  /// What each host gets instead if the issuer does not issue all ``certificates`` at once: the requests are kept
  /// there, with their keys. Of these steps, only those are carried out that write something that exists by then
  /// (``Slot``).
  public var keeping: [HostSteps] = []
  /// What a host gets if its own steps failed, to return it to its earlier state; only for a stage that goes one host
  /// at a time.
  public var undoing: [HostSteps] = []
  /// The user's command that this stage carries out; nil: it is one of the goal's own.
  public var command: PipelineCommand?
  /// Whether it is carried out after the members' health was judged.
  public var followsHealth = false
  /// The issuer of this stage's certificates, if a pipeline names one.
  public var issuer: PluginChoice?
  /// How this stage reaches its hosts, if a pipeline says so.
  public var transport: PluginChoice?
  /// The entry that it adds to the first host's list of owed commands when it begins.
  package var owes: String?
  /// The entry that it removes from there when it is done.
  package var settles: String?

  /// Makes a stage, with the words and rules that its kind has.
  public init(
    id: ID, after: [ID], rollout: Rollout, certificates: [CertificateOrder] = [], hosts: [HostSteps],
    command: PipelineCommand? = nil
  ) {
    self.id = id
    let kind = StageKind.of(id)
    (words, rules) = (kind.words, kind.rules)
    self.after = after
    self.rollout = rollout
    self.certificates = certificates
    self.hosts = hosts
    self.command = command
  }
}

extension Stage.ID: RawRepresentable, Codable {
  /// The stages of goals, which may write files on a host.
  public static let own: [Stage.ID] =
    [
      .resuming, .service, .files, .founding, .hardening, .starting, .update, .leader, .snapshot, .reset, .renewal,
      .trustBoth, .reissue, .trustNew, .trustOld, .forgetOld, .removing, .joining, .leaving, .compacting,
      .defragmenting,
      .disarming, .preparing, .stopping,
      .restoring, .finishing, .undoing,
    ] + StageKind.known.filter(\.writesFiles).map(\.id).filter { if case .named = $0 { true } else { false } }

  /// Reads what ``rawValue`` writes.
  public init?(rawValue: String) {
    if rawValue.hasPrefix("run:") {
      self = .command(String(rawValue.dropFirst(4)))
    } else if let known = StageKind.known.first(where: { $0.id.rawValue == rawValue }) {
      self = known.id
    } else {
      return nil
    }
  }

  /// The stage's name: `files`; of a command `run:NAME`.
  public var rawValue: String {
    switch self {
    case .resuming: "resuming"
    case .service: "service"
    case .files: "files"
    case .founding: "founding"
    case .hardening: "hardening"
    case .starting: "starting"
    case .update: "update"
    case .command(let name): "run:" + name
    case .leader: "leader"
    case .snapshot: "snapshot"
    case .reset: "reset"
    case .renewal: "renewal"
    case .trustBoth: "trust-both"
    case .reissue: "reissue"
    case .trustNew: "trust-new"
    case .trustOld: "trust-old"
    case .forgetOld: "forget-old"
    case .removing: "removing"
    case .joining: "joining"
    case .leaving: "leaving"
    case .compacting: "compacting"
    case .defragmenting: "defrag"
    case .disarming: "disarming"
    case .preparing: "preparing"
    case .stopping: "stopping"
    case .restoring: "restoring"
    case .finishing: "finishing"
    case .undoing: "undoing"
    case .named(let name): name
    }
  }
}

extension Stage.ID {
  /// Installs what hosts lack; then they are surveyed again.
  public static let installing = Stage.ID.named("install")
  package static let controlPlane = Stage.ID.named("control-plane")
  /// The same after the members' own turn: when they have moved, or the cluster was down.
  package static let reconnecting = Stage.ID.named("reconnecting")
  package static let pausing = Stage.ID.named("pausing")
  package static let objects = Stage.ID.named("objects")
  package static let owed = Stage.ID.named("owed")
  package static let startingOver = Stage.ID.named("starting-over")
  package static let rolling = Stage.ID.named("rolling")
  package static let rolled = Stage.ID.named("rolled")
  package static let saving = Stage.ID.named("saving")
  package static let rescuing = Stage.ID.named("rescuing")
  package static let tidying = Stage.ID.named("tidying")
  package static let closing = Stage.ID.named("closing")

  /// Whether members come or go by it.
  public var changesMembers: Bool { StageKind.of(self).rules.contains(.changesMembers) }

  /// The text that people read about such stages, in any plan.
  public var words: StageWords { StageKind.of(self).words }
}

extension Stage {
  /// Reads a stage. Plans that were saved before stages had words and rules of their own have those of its kind.
  public init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: CodingKeys.self)
    self.init(
      id: try fields.decode(ID.self, forKey: .id), after: try fields.decode([ID].self, forKey: .after),
      rollout: try fields.decode(Rollout.self, forKey: .rollout),
      certificates: try fields.decode([CertificateOrder].self, forKey: .certificates),
      hosts: try fields.decode([HostSteps].self, forKey: .hosts),
      command: try fields.decodeIfPresent(PipelineCommand.self, forKey: .command))
    words = try fields.decodeIfPresent(StageWords.self, forKey: .words) ?? words
    rules = try fields.decodeIfPresent([StageRule].self, forKey: .rules) ?? rules
    keeping = try fields.decode([HostSteps].self, forKey: .keeping)
    undoing = try fields.decode([HostSteps].self, forKey: .undoing)
    followsHealth = try fields.decode(Bool.self, forKey: .followsHealth)
    issuer = try fields.decodeIfPresent(PluginChoice.self, forKey: .issuer)
    transport = try fields.decodeIfPresent(PluginChoice.self, forKey: .transport)
    owes = try fields.decodeIfPresent(String.self, forKey: .owes)
    settles = try fields.decodeIfPresent(String.self, forKey: .settles)
  }
}
