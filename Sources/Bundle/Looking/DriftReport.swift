public import QuorateCore

/// What on the hosts differs from the configuration.
public struct DriftReport: Sendable {
  /// The differences, on members' hosts and on control-plane nodes.
  public var drift: [Drift]
  /// What else was found.
  public var findings: [Finding]
  /// Why hosts, and nodes that use the cluster, could not be looked at.
  public var failures: [RunFailure]
  /// The members' faults. They are only looked for if nothing differs.
  public var memberFaults: [Finding]
  /// Whether no fault of a member or an API server was found.
  public var isHealthy: Bool
  /// The errors that kept something from being compared.
  package var errors: [Finding]
  package var controlPlane: ControlPlane

  /// Whether everything could be compared.
  public var isComplete: Bool { failures.isEmpty && errors.isEmpty }
}

extension ManagedCluster {
  /// Compares files, certificates, units and manifests with the configuration, and changes nothing.
  public func drift() async throws(ClusterProblem) -> DriftReport {
    try await withRun { managed in
      let survey = try await managed.survey()
      let (drift, findings) = try await managed.run.drift(survey)
      let isClean = drift.isEmpty && survey.failures.isEmpty && !findings.hasErrors
      let judged = isClean ? await managed.health(survey) : nil
      let plane = try await managed.run.controlPlane(in: survey)
      let isServing = judged?.isServing != false
      return DriftReport(
        drift: drift + plane.drift, findings: placed(findings + plane.faults + plane.openChanges + plane.notes),
        failures: survey.failures + plane.relevantFailures,
        memberFaults: isServing ? [] : judged?.health.findings ?? [],
        isHealthy: isServing && plane.isHealthy, errors: findings.filter { $0.severity == .error }, controlPlane: plane)
    }
  }
}
