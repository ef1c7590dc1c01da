/// `quorate restore --undo`: back from a restore that was interrupted.
struct UndoRestore: Operation {
  static let goal = Goal.undoRestore

  static let stages: [StageKind] = [
    .snapshot, .stopping,
    StageKind(
      .undoing, "Put the old data back", done: "old data is back", onNode: "control plane is starting again",
      .exchangesData),
  ]

  static let keepsData = false

  var traits: OperationTraits {
    var traits = OperationTraits()
    traits.pointsControlPlane = true
    traits.losesData = true
    traits.isSettled = false
    traits.renewalWindowSeconds = 0
    return traits
  }

  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    // Going back frees space; a full disk does not speak against it.
    finding.subject == .host(.room) ? .irrelevant : finding.relevanceToRestore
  }

  func settle(_ identity: inout ClusterIdentity, by records: HostRecords) {
    identity.token = records.restores.compactMap(\.before).first?.token ?? identity.token
    identity.exists(by: records)
  }

  func completed(by run: ClusterRun, _ cluster: inout PlanInput) async throws -> any Operation {
    if cluster.hosts.contains(where: { $0.observed.restore($0.host.layout) != nil }) {
      cluster.includeControlPlane()
    }
    return self
  }

  func plan(for cluster: PlanInput) -> Plan { UndoRestorePlanner(input: cluster).plan() }
}
