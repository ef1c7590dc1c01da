/// One execution of a plan. A stage begins when the stages it names are finished on every host.
struct PlanExecution: Sendable {
  let plan: Plan
  let settings: RunSettings
  let connections: ClusterSession
  let stop: StopSignal
  /// What single stages use instead of the run's own.
  var overrides: [Stage.ID: StageOverride] = [:]
  /// The objects of a snapshot that are put back.
  var selectedObjects: SelectedObjects?
  /// Warnings, which do not stop the run.
  let warnings = RunWarnings()
  /// Whether the restored members have the same data.
  let comparison = SharedAttempt()

  /// The open connections, by host name. A reboot replaces one.
  var sessions: [String: HostSession] { connections.sessions }

  /// What can be found out of the cluster meanwhile.
  var assessment: ClusterAssessment { ClusterAssessment(settings: settings, sessions: sessions) }

  /// Whether a rule applies while a stage is carried out: a rule of the plan's own stage, or of its kind.
  func holds(_ rule: StageRule, in id: Stage.ID) -> Bool {
    (plan.stages.first { $0.id == id }?.rules ?? StageKind.of(id).rules).contains(rule)
  }

  /// The result of a stage.
  fileprivate struct StageResult: Sendable {
    var stage: Stage.ID
    var failures: [RunFailure] = []
    var done: [String] = []
    var untouched: [String] = []
    var seconds: Double = 0
    var slots = SlotValues()
    var isStopped = false
    /// Whether it waited for an issuer that had nothing for a parallel stage: it was not started.
    var isNotBegun = false
    /// What the user's commands wrote, by host.
    var outputs: [String: String] = [:]
    /// The same, by command and host.
    var outputsOfCommands: [Stage.ID: [String: String]] = [:]
  }

  /// The result of one host's steps.
  struct HostResult: Sendable {
    var slots = SlotValues()
    /// What the user's commands wrote.
    var output = ""
    /// The same, by the name of the command.
    var outputs: [String: String] = [:]
  }

  /// Carries out what comes before the check of the members' health or, given the report of that, what comes after
  /// it.
  func run(after earlier: RunReport? = nil) async -> RunReport {
    var report = RunReport(outcome: .done, finished: earlier?.finished ?? [])
    var slots = SlotValues()
    var outcomes = StageOutcomes(of: plan, after: earlier)
    var waiting = plan.stages.filter { $0.followsHealth == (earlier != nil) }
    var notBegun: [Stage.ID] = []
    // What a stage gets of the issuer before others begin that come first: nothing is changed for certificates that never
    // come.
    var issued: [Stage.ID: SlotValues] = [:]
    for stage in waiting.askingBeforehand {
      var result = StageResult(stage: stage.id)
      if await ask(for: stage, &result) {
        issued[stage.id] = result.slots
        continue
      }
      waiting.removeAll { $0.id == stage.id }
      if result.isStopped { report.outcome = .interrupted }
      outcomes.note(result.outcome, of: stage.id)
      report.failures += result.failures
      report.untouchedHosts += result.untouched
    }
    await withTaskGroup(of: StageResult.self) { group in
      var running = 0
      while true {
        let isEnding = !report.failures.isEmpty || report.outcome == .interrupted || stop.isRequested
        if !isEnding {
          let ready = waiting.filter { stage in stage.after.allSatisfy { report.finished.contains($0) } }
          let issuer = IssuerAnswer(of: ready.count { $0.asksIssuer && issued[$0.id] == nil })
          for stage in ready {
            waiting.removeAll { $0.id == stage.id }
            running += 1
            let known = outcomes.variables(hosts: plan.hosts)
            let own = issued.removeValue(forKey: stage.id)
            group.addTask { [slots] in await runStage(stage, slots, known, issuer, issued: own) }
          }
        }
        guard running > 0, let result = await group.next() else { break }
        running -= 1
        if result.isNotBegun {
          notBegun.append(result.stage)
          continue
        }
        slots.merge(result.slots)
        report.stageSeconds[result.stage.rawValue] = result.seconds
        outcomes.note(result.outcome, of: result.stage)
        if case .command = result.stage {} else { outcomes.note(output: result.outputs, of: result.stage) }
        for (command, output) in result.outputsOfCommands { outcomes.note(output: output, of: command) }
        if result.failures.isEmpty && !result.isStopped {
          report.finished.append(result.stage)
        } else {
          report.failures += result.failures
          report.doneHosts += result.done
          report.untouchedHosts += result.untouched
          if result.isStopped { report.outcome = .interrupted }
        }
      }
    }
    report.outcomes = Dictionary(outcomes.outcomes.map { ($0.id.rawValue, $0.outcome) }) { $1 }
    report.outputs = Dictionary(outcomes.outputs.map { ($0.key.rawValue, $0.value) }) { $1 }
    report.stageSeconds.merge(earlier?.stageSeconds ?? [:]) { own, _ in own }
    for stage in waiting.map(\.id) + notBegun { report.outcomes[stage.rawValue] = "not-begun" }
    if !report.failures.isEmpty {
      report.outcome = .failed
    } else if stop.isRequested, !waiting.isEmpty {
      report.outcome = .interrupted
    }
    report.warnings = warnings.all
    return report
  }

  private func runStage(
    _ stage: Stage, _ known: SlotValues, _ variables: [StageOutcomes.Variable], _ issuer: IssuerAnswer,
    issued: SlotValues?
  ) async -> StageResult {
    let start = settings.wallClock()
    let stage = stage.knowing(variables, of: plan.spec)
    var result = StageResult(stage: stage.id)
    let asks = stage.asksIssuer && issued == nil
    if !asks, !(await issuer.isGranted()) {
      result.isNotBegun = true
      return result
    }
    settings.report(.stageStarted(stage.id))
    defer { settings.report(.stageFinished(stage.id, seconds: result.seconds, outcome: result.outcome)) }
    result.slots = known
    if let issued { result.slots.merge(issued) }
    if asks {
      let isGranted = await ask(for: stage, &result)
      issuer.give(isGranted)
      guard isGranted else {
        result.seconds = settings.wallClock() - start
        return result
      }
    }
    if let failure = await record(stage.owes.map { [$0] }, asOwed: true, on: nil, stage.id) {
      (result.failures, result.untouched) = ([failure], stage.hosts.map(\.host))
      return result
    }
    switch stage.rollout {
    case .together:
      if stage.rules.contains(.togetherOnlyWhileDown), let failure = await servingAgain(stage) {
        result.failures = [failure]
        result.untouched = stage.hosts.map(\.host)
        break
      }
      await together(stage, &result)
    case .oneAtATime(let gate): await oneAtATime(stage, gate, &result)
    }
    if result.failures.isEmpty, !result.isStopped,
      let failure = await record(stage.settles.map { [$0] }, asOwed: false, on: nil, stage.id)
    {
      result.failures = [failure]
    }
    result.seconds = settings.wallClock() - start
    return result
  }

  /// Gets what a stage needs of the issuer into its slots.
  ///
  /// - Returns: Whether the stage may begin; if not, it has its failures.
  private func ask(for stage: Stage, _ result: inout StageResult) async -> Bool {
    let start = settings.wallClock()
    do {
      let issuing = CertificateIssuing(
        plan: plan, settings: settings, sessions: sessions,
        issuer: overrides[stage.id]?.issuer ?? settings.plugins.issuer,
        issuerName: (stage.issuer ?? plan.spec.issuer).plugin)
      // Nothing of the stage is written yet, so the issuer is not waited for when the user wants to stop.
      let (outcome, slots) = try await stop.cancelling { [known = result.slots] in
        var slots = known
        let outcome = try await issuing.fill(&slots, stage: stage)
        return (outcome, slots)
      }
      result.slots = slots
      guard outcome.failures.isEmpty else {
        await end(stage, outcome, &result)
        return false
      }
      settings.report(.certificatesIssued(count: stage.certificates.count, seconds: settings.wallClock() - start))
      guard stop.isRequested else { return true }
      result.isStopped = true
      result.untouched = stage.hosts.map(\.host)
      return false
    } catch {
      // A second Ctrl-C cancels the run itself, and is reported with what it cancelled.
      if stop.isRequested, !Task.isCancelled {
        result.isStopped = true
        result.untouched = stage.hosts.map(\.host)
        return false
      }
      var failure = RunFailure(issuing: error, stage: stage.id)
      // The settings of a stage's own issuer are elsewhere.
      if stage.issuer != nil { failure.setting = nil }
      result.failures = [failure]
      result.untouched = stage.hosts.map(\.host)
      return false
    }
  }

  /// Ends a stage whose certificates are not all issued: what was asked for is kept on the hosts.
  private func end(_ stage: Stage, _ outcome: CertificateIssuing.Outcome, _ result: inout StageResult) async {
    for (order, request) in outcome.pending {
      settings.report(.certificatePending(host: order.host, role: order.role, awaiting: request.awaiting))
    }
    let slots = result.slots
    let isWaiting = !outcome.pending.isEmpty
    let keeping = stage.keeping.filter { host in isWaiting && host.steps.contains { $0.isFilled(from: slots) } }
    let hosts = plan.hosts.filter { host in keeping.contains { $0.host == host.name } }
    let kept = await forEachHost(hosts) { host in
      await keep(keeping.first { $0.host == host.name }?.steps ?? [], stage.id, host, slots)
    }
    result.failures = outcome.failures + kept.failures()
    result.untouched = stage.hosts.map(\.host)
    // What was made for a stage that was not started belongs to nothing.
    result.slots = SlotValues()
  }

  private func keep(
    _ steps: [Step], _ stage: Stage.ID, _ host: HostSpec, _ slots: SlotValues
  ) async -> Result<Void, RunFailure> {
    guard let session = overrides[stage]?.sessions[host.name] ?? sessions[host.name] else {
      return .failure(RunFailure.notConnected(host))
    }
    let steps = steps.filter { step in
      if case .write = step { step.isFilled(from: slots) } else { true }
    }
    do {
      let program = try StepCompiler(
        steps, stage: stage, host: host, holder: settings.holder, slots: slots, keepsStaged: false)
      var answer = try await session.perform(program.operations, timeoutSeconds: 120)
      answer.wipe()
      return .success(())
    } catch {
      var failure = RunFailure(error, doing: "leave keys on", host: host, stage: stage)
      if failure.subject == .host(.unexpected) { failure.code = FindingCode.hostChanged.rawValue }
      failure.fix = "run the same command again: it makes new requests there, with new keys"
      return .failure(failure)
    }
  }

  /// How much earlier the first member is founded than the others. Members that listen and do not answer yet cost each
  /// other a second of etcd's bootstrap timeout; with one ahead of them that does not happen.
  private static let headStart = Duration.milliseconds(150)

  private func together(_ stage: Stage, _ result: inout StageResult) async {
    let slots = result.slots
    let answers = await withTaskGroup(of: (String, Result<HostResult, RunFailure>).self) { group in
      for (index, host) in stage.hosts.enumerated() {
        group.addTask {
          if stage.rules.contains(.firstGoesAhead), index > 0 { await settings.clock.pause(Self.headStart) }
          return (host.host, await runSteps(of: host, stage.id, slots))
        }
      }
      var answers: [(String, Result<HostResult, RunFailure>)] = []
      for await answer in group { answers.append(answer) }
      return answers
    }
    for (host, answer) in answers.sorted(by: { $0.0 < $1.0 }) {
      switch answer {
      case .success(let own): result.take(own, of: host)
      case .failure(let failure): result.failures.append(failure)
      }
    }
  }

  /// Members are brought up to date together only if none serves; some may have come back since the plan was made.
  private func servingAgain(_ stage: Stage) async -> RunFailure? {
    let all = await observe().members
    // A member that reports itself unhealthy may be in an election.
    let members = all.filter { member in
      if case .unreachable = member.health { return member.status != nil || member.memberList != nil }
      return true
    }
    guard members.contains(where: { $0.health == .healthy }) || members.count >= ClusterFacts.quorum(of: all.count)
    else {
      return nil
    }
    return RunFailure(
      stage: stage.id, code: .gateClosed, what: "the hosts must not be changed all at once now",
      why: "members answer again: \(members.map(\.host).joined(separator: ", "))",
      fix: "make a new plan: it changes one member at a time")
  }

  private func oneAtATime(_ stage: Stage, _ rule: GateRule, _ result: inout StageResult) async {
    var seen: ClusterObservation?
    for (index, host) in stage.hosts.enumerated() {
      if stop.isRequested {
        result.isStopped = true
        result.untouched = stage.hosts[index...].map(\.host)
        return
      }
      if stage.asksMembers(before: index) { seen = nil }
      if lacksIDs(host, result.slots) {
        do {
          let identified = try await identify(host.host, in: stage.id, seen: seen)
          result.slots.merge(identified.slots)
          seen = identified.observation
        } catch {
          if stop.isRequested { result.isStopped = true } else { result.failures.append(error) }
          result.untouched = stage.hosts[index...].map(\.host)
          return
        }
      }
      let others = await gateOpens(for: host, rule, stage.id, seen: seen)
      seen = others.observation
      guard others.verdict.isOpen, !stop.isRequested else {
        if stop.isRequested {
          result.isStopped = true
          result.untouched = stage.hosts[index...].map(\.host)
          return
        }
        result.failures.append(RunFailure(others.verdict, keeping: host, in: stage.id))
        result.untouched = stage.hosts[index...].map(\.host)
        return
      }
      if let failure = await stranding(by: host, rule, in: stage.id, others.observation) {
        if stop.isRequested { result.isStopped = true } else { result.failures.append(failure) }
        result.untouched = stage.hosts[index...].map(\.host)
        return
      }
      // etcd drops writes while the leadership moves, which is worse than a short wait.
      let isBrief = others.observation[host.host]?.isQuickToDefragment == true
      if host.steps.contains(where: { $0.stopsMember && !(isBrief && $0 == .etcd(.defragment)) }) {
        await moveLeader(
          awayFrom: host.host, stage.id, sparing: Set(stage.hosts[index...].map(\.host)), others.observation)
      }
      if changesVersion(stage), !stage.undoing.isEmpty, index == stage.hosts.count - 1,
        others.observation.movesOnWithLastMember
      {
        settings.report(.lastMember(stage.id, host: host.host))
      }
      var progress = TurnProgress()
      switch await runSteps(of: host, stage.id, result.slots, &progress) {
      case .success(let own): result.take(own, of: host.host)
      case .failure(let failure):
        result.failures.append(await takenBack(host.host, stage, failure, progress, before: others.observation))
        // If the others continue after a failure, because certificates are about to expire on all hosts, they wait
        // only if the member may have been harmed.
        let served = others.observation.members.contains { $0.host == host.host && $0.health.isHealthy }
        if stage.rules.contains(.goesOnAfterFailure), failure.isBeforeChanges || !served && failure.tellsOfMember {
          continue
        }
        result.untouched = stage.hosts[(index + 1)...].map(\.host)
        return
      }
    }
    if stage.id == .update, let seen, seen.movesOnWithLastMember { await awaitClusterVersion(since: seen) }
  }
}

extension PlanExecution.StageResult {
  /// Its outcome.
  fileprivate var outcome: String { !failures.isEmpty ? "failed" : isStopped ? "interrupted" : "done" }

  fileprivate mutating func take(_ own: PlanExecution.HostResult, of host: String) {
    slots.merge(own.slots)
    done.append(host)
    if !own.output.isEmpty { outputs[host] = own.output }
    for (command, output) in own.outputs { outputsOfCommands[.command(command), default: [:]][host] = output }
  }
}

extension RunFailure {
  /// Whether it came before a file was put into place on the host, or is the connection's.
  fileprivate var isBeforeChanges: Bool {
    isOfLostHost || [.host(.changed), .host(.notPrepared), .host(.spared)].contains(subject)
  }

  /// Whether the files are in place, but the member is not in the expected state.
  fileprivate var tellsOfMember: Bool { subject == .host(.awaiting) || subject == .host(.notServed) }
}
