/// What a plan is asked for: a goal, and what the verb that names it was given.
public enum PlanRequest: Sendable, Codable, Hashable {
  /// A healthy cluster as the configuration describes it.
  case bootstrap
  /// Another leader: the member of this host; nil: any other than the present one.
  case moveLeader(to: String?)
  /// Taking etcd off hosts.
  case reset(ResetRequest)
  /// New certificates, if they are due.
  case renew(RenewalRequest)
  /// Another CA, or back to the old one.
  case rotateCA(RotationRequest)
  /// Members that the specification has and the cluster has not, by name. Other differences are fixed as well.
  case addMember([String])
  /// Fewer members: those of the run's other hosts, and any that no host of the specification has.
  case removeMember([String])
  /// One of the specification's hosts in the place of one that leaves.
  case replaceMember(String, with: String)
  /// A member made again from the other members' data; its own is kept aside.
  case rebuildMember(RebuildRequest)
  /// Frees unused space in databases: those of these hosts, or all; `compacting`: after dropping the history.
  case defragment([String], compacting: Bool)
  /// Clears the active alarms whose causes are gone.
  case disarm
  /// The whole cluster from one snapshot.
  case restore(RestoreRequest)
  /// Back from a restore that was interrupted.
  case undoRestore
  /// Another version.
  case upgrade(UpgradeRequest)
  /// What any other verb is asked.
  case other(OperationRequest)

  /// The verb, with what it is asked: everything else about it is known there.
  var operation: any Operation {
    switch self {
    case .bootstrap: Apply()
    case .moveLeader(let host): MoveLeader(host: host)
    case .reset(let request): request
    case .renew(let request): request
    case .rotateCA(let request): request
    case .addMember(let hosts): AddMembers(hosts: hosts)
    case .removeMember(let names): RemoveMembers(names: names)
    case .replaceMember(let old, let new): ReplaceMember(old: old, new: new)
    case .rebuildMember(let request): request
    case .defragment(let hosts, let compacting): Defragment(hosts: hosts, compacting: compacting)
    case .disarm: DisarmAlarms()
    case .restore(let request): request
    case .undoRestore: UndoRestore()
    case .upgrade(let request): request
    case .other(let request): request.operation
    }
  }

  /// What a run must know of it.
  package var traits: OperationTraits { operation.traits }

  /// The goal, by name.
  public var goal: Goal { type(of: operation).goal }

  /// Whether control-plane nodes are part of it.
  public var includesControlPlane: Bool { traits.includesControlPlane }

  /// Whether members may come and go by it.
  public var changesMembers: Bool { traits.changesMembers }

  /// Whether the members' hashes are needed to plan it.
  public var comparesHashes: Bool { traits.comparesHashes }

  /// Whether it can be planned and carried out while hosts cannot be reached. Their members count as down.
  public var allowsUnreachableHosts: Bool { traits.allowsUnreachableHosts }

  /// Whether hosts are handled independently: a faulty one is skipped, and does not block the others.
  public var goesHostByHost: Bool { traits.goesHostByHost }

  /// Whether it discards acknowledged writes: the user is asked for the cluster's name.
  public var losesData: Bool { traits.losesData || traits.deletesData }

  /// Whether a plan has nothing left to do when it is made again after it was carried out. If false, the same request
  /// does the same again, and only the members' health is checked at the end.
  public var isSettled: Bool { traits.isSettled }

  /// The request that checks afterwards that nothing is left to do.
  public var afterwards: PlanRequest { operation.afterwards ?? self }
}

extension ControlPlane {
  /// What is wrong with the control plane after a plan for a request was carried out.
  package func verdict(after plan: Plan, of request: PlanRequest) -> [Finding] {
    verdict(after: plan, pointsControlPlane: request.traits.pointsControlPlane, losesData: request.traits.losesData)
  }
}
