/// `quorate restore`: the whole cluster from one snapshot.
extension RestoreRequest: Operation {
  static let goal = Goal.restore

  static let keepsData = false

  static func standing(of plan: Plan, after report: RunReport) -> OperationStanding? {
    RestoreStanding(plan: plan, report: report).standing
  }

  var traits: OperationTraits {
    var traits = OperationTraits()
    traits.pointsControlPlane = true
    traits.makesMissingPairs = true
    traits.installsPrograms = true
    traits.losesData = true
    traits.isSettled = false
    // Things that still work do not rule out a restore: the CA's key may be lost with its host.
    traits.renewalWindowSeconds = 0
    return traits
  }

  var afterwards: PlanRequest? { .restore(settled) }

  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance { finding.relevanceToRestore }

  func settle(_ identity: inout ClusterIdentity, by records: HostRecords) {
    identity.token = records.restores.first?.token ?? "\(records.spec.name)-\(id)"
    identity.formerClusters = (records.members + records.restores.compactMap(\.before)).formerClusters(
      besides: identity.token, from: origin?.predecessors ?? [], at: records.now)
    identity.exists(by: records)
  }

  func completed(by assessment: ClusterAssessment, _ cluster: inout PlanInput) async throws -> any Operation {
    guard !cluster.hosts.isEmpty else { return self }
    await cluster.recognizeOwnData(
      members: contents.members.compactMap(\.id), adopted: cluster.spec.adopted, by: assessment)
    if restartsControlPlane == true { cluster.includeControlPlane() }
    return await raising(on: cluster, by: assessment)
  }

  func plan(for cluster: PlanInput) -> Plan { RestorePlanner(input: cluster, request: self).plan() }
}

extension Finding {
  /// The members' faults are the reason for a restore, and block none.
  var relevanceToRestore: Relevance {
    switch subject {
    // Every member is started with the flags that the configuration has.
    case .etcd(.flag): .counts
    case .member, .etcd, .restore, .cluster(.split), .cluster(.leftBehind), .cluster(.halfFounded): .irrelevant
    default: .counts
    }
  }
}

extension ClusterIdentity {
  /// Says that it is the cluster with this token, whatever the records said before.
  mutating func exists(by records: HostRecords) {
    phase = .existing
    clusterID = records.members.first { $0.token == token && $0.isFounded }?.clusterID
  }
}
