internal import QuorateBackups
internal import ArgumentParser
internal import QuorateBundle
internal import QuorateConfiguration
internal import QuorateCore
internal import QuoratePluginDirectory

/// What the commands that reach hosts have in common: plugins, connections, survey, plan, and telling what went wrong.
struct RunDriver {
  let spec: ClusterSpec
  /// Hosts that are no longer in the specification.
  private let otherHosts: [HostSpec]
  let console: Console
  let run: ClusterRun
  let reporter: EventReporter
  let problems: ProblemReport
  /// Whether the user wants to see more than most do.
  let isVerbose: Bool
  /// The configuration; nil: the specification is a saved plan's.
  private let loaded: LoadedConfiguration?
  private let context: PluginContext
  /// The plugins from outside that are in use.
  private let outside = RunningPlugins()

  /// Makes the plugins and the run.
  ///
  /// - Parameters:
  ///   - baseFolder: What relative paths of the plugins' settings start from; nil: the configuration's folder.
  ///   - request: What a plan is made for; nil: only the command itself knows, and nothing is installed on hosts.
  ///   - secrets: Where passwords come from, for a command that makes two of these: a descriptor is read once, and a
  ///     question asked once. Nil: from the connection's options.
  /// - Throws: The exit status for a wrong configuration, after the reason was printed.
  init(
    spec: ClusterSpec, otherHosts: [HostSpec] = [], loaded: LoadedConfiguration?, baseFolder: String? = nil,
    console: Console, connection: ConnectionOptions, secrets: TerminalSecrets? = nil,
    acceptsDowntime: Bool = false, takesSnapshot: Bool = true, for request: PlanRequest? = nil,
    journal: Journal? = nil
  ) throws {
    self.spec = spec
    self.otherHosts = otherHosts
    self.console = console
    problems = ProblemReport(console: console)
    isVerbose = connection.verbose
    let reporter = EventReporter(
      console: console, journal: journal, isVerbose: isVerbose, nodes: Set(spec.controlPlane.map(\.name)))
    self.reporter = reporter
    let context = PluginContext(
      baseFolder: baseFolder ?? loaded?.baseFolder ?? ConfigurationOptions.workingFolder,
      secrets: secrets ?? connection.secrets, log: { reporter.tell(PluginNote(nil, .info, $0)) },
      progress: { reporter.tell(PluginNote(nil, .progress, $0)) })
    self.context = context
    let found = PluginShelf.outside(of: spec, loaded, running: outside, tell: reporter.tell)
    let plugins: PluginSet
    do {
      plugins = try PluginSet(for: spec, from: found.with(BundledPlugins.all), context: context)
    } catch {
      let error = found.explained(error)
      problems.report(
        RunFailure(
          code: "plugin.refused", what: "the plugin \(error.plugin) cannot be used", why: error.why, fix: error.fix),
        now: "nothing was done", place: Self.place(of: error, spec: spec, loaded: loaded))
      let status = ExitStatus.configuration.code
      journal?.record(JSONLine("exit", [("status", .integer(Int(status.rawValue)))]))
      throw status
    }
    self.loaded = loaded
    let startedAt = Instant(secondsSinceEpoch: Int64(Environment.now()))
    var settings = ClusterRun.Settings.standard(
      spec: spec, otherHosts: otherHosts, plugins: plugins, wallClock: Environment.now,
      holder: "\(Environment.whoAndWhere), process \(Environment.processID), since \(startedAt.text)",
      acceptsDowntime: acceptsDowntime, takesSnapshot: takesSnapshot,
      snapshotFolder: try? SnapshotPlace.ownFolder(of: spec.name), connectSeconds: connection.connectTimeout,
      report: reporter.report)
    settings.baseFolder = context.baseFolder
    if let request {
      let downloads = DownloadReporter(console: console, journal: journal)
      do throws(RunFailure) {
        settings.programSupply = try ProgramSource.supply(of: spec, for: request, report: downloads.report)
      } catch {
        problems.report(error, now: "nothing was done")
        let status = ExitStatus(of: [error.code]).code
        journal?.record(JSONLine("exit", [("status", .integer(Int(status.rawValue)))]))
        throw status
      }
    }
    run = ClusterRun(settings)
  }

  /// A host's place in the configuration.
  private func place(of host: String?) -> SourcePosition? {
    guard let index = spec.hosts.firstIndex(where: { $0.name == host }) else { return nil }
    return loaded?.positions.place(ofHost: index)
  }

  /// The place in the configuration of what failed: a setting, or the host.
  private func place(of failure: RunFailure) -> String? {
    let setting = failure.setting.flatMap { loaded?.positions.place(ofSetting: $0.path, of: $0.kind) }
    return (setting ?? place(of: failure.host))?.description
  }

  private static func place(of error: PluginError, spec: ClusterSpec, loaded: LoadedConfiguration?) -> String? {
    guard let kind = spec.choices.first(where: { $0.choice.plugin == error.plugin })?.kind else { return nil }
    return loaded?.positions.place(ofSetting: error.setting, of: kind)?.description
  }

  /// Carries out a command's part that reaches hosts, and closes the connections and the plugins whatever happens.
  func withConnections<Value>(_ body: () async throws -> Value) async throws -> Value {
    let value: Value
    do { value = try await body() } catch {
      reporter.finish()
      await close()
      throw error
    }
    reporter.finish()
    await close()
    return value
  }

  private func close() async {
    await run.close()
    await outside.close()
  }

  /// Connects and surveys; with `locking`, takes the locks meanwhile.
  ///
  /// - Parameters:
  ///   - nodes: Control-plane nodes that are looked at as well.
  ///   - allowingUnreachable: Whether the locks are taken even if some hosts could not be reached.
  ///   - leavingOut: Whether a host that cannot be asked for its lock counts as one that cannot be reached.
  /// - Returns: What was seen, and the failures to connect among its failures.
  func survey(
    locking: Bool, nodes: [HostSpec] = [], allowingUnreachable: Bool = false, leavingOut: Bool = false,
    comparingHashes: Bool = false
  ) async throws -> ClusterRun.SurveyResult {
    let unreachable = await run.connect(to: spec.hosts + otherHosts + nodes)
    if locking && (unreachable.isEmpty || allowingUnreachable) {
      async let locked = lock(leavingOut)
      async let surveyed = surveyed(comparingHashes)
      let unlocked = try await locked
      var result = try await surveyed
      // The last steps of a run that was killed may have ended while the hosts were looked at.
      if await run.followsEndedRun { result = try await run.survey(comparingHashes: comparingHashes) }
      if !unlocked.isEmpty { await run.leaveOut(unlocked, of: &result) }
      result.failures = unreachable + result.failures
      return result
    }
    var result = try await run.survey(comparingHashes: comparingHashes)
    result.failures = unreachable + result.failures
    return result
  }

  /// The plan for the request, or for a selection of it.
  func plan(
    _ request: PlanRequest = .bootstrap, _ selection: StageSelection? = nil, survey: ClusterRun.SurveyResult
  ) async throws -> Plan {
    var survey = survey
    if request.changesMembers { survey = try await run.lookingAtUnlistedMembers(survey) }
    var whole = try await run.plan(request, survey: survey)
    if whole.foundsCluster, !whole.isRefused,
      let backup = try await BackupWatch(nil, spec: spec, loaded: loaded).findingBeforeFounding()
    {
      whole.findings.append(backup)
    }
    return await checkingIssuers(of: selection.map(whole.selecting) ?? whole)
  }

  /// Adds the members' faults to a plan without changes, because correct files do not prove that a cluster serves.
  /// Waits briefly for members that may only be starting or electing a leader. Any other plan is checked after it was
  /// carried out: before that, it only gets the members that it cannot start because their data is damaged.
  ///
  /// - Parameter survey: What it was made from.
  func judged(_ plan: Plan, _ survey: ClusterRun.SurveyResult) async -> Plan {
    guard plan.looksAtHealth, !plan.isRefused else { return plan }
    var plan = plan
    if plan.isEmpty {
      guard let health = await trouble(survey) else { return plan }
      plan.findings = health.findings(after: plan.findings)
    } else {
      let damage = await run.damagedMembers(in: survey, before: plan)
      plan.findings = plan.findings.besidesFailing(on: damage) + damage
    }
    return plan
  }

  /// The health of the surveyed cluster, after a little patience; nil if it is healthy, or not founded yet.
  func trouble(_ survey: ClusterRun.SurveyResult) async -> ClusterHealth? {
    guard survey.notFounded(spec) == nil else { return nil }
    let look = await run.health(in: survey, patience: .seconds(20))
    // Whom every member serves a read that needs a quorum, they are one, though they may not tell everybody who they are.
    let isServed =
      look.observation.members.allSatisfy(\.health.isHealthy)
      && look.health.findings.allSatisfy { $0.severity != .error || $0.subject == .etcd(.membersUnknown) }
    return look.health.isHealthy || isServed ? nil : look.health
  }

  /// The plan with an error for each issuer that it needs and that would not load, so that this is known before the
  /// plan is approved, not when its first certificate is due.
  func checkingIssuers(of plan: Plan) async -> Plan {
    var plan = plan
    let issuing = plan.stages.filter { !$0.certificates.isEmpty }
    let shelf = PluginShelf(of: spec, loaded)
    for name in Set(issuing.map { ($0.issuer ?? spec.issuer).plugin }).sorted() {
      guard let error = await shelf.error(of: name, as: .certIssuer, lock: spec.pluginLock) else { continue }
      plan.findings.append(
        Finding(
          .error, code: "plugin.refused",
          position: name == spec.issuer.plugin ? loaded?.positions.place(ofSetting: nil, of: .certIssuer) : nil,
          what: "the issuer \(name) cannot be used, and certificates are due", why: error.why, fix: error.fix))
    }
    return plan
  }

  /// The plugins that single stages of a plan have instead of the run's own.
  ///
  /// - Throws: ``PluginError`` when one refuses its settings.
  func overrides(of plan: Plan) throws(PluginError) -> [Stage.ID: StageOverride] {
    var overrides: [Stage.ID: StageOverride] = [:]
    let choices = plan.stages.flatMap { [$0.issuer, $0.transport].compactMap { $0 } }
    let registrations = PluginShelf.outside(of: spec, loaded, and: choices, running: outside, tell: reporter.tell)
      .with(BundledPlugins.all)
    for stage in plan.stages where stage.issuer != nil || stage.transport != nil {
      var spec = self.spec
      spec.issuer = stage.issuer ?? spec.issuer
      spec.transport = stage.transport ?? spec.transport
      let plugins = try PluginSet(for: spec, from: registrations, context: context)
      overrides[stage.id] = StageOverride(
        issuer: stage.issuer.map { _ in plugins.issuer }, transport: stage.transport.map { _ in plugins.transport })
    }
    return overrides
  }

  /// Reports the version that the hosts' kubeadm determine, if the configuration has none.
  ///
  /// - Throws: The status to end with when the version is not known.
  func checkVersion(_ survey: ClusterRun.SurveyResult) throws {
    tell(survey.versionFindings)
    let errors = survey.versionFindings.filter { $0.severity == .error }
    if !errors.isEmpty { throw ExitStatus(of: errors.map(\.code)).code }
  }

  private func lock(_ leavesOut: Bool) async throws -> [RunFailure] { try await run.lock(leavingOut: leavesOut) }

  private func surveyed(_ comparingHashes: Bool) async throws -> ClusterRun.SurveyResult {
    try await run.survey(comparingHashes: comparingHashes)
  }

  /// Prints an error that ends the command, and gives the status to end with.
  func fail(_ error: any Error, now: String) -> ExitCode {
    reporter.finish()
    switch error {
    case let code as ExitCode: return code
    case let failure as RunFailure:
      problems.report(failure, now: now, place: place(of: failure))
      return ExitStatus(of: [failure.code]).code
    case let error as PluginError:
      problems.report(
        RunFailure(
          code: "plugin.failed", what: "the plugin \(error.plugin) cannot continue", why: error.why, fix: error.fix),
        now: now, place: error.setting == nil ? nil : Self.place(of: error, spec: spec, loaded: loaded))
      return ExitStatus.failed.code
    default:
      problems.report(RunFailure(code: "run.internal", what: "the run cannot continue", why: "\(error)"), now: now)
      return ExitStatus.failed.code
    }
  }

  /// Prints a plan's findings; the status to end with when one of them is an error.
  ///
  /// - Parameter changedBefore: What the same run has changed before this plan; nil: nothing.
  func report(findingsOf plan: Plan, changedBefore: String? = nil) -> ExitCode? {
    reporter.finish()
    let isRight = plan.isEmpty && plan.alreadyRight.values.contains { !$0.isEmpty }
    let unchanged =
      isRight ? "the files on the hosts are right, and nothing was changed" : "nothing was changed on any host"
    tell(plan.findings, now: plan.isRefused ? changedBefore ?? unchanged : "")
    guard plan.isRefused else { return nil }
    let errors = plan.findings.filter { $0.severity == .error }
    return ExitStatus(of: errors.map(\.code)).code
  }

  /// Prints findings, each with the place of its host in the configuration.
  ///
  /// - Parameter now: The state the world was left in, told with the last error.
  func tell(_ findings: [Finding], now: String = "") {
    problems.report(
      findings.map { finding in
        var finding = finding
        finding.position = finding.position ?? place(of: finding.host)
        return finding
      }, now: now)
  }

  /// Prints failures of hosts, each with its place in the configuration.
  func tell(_ failures: [RunFailure], now: String) {
    for (index, failure) in failures.enumerated() {
      // Once, with the last: it is the same for all. Programs find it with each.
      let isLast = index == failures.count - 1 || console.format == .json
      problems.report(failure, now: isLast ? now : "", place: place(of: failure))
    }
  }
}
