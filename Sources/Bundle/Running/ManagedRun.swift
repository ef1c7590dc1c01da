internal import QuorateBackups
internal import QuorateConfiguration
internal import QuorateCore
internal import QuoratePluginDirectory

extension ManagedCluster {
  /// The frame of every call: whatever is thrown becomes a problem, and the plugins from outside are ended.
  ///
  /// - Parameter now: The state that things are in if the body fails.
  func call<Value>(
    now: String = ClusterProblem.nothingChanged, _ body: (RunningPlugins) async throws -> Value
  ) async throws(ClusterProblem) -> Value {
    ThisMachine.ignoreBrokenPipes()
    let running = RunningPlugins()
    let result: Result<Value, ClusterProblem>
    do { result = .success(try await body(running)) } catch { result = .failure(problem(error, now: now)) }
    // A cancelled task must clean up too, so another one does it.
    await Task { await running.close() }.value
    return try result.get()
  }

  /// The frame of a call that reaches hosts. The locks are released and the connections closed, whatever happens.
  ///
  /// - Parameter request: What a plan is made for; nil: none is, and nothing is installed on hosts.
  func withRun<Value>(
    for request: PlanRequest? = nil, now: String = ClusterProblem.nothingChanged,
    _ body: (ManagedRun) async throws -> Value
  ) async throws(ClusterProblem) -> Value {
    try await call(now: now) { running in
      let managed = try ManagedRun(of: self, for: request, running)
      let result: Result<Value, any Error>
      do { result = .success(try await body(managed)) } catch { result = .failure(error) }
      await Task { await managed.run.close() }.value
      return try result.get()
    }
  }
}

/// The plugins and connections of one call, and the steps that verbs have in common.
struct ManagedRun: Sendable {
  typealias Survey = ClusterRun.SurveyResult

  let cluster: ManagedCluster
  let run: ClusterRun
  let running: RunningPlugins
  private let context: PluginContext

  var spec: ClusterSpec { cluster.spec }

  fileprivate init(of cluster: ManagedCluster, for request: PlanRequest?, _ running: RunningPlugins) throws {
    (self.cluster, self.running, context) = (cluster, running, cluster.pluginContext)
    let outside = cluster.outsidePlugins(running: running)
    let plugins: PluginSet
    do { plugins = try PluginSet(for: cluster.spec, from: outside.with(cluster.plugins), context: context) } catch {
      let error = outside.explained(error)
      let failure = RunFailure(
        code: "plugin.refused", what: "the plugin \(error.plugin) cannot be used", why: error.why, fix: error.fix)
      var diagnostics = Diagnostics(failures: [failure], now: "nothing was done")
      diagnostics.positions[failure] = cluster.place(of: error)
      throw ClusterProblem(.unchanged, diagnostics)
    }
    var settings = ClusterRun.Settings.standard(
      spec: cluster.spec, otherHosts: cluster.leavingHosts, plugins: plugins, wallClock: ThisMachine.now,
      holder: ThisMachine.holder, acceptsDowntime: cluster.acceptsDowntime, takesSnapshot: cluster.takesSnapshots,
      // Without a folder, a plan that needs a snapshot says so.
      snapshotFolder: try? ThisMachine.snapshotFolder(of: cluster.spec.name), connectSeconds: cluster.connectTimeout
    ) { cluster.emit(.run($0)) }
    settings.baseFolder = cluster.baseFolder
    settings.programSupply = cluster.programSupply
    if let request, settings.programSupply == nil {
      settings.programSupply = try ProgramSource.supply(of: cluster.spec, for: request) { cluster.emit(.download($0)) }
    }
    run = ClusterRun(settings)
  }

  /// Connects and surveys.
  ///
  /// - Parameters:
  ///   - request: What a plan is to be made for; nil: none.
  ///   - locking: Whether the locks are taken meanwhile.
  /// - Returns: What was seen, with the failures to connect among its failures.
  func survey(for request: PlanRequest? = nil, locking: Bool = false, comparingHashes: Bool = false) async throws
    -> Survey
  {
    let comparingHashes = comparingHashes || request?.comparesHashes == true
    let nodes = request?.includesControlPlane == true ? spec.controlPlane : []
    let unreachable = await run.connect(to: spec.hosts + cluster.leavingHosts + nodes)
    var survey: Survey
    if locking, let request, unreachable.isEmpty || request.allowsUnreachableHosts {
      async let locked = lock(leavingOut: request.goesHostByHost)
      async let surveyed = look(comparingHashes)
      let unlocked = try await locked
      survey = try await surveyed
      if await run.followsEndedRun { survey = try await run.surveyAfterEndedRun(comparingHashes: comparingHashes) }
      if !unlocked.isEmpty { await run.leaveOut(unlocked, of: &survey) }
    } else {
      survey = try await look(comparingHashes)
    }
    survey.failures = unreachable + survey.failures
    return survey
  }

  private func lock(leavingOut: Bool) async throws -> [RunFailure] { try await run.lock(leavingOut: leavingOut) }

  private func look(_ hashes: Bool) async throws -> Survey { try await run.survey(comparingHashes: hashes) }

  /// The plan for a request, or for a selection of it.
  func plan(_ request: PlanRequest, _ selection: StageSelection? = nil, survey: Survey) async throws -> Plan {
    let survey = request.changesMembers ? try await run.lookingAtUnlistedMembers(survey) : survey
    var whole = try await run.plan(request, survey: survey)
    if whole.foundsCluster, !whole.isRefused,
      let backup = try await cluster.backupWatch(store: nil, running).findingBeforeFounding()
    {
      whole.findings.append(backup)
    }
    return await checkingIssuers(of: run.select(selection, of: whole, survey))
  }

  /// Adds the members' faults to a plan without changes, because correct files do not prove that a cluster serves. Any
  /// other plan is checked after it was carried out, and now only gets the members that cannot read their data.
  ///
  /// - Parameter survey: What it was made from.
  func judged(_ plan: Plan, _ survey: Survey) async -> (plan: Plan, health: ClusterHealth) {
    var (plan, health) = (plan, ClusterHealth(survey.cluster(spec)))
    guard plan.looksAtHealth, !plan.isRefused else { return (plan, health) }
    if plan.isEmpty {
      let isServing: Bool
      (health, isServing) = await self.health(survey)
      if !isServing { plan.findings = health.findings(after: plan.findings) }
    } else {
      let damage = await run.damagedMembers(in: survey, before: plan)
      plan.findings = plan.findings.besidesFailing(on: damage) + damage
    }
    return (plan, health)
  }

  /// The health of the surveyed cluster, after a short wait for members that may only be starting or electing a leader.
  ///
  /// - Returns: Also whether there is nothing to complain about: the members serve, or there is no cluster yet.
  func health(_ survey: Survey) async -> (health: ClusterHealth, isServing: Bool) {
    guard survey.notFounded(spec) == nil else { return (ClusterHealth(survey.cluster(spec)), true) }
    let look = await run.health(in: survey, patience: .seconds(20))
    // If every member serves a linearizable read, they form one cluster, even if they do not tell us their ids.
    let isServed =
      look.observation.members.allSatisfy(\.health.isHealthy)
      && look.health.findings.allSatisfy { $0.severity != .error || $0.subject == .etcd(.membersUnknown) }
    return (look.health, look.health.isHealthy || isServed)
  }

  /// Adds an error for each issuer that a plan needs and that would not load. So this is known before the plan is
  /// approved, not when its first certificate is due.
  func checkingIssuers(of plan: Plan) async -> Plan {
    var plan = plan
    let issuing = plan.stages.filter { !$0.certificates.isEmpty }
    for name in Set(issuing.map { ($0.issuer ?? spec.issuer).plugin }).sorted() {
      guard let error = await cluster.loadError(of: name, as: .certIssuer) else { continue }
      let position = name == spec.issuer.plugin ? cluster.loaded?.positions.place(ofSetting: nil, of: .certIssuer) : nil
      plan.findings.append(
        Finding(
          .error, code: "plugin.refused", position: position,
          what: "the issuer \(name) cannot be used, and certificates are due", why: error.why, fix: error.fix))
    }
    return plan
  }

  /// The plugins that single stages of a plan have instead of the cluster's own.
  func overrides(of plan: Plan) throws(PluginError) -> [Stage.ID: StageOverride] {
    var overrides: [Stage.ID: StageOverride] = [:]
    let choices = plan.stages.flatMap { [$0.issuer, $0.transport].compactMap(\.self) }
    let registrations = cluster.outsidePlugins(and: choices, running: running).with(cluster.plugins)
    for stage in plan.stages where stage.issuer != nil || stage.transport != nil {
      var spec = spec
      spec.issuer = stage.issuer ?? spec.issuer
      spec.transport = stage.transport ?? spec.transport
      let plugins = try PluginSet(for: spec, from: registrations, context: context)
      overrides[stage.id] = StageOverride(
        issuer: stage.issuer.map { _ in plugins.issuer }, transport: stage.transport.map { _ in plugins.transport })
    }
    return overrides
  }

  /// Reports findings, or ends the call if one is an error.
  func check(_ findings: [Finding]) throws(ClusterProblem) {
    guard !findings.hasErrors else { throw ClusterProblem(.unchanged, findings) }
    cluster.warn(findings)
  }

  /// Ends the call if there are failures.
  func check(_ failures: [RunFailure], now: String = ClusterProblem.nothingChanged) throws(ClusterProblem) {
    guard failures.isEmpty else { throw ClusterProblem(failures, now: now) }
  }
}
