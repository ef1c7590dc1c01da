public import QuorateCore

/// What a call would do.
public struct PlanPreview: Sendable {
  /// The plan. What speaks against it is among its findings.
  public var plan: Plan
  /// Why hosts could not be surveyed.
  public var failures: [RunFailure]
  /// Why it is unknown whether Kubernetes is in order, although the plan has nothing to do.
  public var nodeFailures: [RunFailure]
  package var controlPlane: ControlPlane

  /// Whether something is to be changed: by the plan, or by hand on the control plane.
  public var hasChanges: Bool { plan.hasChanges || !controlPlane.openChanges.isEmpty }
}

extension ManagedCluster {
  /// Makes the plan that ``perform(_:)`` or ``apply(_:)`` would carry out. It takes no lock, and changes nothing.
  public func preview(
    _ request: PlanRequest = .bootstrap, _ selection: StageSelection? = nil
  ) async throws(ClusterProblem) -> PlanPreview {
    let request = try checked(request)
    return try await withRun(for: request) { managed in
      let hosts = try await managed.survey(for: request)
      let request = try await managed.completed(request, hosts)
      let survey = try await managed.run.lookingAtControlPlane(hosts, for: request)
      var plan = await managed.judged(try await managed.plan(request, selection, survey: survey), survey).plan
      let plane = try await managed.run.controlPlane(in: survey)
      // Like the members' faults, those of the API servers count if the plan has nothing that could mend them.
      let isJudged = plan.isEmpty && plan.looksAtHealth && !plan.isRefused
      if isJudged { plan.findings += plane.faults }
      return PlanPreview(
        plan: plan, failures: hosts.failures, nodeFailures: isJudged ? plane.relevantFailures : [], controlPlane: plane)
    }
  }
}
