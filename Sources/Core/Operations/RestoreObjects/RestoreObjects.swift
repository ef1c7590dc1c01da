/// `quorate restore FILE --only …`: single objects from a snapshot, put back into the running cluster. What exists is left as it
/// is, and no member is stopped.
struct RestoreObjects: Operation {
  /// Whose data the snapshot holds.
  var origin: SnapshotOrigin
  /// The prefix of Kubernetes' objects.
  var prefix: String
  /// What was selected, without values.
  var objects: [SelectedObjects.Object]
  /// The names of what was selected and is not put back.
  var leftOut: [SelectedObjects.Reason: [String]]
  /// What the cluster has at these keys; nil: it was not asked yet.
  var present: PresentKeys?
  /// Whether it was carried out. What exists then was put back, or reported earlier.
  var isDone = false

  static let goal = Goal.restoreObjects

  static func nothingToDo(in cluster: String, isPart: Bool) -> String {
    "Nothing to do: \(cluster) has these objects."
  }

  var traits: OperationTraits {
    OperationTraits(allowsUnreachableHosts: true, goesOnWithoutSilentHosts: true)
  }

  var afterwards: PlanRequest? {
    var request = self
    request.isDone = true
    return .other(OperationRequest(request))
  }

  /// The hosts' files do not matter: the members keep running unchanged.
  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    switch finding.subject {
    case .cluster, .restore, .host(.otherOwner), .host(.otherPrograms), .etcd(.split), .etcd(.listsDiffer),
      .etcd(.denied):
      return .counts
    case .connection:
      let facts = ClusterFacts(cluster.observation)
      let serving = facts.voters.count { facts.serves($0) }
      guard facts.list != nil, serving >= ClusterFacts.quorum(of: facts.voters.count) else { return .counts }
      return .told(fix: "nothing is needed from it: the others are a quorum")
    default: return .irrelevant
    }
  }

  func completed(by assessment: ClusterAssessment, _ cluster: inout PlanInput) async throws -> any Operation {
    guard let values = cluster.selectedObjects else { return self }
    var request = self
    request.present = try await PresentKeys.read(
      objects, under: prefix, comparingWith: values, by: assessment, cluster.observation)
    return request
  }

  func plan(for cluster: PlanInput) -> Plan { RestoreObjectsPlanner(input: cluster, request: self).plan() }
}

extension PlanRequest {
  /// Objects of a snapshot that are put back into the running cluster if they do not exist. The run needs their
  /// values too (``ClusterRun/restores(_:)``).
  ///
  /// - Parameters:
  ///   - objects: The objects.
  ///   - selection: What they were selected by.
  ///   - origin: Whose data they are.
  package static func restoreObjects(
    _ objects: SelectedObjects, _ selection: ObjectSelection, from origin: SnapshotOrigin
  ) -> PlanRequest {
    .other(
      OperationRequest(
        RestoreObjects(
          origin: origin, prefix: selection.prefix, objects: objects.objects,
          leftOut: objects.leftOut)))
  }
}
