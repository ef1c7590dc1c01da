/// One run against a cluster: connections, survey, plan, execution. It is made for a run and closed at its end.
///
/// It keeps what the run was given. The work is done by `ClusterSession`, `ClusterAssessment` and `PlanExecution`.
///
/// The order of calls is ``connect(to:)``, ``survey(comparingHashes:)``, ``plan(_:survey:)``,
/// ``execute(_:stop:overrides:after:)``, ``close()``; a run that only looks stops before it executes.
public actor ClusterRun {
  /// What a run is given.
  public typealias Settings = RunSettings
  /// What all hosts answered.
  public typealias SurveyResult = ClusterSurvey

  /// What the run was given; the specification's version is filled in once the hosts were asked for it.
  private(set) var settings: Settings
  /// The way to the hosts.
  let session: ClusterSession
  /// The objects of a snapshot that are put back.
  private var selectedObjects: SelectedObjects?
  /// Whether this run has installed what hosts lacked. It does so once: what is still missing then is an error.
  private var hasInstalled = false
  /// Why control-plane nodes cannot be reached, by name. They are tried once in a run.
  private(set) var unreachableNodes: [String: RunFailure] = [:]

  /// Makes a run; nothing is connected yet.
  public init(_ settings: Settings) {
    self.settings = settings
    session = ClusterSession(
      transport: settings.plugins.transport, connectSeconds: settings.connectSeconds, holder: settings.holder)
  }

  /// What can be found out about the cluster through the present connections.
  var assessment: ClusterAssessment { ClusterAssessment(settings: settings, sessions: session.sessions) }

  // MARK: connections

  /// Connects to hosts, all at once.
  ///
  /// - Parameter hosts: Which ones, in the cluster or not; nil: all hosts of the run.
  /// - Returns: A failure for each host that could not be reached.
  public func connect(to hosts: [HostSpec]? = nil) async -> [RunFailure] {
    let hosts = hosts ?? settings.spec.hosts + settings.otherHosts
    let failures = await session.connect(to: hosts)
    for host in hosts { unreachableNodes[host.name] = nil }
    note(unreachable: failures)
    return failures
  }

  /// Remembers the control-plane nodes among hosts that failed.
  func note(unreachable failures: [RunFailure]) {
    for node in settings.spec.controlPlane {
      if let failure = failures.first(where: { $0.host == node.name }) { unreachableNodes[node.name] = failure }
    }
  }

  /// Gives the locks back and closes every connection.
  public func close() async { await session.close() }

  /// Adds hosts that belong to the cluster although the configuration does not name them.
  func include(_ hosts: [HostSpec]) { settings.otherHosts += hosts }

  /// Drops such hosts again.
  func exclude(_ hosts: [HostSpec], keepingOpen: Set<String> = []) async {
    settings.otherHosts.removeAll { hosts.contains($0) }
    await session.disconnect(hosts.filter { !keepingOpen.contains($0.name) })
  }

  /// Treats these hosts as unreachable: drops their survey results, and closes their connections.
  ///
  /// - Parameters:
  ///   - failures: Why, one a host.
  ///   - survey: What was seen.
  public func leaveOut(_ failures: [RunFailure], of survey: inout SurveyResult) async {
    let names = failures.compactMap(\.host)
    for name in names { survey.observed[name] = nil }
    survey.failures.removeAll { $0.host.map(names.contains) ?? false }
    survey.failures += failures
    note(unreachable: failures)
    await exclude(settings.spec.hosts.filter { names.contains($0.name) })
  }

  // MARK: locks

  /// Whether a host's lock was last held by a run that did not end properly: then what was seen of the hosts before
  /// ``lock(_:leavingOut:)`` returned is out of date.
  public var followsEndedRun: Bool { session.followsEndedRun }

  /// Takes the lock on every host: first on the one whose name comes first, so that only one of two operators wins,
  /// then on the others.
  ///
  /// - Parameters:
  ///   - hosts: Which ones, by name; nil: all that are connected.
  ///   - leavesOut: Whether to continue without a host that cannot be asked for its lock.
  /// - Returns: A failure for each host that is left out; nothing may be changed there.
  /// - Throws: ``RunFailure`` with the code `run.locked` that names the holder.
  @discardableResult
  public func lock(_ hosts: [String]? = nil, leavingOut leavesOut: Bool = false) async throws(RunFailure)
    -> [RunFailure]
  {
    let start = settings.wallClock()
    let leftOut = try await session.lock(hosts, leavingOut: leavesOut) { [report = settings.report] host, former in
      report(.gate(host: host.name, isOpen: false, reasons: [HostLock.Held.atWork(former)]))
    }
    settings.report(.locked(seconds: settings.wallClock() - start))
    return leftOut
  }

  /// Reads the locks of all connected hosts.
  ///
  /// - Returns: What each host says, in the hosts' order; or why it could not be asked.
  public func lockStates() async -> [(host: HostSpec, state: Result<LockState, RunFailure>)] {
    await session.lockStates(of: settings.spec.hosts)
  }

  /// Ends what holds a host's lock, and what works under it. The run that it belonged to can no longer change
  /// anything there.
  ///
  /// - Parameters:
  ///   - host: The host.
  ///   - state: What was seen there; only the processes that it names are ended.
  /// - Returns: Why it could not be done; nil: it was.
  public func endLock(on host: HostSpec, as state: LockState) async -> RunFailure? {
    await session.endLock(on: host, as: state)
  }

  // MARK: looking

  /// Surveys all connected hosts at once, each with one command that changes nothing. If the configuration has no
  /// Kubernetes version, the hosts' kubeadm are asked first, with a separate command.
  ///
  /// - Parameter comparingHashes: Whether the members are asked for their hashes, if no client has to wait for that.
  /// - Throws: ``PluginError`` when a plugin cannot say what it must know.
  public func survey(comparingHashes: Bool = false) async throws(PluginError) -> SurveyResult {
    let versionFindings = await askVersion()
    var survey = try await assessment.survey(comparingHashes: comparingHashes)
    survey.versionFindings = versionFindings
    return survey
  }

  /// The Kubernetes version according to the connected hosts' kubeadm, if the configuration has none.
  ///
  /// - Returns: The version, nil if there is an error among the findings; and the findings.
  public func hostsVersion() async -> (version: Version?, findings: [Finding]) {
    let findings = await askVersion()
    return (settings.spec.kubernetesVersion, findings)
  }

  /// Takes the version from the hosts' kubeadm, if the configuration has none.
  private func askVersion() async -> [Finding] {
    guard settings.spec.kubernetesVersion == nil else { return [] }
    let (version, findings) = await assessment.hostsVersion()
    if let version { settings.spec.kubernetesVersion = version }
    return findings
  }

  // MARK: plan and execution

  /// Makes the plan for a request from a survey.
  ///
  /// - Throws: ``PluginError`` when a plugin fails; ``RunFailure`` when a file on this machine cannot be read.
  public func plan(_ request: PlanRequest, survey: SurveyResult) async throws -> Plan {
    let survey = try await lookingAtControlPlane(survey, for: request)
    var input = try await PlanPreparation(assessment).inputDespiteSilence(of: survey, for: request)
    input.hasSupply = settings.programSupply != nil
    input.selectedObjects = selectedObjects
    if request.traits.installsPrograms, !hasInstalled {
      if let supply = settings.programSupply {
        try await InstallationPreparation(assessment: assessment, supply: supply)
          .complete(&input, for: request.operation)
      } else if request != .bootstrap {
        input.findings = input.findings.map(\.installingByThisCommand)
      }
    }
    let completed = try await request.operation.completed(by: assessment, &input)
    var plan = completed.plan(for: input)
    if request.traits.exchangesPrograms || request.traits.changesMembers, !plan.onlyResumes,
      let supply = settings.programSupply
    {
      let exchange = ExchangePreparation(assessment: assessment, supply: supply, request: request)
      if var exchanging = try await exchange.input(insteadOf: input, of: survey, for: completed) {
        exchanging.installations = input.installations
        input = exchanging
        plan = completed.plan(for: input)
      }
    }
    StartedMembers(input: input, traits: request.traits).settle(&plan)
    StackedMembers(settings.protectedHosts(from: request.traits), survey.observed).protect(from: &plan)
    Reservation(on: settings.spec.hosts, survey.observed)?.protect(from: &plan)
    if let plane = survey.controlPlane, !request.traits.handlesStackedMembers {
      plan.include(plane)
      if plan.isRefused, let due = survey.dueFirst(plane) {
        (plan.stages, plan.findings, plan.alreadyRight) = ([], [due], [:])
      }
    }
    if !plan.isRefused {
      plan.findings += await PeerPorts(assessment: assessment).closed(beforeStarting: plan.newMembers)
      plan.findings += await assessment.differingData(beforeRestartsOf: plan, input.observation)
    }
    let diagnoses = input.hosts.compactMap { host in host.service.diagnosis.map { (host.host.name, $0) } }
    if request.losesData, !plan.onlyInstalls { plan.losesData = true }
    plan.diagnoses = Dictionary(diagnoses) { first, _ in first }
    return plan
  }

  /// Checks, on all hosts at once and before anything is changed, that what a plan replaces is as it was seen.
  ///
  /// - Returns: A failure for each host that has changed.
  public func check(_ plan: Plan) async -> [RunFailure] { await plan.changedHosts(session.sessions) }

  /// Sets the snapshot to restore.
  public func restores(from source: SnapshotSource) { settings.snapshotSource = source }

  /// Sets the objects of a snapshot to put back.
  package func restores(_ objects: SelectedObjects) { selectedObjects = objects }

  /// Carries out a plan, under the locks of all hosts.
  ///
  /// - Parameters:
  ///   - plan: The plan; without an error among its findings.
  ///   - stop: Asked between steps whether the user wants to stop.
  ///   - overrides: What single stages use instead of the run's own plugins. Their connections are made before anything is
  ///     changed, and closed at the end.
  ///   - earlier: What the first part ended with: the commands that follow the health check are carried
  ///     out then.
  public func execute(
    _ plan: Plan, stop: StopSignal, overrides: [Stage.ID: StageOverride] = [:], after earlier: RunReport? = nil
  ) async -> RunReport {
    if plan.onlyInstalls { hasInstalled = true }
    // The gate asks them, also for a plan that was saved.
    await connectNodes()
    return await PlanExecution(
      plan: plan, settings: settings, connections: session, stop: stop, overrides: overrides,
      selectedObjects: selectedObjects
    ).runConnectingStages(after: earlier)
  }
}
