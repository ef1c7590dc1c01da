/// `quorate defrag`: unused space of the members' databases given back.
struct Defragment: Operation {
  /// Whose; empty: everybody's.
  var hosts: [String]
  /// Whether the history is dropped before: what only it needs is space that can be given back.
  var compacting: Bool
  /// Whether members are stopped for it; nil: those with a large database, if they can be.
  var isOffline: Bool?
  /// What the hosts whose members are to be stopped have said, by name.
  var tools: [String: OfflineDefragmentation.Tool] = [:]

  static let goal = Goal.defragment

  var traits: OperationTraits {
    var traits = OperationTraits()
    traits.allowsUnreachableHosts = true
    traits.goesOnWithoutSilentHosts = true
    traits.isSettled = false
    traits.doneBesideAlarms =
      compacting
      ? "the history was dropped, and unused space given back: what is left is the data itself"
      : "unused space was given back, and the history of all keys is still there"
    return traits
  }

  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    AlarmClearing(input: cluster).relevance(of: finding)
  }

  func completed(by assessment: ClusterAssessment, _ cluster: inout PlanInput) async throws -> any Operation {
    var request = self
    request.tools = await OfflineDefragmentation(input: cluster, request: self).tools(by: assessment)
    return request
  }

  func plan(for cluster: PlanInput) -> Plan { DefragmentPlanner(input: cluster, request: self).plan() }
}

extension PlanRequest {
  /// Like ``defragment(_:compacting:)``, but the size of a database does not decide whether its member is stopped.
  public static func defragmenting(_ hosts: [String], compacting: Bool, offline: Bool) -> PlanRequest {
    .other(OperationRequest(Defragment(hosts: hosts, compacting: compacting, isOffline: offline)))
  }
}
