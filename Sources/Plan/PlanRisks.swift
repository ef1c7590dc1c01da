/// What a plan can do to a cluster and its clients, for a program or a policy to decide on.
public struct PlanRisks: Sendable, Codable, Hashable {
  /// The hosts whose running members may be stopped or restarted.
  public var disruptedMembers: [String]
  /// Whether members join or leave.
  public var changesMembers: Bool
  /// Whether etcd may take no writes for a while, for longer than an election.
  public var causesDowntime: Bool
  /// Whether data is taken away that clients were told is kept, or snapshots are removed.
  public var losesData: Bool

  /// Makes a value.
  public init(
    disruptedMembers: [String] = [], changesMembers: Bool = false, causesDowntime: Bool = false, losesData: Bool = false
  ) {
    (self.disruptedMembers, self.changesMembers) = (disruptedMembers, changesMembers)
    (self.causesDowntime, self.losesData) = (causesDowntime, losesData)
  }
}

extension Plan {
  /// Its risks. In doubt, a risk counts: a command of the service manager or of the user may do anything.
  public var risks: PlanRisks {
    let removes = { (host: HostSteps) in host.steps.contains { if case .etcd(.remove) = $0 { true } else { false } } }
    var risks = PlanRisks(
      changesMembers: stages.contains { $0.rules.contains(.changesMembers) || $0.hosts.contains(where: removes) },
      losesData: losesData == true)
    let members = hosts.map(\.name).filter { name in !spec.controlPlane.contains { $0.name == name } }
    var disrupted: Set<String> = []
    for stage in stages where !foundsCluster && !onlyInstalls {
      let names = stage.hosts.filter { members.contains($0.host) && $0.steps.contains(where: \.mayStopMember) }.map(
        \.host)
      // A member that is rebuilt leaves before it joins.
      disrupted.formUnion(stage.hosts.filter { stage.id == .joining && removes($0) }.map(\.host))
      switch stage.rollout {
      case .oneAtATime(let gate) where gate.disturbs && stage.id != .joining && !names.isEmpty:
        // Members leave without downtime, whatever the gate accepts.
        if gate.acceptsDowntime, !stage.rules.contains(.changesMembers) { risks.causesDowntime = true }
      case .together where [.stopping, .reset].contains(stage.id) || stage.rules.contains(.exchangesData):
        if spec.hosts.allSatisfy({ names.contains($0.name) }) || stage.id != .reset { risks.causesDowntime = true }
      case .together where stage.command != nil: break
      default: continue
      }
      disrupted.formUnion(names)
    }
    risks.disruptedMembers = members.filter(disrupted.contains)
    return risks
  }
}
