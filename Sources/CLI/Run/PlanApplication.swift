internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateCore

/// A plan from the first look to the last: made or taken from a file, shown, confirmed, carried out, looked at again.
struct PlanApplication {
  let driver: RunDriver
  /// The request.
  let request: PlanRequest
  /// Which part of the goal; nil: all of it.
  let selection: StageSelection?
  let options: ExecutionOptions
  let startedAt: Double
  /// What to type next.
  let next: String
  /// The cluster's name, if the user gave it to confirm the loss of data.
  var confirmed: String?
  /// The command that continues after an interruption; nil: the same one.
  var continuation: String?
  /// What becomes of the configuration when the plan is carried out; nil: nothing.
  var change: ConfigurationChange?
  /// What this run has done in earlier plans.
  private var doneBefore: [String] = []

  /// The same, as errors say it; nil: nothing was done.
  private var changedBefore: String? {
    doneBefore.isEmpty ? nil : doneBefore.joined(separator: ", ") + ", and nothing else was changed"
  }

  /// Connects, carries out, changes the configuration, keeps the journal.
  ///
  /// - Throws: The exit status, after the reason was printed.
  static func carryOut(
    _ command: String, _ request: PlanRequest, edit: MemberEdit, console: Console, connection: ConnectionOptions,
    execution: ExecutionOptions, next: String
  ) async throws {
    try await carryOut(
      command, request, spec: edit.spec, loaded: edit.loaded, console: console, connection: connection,
      execution: execution, next: next, otherHosts: edit.otherHosts, change: edit.change)
  }

  /// Connects, carries out, keeps the journal.
  ///
  /// - Parameters:
  ///   - command: As it is typed, for the journal.
  ///   - request: What to do.
  ///   - selection: Which part of it; nil: all.
  ///   - saved: The plan to carry out; nil: one is made.
  ///   - baseFolder: What its relative paths start from; nil: the configuration's folder.
  ///   - secrets: Where passwords come from, if the command has already asked for one; nil: from the connection's
  ///     options.
  ///   - snapshot: What a restore restores.
  ///   - objects: The same, when single objects are restored.
  ///   - confirmed: The cluster's name, if the user gave it to confirm that data is lost.
  ///   - continuation: The command that goes on after an interruption; nil: the same.
  ///   - otherHosts: Hosts that the configuration has no more.
  ///   - change: What becomes of the configuration's file once the plan is carried out.
  /// - Throws: The exit status, after the reason was printed.
  static func carryOut(
    _ command: String, _ request: PlanRequest = .bootstrap, selection: StageSelection? = nil, saved: Plan? = nil,
    spec: ClusterSpec, loaded: LoadedConfiguration?, baseFolder: String? = nil,
    console: Console, connection: ConnectionOptions, secrets: TerminalSecrets? = nil, execution: ExecutionOptions,
    snapshot: SnapshotSource? = nil, objects: SelectedObjects? = nil, confirmed: String? = nil,
    continuation: String? = nil, next: String,
    otherHosts: [HostSpec] = [], change: ConfigurationChange? = nil
  ) async throws {
    let startedAt = Environment.now()
    let journal = Journal(
      cluster: spec.name, command: command, startedAt: Instant(secondsSinceEpoch: Int64(startedAt)))
    let driver = try RunDriver(
      spec: spec, otherHosts: otherHosts, loaded: loaded, baseFolder: baseFolder, console: console,
      connection: connection, secrets: secrets, acceptsDowntime: execution.acceptDowntime,
      takesSnapshot: !execution.noBackup, for: request, journal: journal)
    let application = PlanApplication(
      driver: driver, request: request, selection: selection, options: execution, startedAt: startedAt, next: next,
      confirmed: confirmed, continuation: continuation, change: change)
    if let snapshot { await driver.run.restores(from: snapshot) }
    if let objects { await driver.run.restores(objects) }
    var status: ExitCode?
    do { status = try await driver.withConnections { try await application.apply(saved) } } catch {
      status = driver.fail(error, now: "nothing was changed on any host")
    }
    journal?.record(JSONLine("exit", [("status", .integer(Int(status?.rawValue ?? 0)))]))
    if let status { throw console.end(status) }
  }

  /// - Returns: The status to end with; nil: success.
  private func apply(_ saved: Plan?) async throws -> ExitCode? {
    let plan: Plan
    var seen: ClusterRun.SurveyResult?
    if let saved {
      // A member that leaves need not be reachable: the steps there would be refused anyway.
      let unreachable = await driver.run.connect(to: saved.hosts).filter { failure in
        saved.spec.hosts.contains { $0.name == failure.host }
      }
      driver.tell(unreachable, now: "nothing was changed on any host")
      guard unreachable.isEmpty else { return ExitStatus(of: unreachable.map(\.code)).code }
      try await driver.run.lock()
      let changed = await driver.run.check(saved)
      driver.tell(changed, now: "nothing was changed on any host")
      guard changed.isEmpty else { return ExitStatus(of: changed.map(\.code)).code }
      plan = await driver.checkingIssuers(of: saved)
    } else {
      let hosts = try await driver.survey(
        locking: true, nodes: request.includesControlPlane ? driver.spec.controlPlane : [],
        allowingUnreachable: request.allowsUnreachableHosts, leavingOut: request.goesHostByHost,
        comparingHashes: request.comparesHashes)
      let survey = try await driver.run.lookingAtControlPlane(hosts, for: request)
      plan = try await driver.plan(request, selection, survey: survey)
      seen = survey
    }
    return try await confirmAndExecute(plan, seen, isSaved: saved != nil)
  }

  /// - Parameters:
  ///   - seen: What it was made from; nil: it was saved, and its hosts were not surveyed.
  ///   - isSaved: Whether this plan and no other was approved.
  private func confirmAndExecute(
    _ made: Plan, _ seen: ClusterRun.SurveyResult?, isSaved: Bool = false
  ) async throws -> ExitCode? {
    let console = driver.console
    let plan = try await judged(made, seen)
    driver.reporter.finish()
    let output = PlanOutput(
      console: console, showsDifferences: options.diff, showsEachHost: driver.isVerbose, total: "plan")
    if !plan.isEmpty || console.format == .json { output.show(plan) }
    if let status = driver.report(findingsOf: plan, changedBefore: changedBefore) { return status }
    guard !plan.isEmpty else {
      guard isConfigurationWritten(now: "the members are as they should be") else { return ExitStatus.failed.code }
      if plan.looksAtHealth, let seen, let status = try await kubernetes(in: seen, after: plan).status { return status }
      finish(plan, nil, PlanText.nothingToDo(plan))
      return status(ofLeftOut: plan)
    }
    guard await isConfirmed(plan) else { return ExitStatus.failed.code }
    let stop = StopSignal()
    let interruption = Interruption(stop: stop, report: { driver.reporter.report(.stopRequested) })
    defer { interruption.end() }
    let overrides = try driver.overrides(of: plan)
    driver.reporter.follow(plan)
    let execute = { (earlier: RunReport?) in
      let execution = Task { await driver.run.execute(plan, stop: stop, overrides: overrides, after: earlier) }
      interruption.cancels { execution.cancel() }
      let report = await execution.value
      driver.reporter.finish()
      driver.tell(report.warnings ?? [])
      return report
    }
    let report = await execute(nil)
    guard report.outcome == .done else {
      // Who is a member is settled by then; the next run must not take it back.
      let changing = plan.stages.filter { $0.rules.contains(.changesMembers) }
      if !changing.isEmpty, changing.allSatisfy({ report.finished.contains($0.id) }) {
        _ = isConfigurationWritten(now: "the members are as they should be")
      }
      return tell(report, plan, isSaved: isSaved)
    }
    if plan.onlyResumes {
      // The next plan may wait at its question, and listens for itself.
      interruption.end()
      guard !stop.isRequested else { return interrupted(report, plan) }
      guard !isSaved else {
        let done =
          plan.onlyInstalls ? "The hosts have what they need now." : "What the interrupted run had left is finished."
        finish(plan, report, "\(done) Make a new plan for the rest.")
        return nil
      }
      var rest = self
      rest.doneBefore.append(
        plan.onlyInstalls ? "what the hosts lacked is installed" : "what an interrupted run left is finished")
      return await rest.goOn()
    }
    let isSaid = isConfigurationWritten(now: "the plan was carried out")
    // It changes nothing: the first Ctrl-C ends it.
    let looking = Task { try await verify(plan) }
    interruption.cancelsAtOnce { looking.cancel() }
    let judged: (status: ExitCode?, text: String)
    do { judged = try await looking.value } catch {
      guard looking.isCancelled else {
        return driver.fail(error, now: "the plan was carried out, but the result could not be checked")
      }
      return interrupted(report, plan, isOver: !plan.stages.contains(where: \.followsHealth))
    }
    if let status = judged.status {
      if !judged.text.isEmpty, console.format == .text { finish(plan, report, judged.text) }
      return status
    }
    guard plan.stages.contains(where: \.followsHealth) else {
      finish(plan, report, judged.text)
      return isSaid ? nil : ExitStatus.failed.code
    }
    let last = await execute(report)
    guard last.outcome == .done else { return tell(last, plan) }
    finish(plan, last, judged.text)
    return nil
  }

  /// Makes the plan for what remains after an interrupted run's work is finished, or programs are installed, and carries it out.
  private func goOn() async -> ExitCode? {
    do {
      let survey = try await driver.run.survey()
      return try await confirmAndExecute(try await driver.plan(request, selection, survey: survey), survey)
    } catch { return driver.fail(error, now: changedBefore ?? "") }
  }

  /// A plan without changes, with the faults in the members' health; any other plan with the members that it cannot
  /// start.
  private func judged(_ made: Plan, _ seen: ClusterRun.SurveyResult?) async throws -> Plan {
    guard made.looksAtHealth, !made.isRefused, made.isEmpty || seen != nil else { return made }
    let survey = if let seen { seen } else { try await driver.run.survey() }
    let plan = await driver.judged(made, survey)
    // Who is a member is as it was asked for, whatever else is wrong.
    if plan.isRefused { _ = isConfigurationWritten(now: "the members are the ones that you asked for") }
    return plan
  }

  /// The members are as requested, and now the file says so too. If it cannot be changed, that is reported.
  ///
  /// - Parameter now: How the cluster is.
  /// - Returns: Whether the file says what it should.
  private func isConfigurationWritten(now: String) -> Bool {
    guard let change, !change.isWritten else { return true }
    do { try change.write() } catch {
      driver.problems.report(error, now: now)
      return false
    }
    change.tell(driver.console)
    return true
  }

  /// Asks the user, and says so if the answer is no.
  private func isConfirmed(_ plan: Plan) async -> Bool {
    let name = request.losesData && !plan.onlyInstalls ? plan.spec.name : nil
    if request.losesData && confirmed == plan.spec.name || name == nil && options.yes { return true }
    let question = name.map { _ in "This loses data. Type the cluster's name to continue: " }
    if await Confirmation.ask(question ?? "Carry out this plan? Only 'yes' is accepted: ", answer: name ?? "yes") {
      return true
    }
    let answer = name == nil ? "'yes'" : "the cluster's name"
    let option = request.losesData ? "--cluster \(plan.spec.name)" : "--yes"
    driver.problems.report(
      RunFailure(
        code: "run.not-confirmed", what: "the plan was not confirmed",
        why: Confirmation.isPossible ? "only \(answer) carries it out" : "there is no terminal to ask on",
        fix: Confirmation.isPossible
          ? "run it again and answer \(name ?? "yes"), or give \(option)" : "give \(option) to carry it out"),
      now: changedBefore ?? "nothing was changed on any host")
    return false
  }

  /// Reports a run that was asked to stop after its last step was already done.
  ///
  /// - Parameter isOver: Whether nothing of the plan is left to be done.
  private func interrupted(_ report: RunReport, _ plan: Plan, isOver: Bool = false) -> ExitCode {
    var report = report
    report.outcome = .interrupted
    return tell(report, plan, isOver: isOver)
  }

  /// - Parameters:
  ///   - isSaved: Whether the plan came from a file: what it expects to find is gone with its first step.
  ///   - isOver: Whether all of it is done: the same command would do it once more.
  private func tell(_ report: RunReport, _ plan: Plan, isSaved: Bool = false, isOver: Bool = false) -> ExitCode {
    let state = RunState(report: report, plan: plan, changedBefore: changedBefore)
    let now = state.text
    // What a second Ctrl-C cancelled is not the host's failure.
    let failures = report.failures.filter { $0.subject != .connection(.cancelled) }
    driver.tell(failures, now: now)
    if failures.isEmpty, report.outcome == .interrupted || !report.failures.isEmpty {
      driver.problems.report(
        .interrupted(
          fix: isOver || state.isOver
            ? "check the cluster: quorate status"
            : isSaved
              ? "make another plan for what is missing: quorate apply"
              : continuation.map { "continue: \($0)" } ?? "run the same command again: it does what is missing"),
        now: now)
      return ExitStatus.interrupted.code
    }
    return ExitStatus(of: report.failures.map(\.code)).code
  }

  private func finish(_ plan: Plan, _ report: RunReport?, _ text: String) {
    let seconds = Environment.now() - startedAt
    let console = driver.console
    guard console.format == .json else {
      let text = driver.problems.completed(text)
      console.progress("\(console.styled("==>", .bold)) Finished in \(seconds.secondsText). \(text)")
      console.progress("Next: \(next)")
      return
    }
    console.result(
      JSONLine(
        "summary",
        [
          ("outcome", .string("done")), ("changed", .boolean(report != nil && plan.hasChanges)),
          ("seconds", .number(seconds)),
          (
            "stages",
            .object((report?.stageSeconds ?? [:]).sorted { $0.key < $1.key }.map { ($0.key, .number($0.value)) })
          ),
          (
            "outcomes",
            .object((report?.outcomes ?? [:]).sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) })
          ),
          ("leftOut", .strings(plan.leftOut.map(\.id.rawValue))),
        ]
      ).text)
  }
}
