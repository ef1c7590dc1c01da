internal import QuorateCore

/// One call to a ``ManagedCluster``: a run, and what it needs to know of the cluster.
struct ManagedRun {
  let run: ClusterRun
  private let cluster: ManagedCluster
  private let context: PluginContext

  /// - Parameter request: What is asked for; nil: only to look.
  init(
    of cluster: ManagedCluster, for request: PlanRequest?, report: @escaping @Sendable (RunEvent) -> Void
  ) throws {
    self.cluster = cluster
    context = PluginContext(baseFolder: cluster.baseFolder, secrets: cluster.secrets)
    var settings = ClusterRun.Settings.standard(
      spec: cluster.spec, otherHosts: cluster.leavingHosts,
      plugins: try PluginSet(for: cluster.spec, from: cluster.plugins, context: context),
      wallClock: ThisMachine.now, holder: ThisMachine.holder, acceptsDowntime: cluster.acceptsDowntime,
      takesSnapshot: cluster.takesSnapshots,
      snapshotFolder: ThisMachine.stateFolder.map { "\($0)/quorate/snapshots/\(cluster.spec.name)" }, report: report)
    settings.baseFolder = cluster.baseFolder
    settings.programSupply = cluster.programSupply
    if let request, settings.programSupply == nil {
      settings.programSupply = try ProgramSource.supply(of: cluster.spec, for: request)
    }
    run = ClusterRun(settings)
  }

  /// Gives the locks back. A cancelled task must do that too, so it is done by another one.
  func close() async { await Task { [run] in await run.close() }.value }

  /// Connects to the hosts and looks at them.
  ///
  /// - Throws: ``ClusterProblem`` if a host cannot be reached that must be; `RunFailure` if another run holds a lock.
  func look(for request: PlanRequest, locking: Bool) async throws -> ClusterRun.SurveyResult {
    let nodes = request.includesControlPlane ? cluster.spec.controlPlane : []
    let unreachable = await run.connect(to: cluster.spec.hosts + cluster.leavingHosts + nodes)
    let missing = unreachable.filter { failure in !cluster.leavingHosts.contains { $0.name == failure.host } }
    guard missing.isEmpty || request.allowsUnreachableHosts else { throw ClusterProblem(.unchanged, missing) }
    let unlocked = locking ? try await run.lock(leavingOut: request.goesHostByHost) : []
    var survey = try await run.survey(comparingHashes: request.comparesHashes)
    if !unlocked.isEmpty { await run.leaveOut(unlocked, of: &survey) }
    survey.failures = unreachable + survey.failures
    return survey
  }

  /// The plan for a request, or for a part of it.
  func plan(
    _ request: PlanRequest, _ selection: StageSelection?, from survey: ClusterRun.SurveyResult
  ) async throws -> Plan {
    let survey = request.changesMembers ? try await run.lookingAtUnlistedMembers(survey) : survey
    let whole = try await run.plan(request, survey: survey)
    return selection.map(whole.selecting) ?? whole
  }

  /// Carries out a plan; of its commands, those that follow the look at the members' health come in a second part.
  ///
  /// - Parameter earlier: What the first part ended with; nil: this is the first one.
  /// - Throws: ``ClusterProblem`` if a step failed; `CancellationError` if the task was cancelled.
  func execute(_ plan: Plan, after earlier: RunReport?) async throws -> RunReport {
    if let earlier, !plan.stages.contains(where: \.followsHealth) { return earlier }
    let overrides = try overrides(of: plan)
    let stop = StopSignal()
    // Cancelled itself, it would stop in the middle of a step.
    let execution = Task { [run] in await run.execute(plan, stop: stop, overrides: overrides, after: earlier) }
    let report = await withTaskCancellationHandler {
      await execution.value
    } onCancel: {
      stop.request()
    }
    guard report.failures.isEmpty else { throw ClusterProblem(.unfinished, report.failures) }
    guard report.outcome == .done else { throw CancellationError() }
    return report
  }

  /// Looks at the members, and waits a little for those that are only starting or electing a leader.
  ///
  /// - Parameter state: The state that things are in.
  /// - Throws: ``ClusterProblem`` if the plan is to end with a healthy cluster, and it or the control plane on top is not.
  func judge(_ plan: Plan, of request: PlanRequest, _ state: ClusterProblem.State) async throws -> ClusterHealth {
    guard plan.looksAtHealth else { return await run.health(in: try await run.survey()).health }
    // After changes, the members' data is compared too.
    let survey = try await run.survey(comparingHashes: state == .unhealthy && !plan.comparesHashes)
    let health = await run.health(in: survey, patience: .seconds(60)).health
    guard health.isHealthy else { throw ClusterProblem(state, health.findings) }
    let plane = try await run.controlPlane(in: survey, patience: .seconds(plan.isEmpty ? 5 : 90))
    let findings = plane.verdict(after: plan, of: request) + ClusterProblem(state, plane.relevantFailures).findings
    guard findings.isEmpty else { throw ClusterProblem(state, findings) }
    return health
  }

  /// The plugins that single stages have instead of the cluster's own.
  private func overrides(of plan: Plan) throws -> [Stage.ID: StageOverride] {
    var overrides: [Stage.ID: StageOverride] = [:]
    for stage in plan.stages where stage.issuer != nil || stage.transport != nil {
      var spec = cluster.spec
      spec.issuer = stage.issuer ?? spec.issuer
      spec.transport = stage.transport ?? spec.transport
      let plugins = try PluginSet(for: spec, from: cluster.plugins, context: context)
      overrides[stage.id] = StageOverride(
        issuer: stage.issuer.map { _ in plugins.issuer }, transport: stage.transport.map { _ in plugins.transport })
    }
    return overrides
  }
}
