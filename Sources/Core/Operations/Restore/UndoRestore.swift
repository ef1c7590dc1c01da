/// `quorate restore --undo`: back from a restore that was interrupted.
struct UndoRestore: Operation {
  static let goal = Goal.undoRestore

  static let keepsData = false

  var traits: OperationTraits {
    OperationTraits(pointsControlPlane: true, losesData: true, isSettled: false, renewalWindowSeconds: 0)
  }

  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    // Undoing frees space, so a full disk does not block it.
    finding.subject == .host(.room) ? .irrelevant : finding.relevanceToRestore
  }

  func settle(_ identity: inout ClusterIdentity, by records: HostRecords) {
    identity.token = records.restores.compactMap(\.before).first?.token ?? identity.token
    identity.exists(by: records)
  }

  func completed(by assessment: ClusterAssessment, _ cluster: inout PlanInput) async throws -> any Operation {
    if cluster.hosts.contains(where: { $0.observed.restore($0.host.layout) != nil }) {
      cluster.includeControlPlane()
    }
    return self
  }

  func plan(for cluster: PlanInput) -> Plan { UndoRestorePlanner(input: cluster).plan() }
}
