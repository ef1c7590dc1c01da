/// What `quorate reset` is asked.
public struct ResetRequest: Sendable, Codable, Hashable {
  /// The hosts that are taken out; nil: all, and the cluster with them.
  public var hosts: [String]?
  /// Whether etcd's data and the CA are deleted as well; they are kept otherwise.
  public var deletesData: Bool

  /// Makes a request.
  public init(hosts: [String]? = nil, deletesData: Bool = false) {
    self.hosts = hosts
    self.deletesData = deletesData
  }
}

/// `quorate reset`.
extension ResetRequest: Operation {
  static let goal = Goal.reset
  static let keepsData = false

  var traits: OperationTraits {
    OperationTraits(
      pointsControlPlane: hosts != nil, resetting: hosts ?? [], allowsUnreachableHosts: hosts != nil,
      goesOnWithoutSilentHosts: true, deletesData: deletesData, heedsRotation: false)
  }

  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    ResetPlanner(input: cluster, request: self).relevance(of: finding)
  }

  func completed(by assessment: ClusterAssessment, _ cluster: inout PlanInput) async throws -> any Operation {
    if deletesData { await cluster.recognizeOwnData(by: assessment) }
    let targets = cluster.hosts.filter { hosts?.contains($0.host.name) ?? true }
    cluster.installedFiles = try await InstallationRemoval.look(at: targets, assessment.sessions)
    return self
  }

  func plan(for cluster: PlanInput) -> Plan { ResetPlanner(input: cluster, request: self).plan() }
}
