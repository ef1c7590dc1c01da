internal import QuorateCore

/// The only run loop: connect, lock, survey, plan, approve, execute, verify.
struct Workflow: Sendable {
  let managed: ManagedRun
  private(set) var request: PlanRequest
  /// The request before hosts were asked about it.
  private let asked: PlanRequest
  /// Which part of the goal; nil: all of it.
  let selection: StageSelection?
  /// What becomes of the configuration's file when the plan is carried out; nil: nothing.
  var change: ConfigurationChange?
  /// The command that continues after an interruption; nil: the same one.
  var continuation: String?
  /// Whether one plan and no other was approved.
  private(set) var isSaved = false
  /// What earlier plans of this run have done.
  private var doneBefore: [String] = []
  /// How the stages of the last plan ended.
  private var lastReport: RunReport?
  /// Why the configuration's file was not changed.
  private var unwritten: Diagnostics?

  init(_ managed: ManagedRun, _ request: PlanRequest, _ selection: StageSelection? = nil) {
    (self.managed, self.request, asked, self.selection) = (managed, request, request, selection)
  }

  var cluster: ManagedCluster { managed.cluster }

  /// What was changed before the current plan; nil: nothing.
  private var changedBefore: String? {
    doneBefore.isEmpty ? nil : doneBefore.joined(separator: ", ") + ", and nothing else was changed"
  }

  private var state: ClusterProblem.State { doneBefore.isEmpty ? .unchanged : .unfinished }

  /// Makes a plan and carries it out.
  ///
  /// - Parameter seen: A survey that was made under the locks; nil: they are taken now.
  consuming func carryOut(from seen: ManagedRun.Survey? = nil) async throws -> ClusterChange {
    try cluster.reviewedPlan?.checkIsMade(for: asked)
    var survey = if let seen { seen } else { try await managed.survey(for: request, locking: !cluster.isDryRun) }
    request = try await managed.completed(request, survey)
    survey = try await managed.run.lookingAtControlPlane(survey, for: request)
    var plan = try await managed.plan(request, selection, survey: survey)
    if !plan.isEmpty, !plan.isRefused, !cluster.isDryRun, case let blocked = await managed.run.hostsBlockedByLock(),
      !blocked.isEmpty
    {
      if !request.goesHostByHost { try managed.check(blocked) }
      await managed.run.leaveOut(blocked, of: &survey)
      plan = try await managed.plan(request, selection, survey: survey)
    }
    return try await finish(plan, survey)
  }

  /// Carries out a plan that was saved, if the hosts are still as it expects.
  consuming func carryOut(saved: Plan) async throws -> ClusterChange {
    isSaved = true
    // A member that leaves need not be reachable: the steps there would be refused anyway.
    try managed.check(
      await managed.run.connect(to: saved.hosts).filter { failure in
        saved.spec.hosts.contains { $0.name == failure.host }
      })
    if !cluster.isDryRun { try await managed.run.lock() }
    try managed.check(await managed.run.check(saved))
    return try await finish(await managed.checkingIssuers(of: saved), nil)
  }

  /// Carries out a plan, and those that follow it.
  ///
  /// - Parameter seen: What it was made from; nil: it was saved.
  private mutating func finish(_ first: Plan, _ seen: ManagedRun.Survey?) async throws -> ClusterChange {
    var problem: ClusterProblem
    do {
      var (plan, survey) = (first, seen)
      var done = try await decideAndExecute(plan, survey)
      while done == nil {
        let fresh = try await managed.run.survey()
        (plan, survey) = (try await managed.plan(request, selection, survey: fresh), fresh)
        done = try await decideAndExecute(plan, survey)
      }
      if let done, unwritten == nil { return done }
      problem = ClusterProblem(.unfinished, cause: .failed)
      problem.isOfFileOnly = true
      problem.change = done?.plan.isEmpty == false ? done : nil
    } catch { problem = cluster.problem(error, now: changedBefore ?? ClusterProblem.nothingChanged, state: state) }
    if let unwritten {
      problem.diagnostics.insert(unwritten, at: 0)
      problem.findings = unwritten.all + problem.findings
    }
    problem.report = lastReport
    throw problem
  }

  /// - Returns: Nil if the plan was only a first part, and another one must follow.
  private mutating func decideAndExecute(_ made: Plan, _ seen: ManagedRun.Survey?) async throws -> ClusterChange? {
    let survey = seen == nil && made.isEmpty ? try await managed.run.survey() : seen
    let judged =
      if let survey { await managed.judged(made, survey) } else { nil as (plan: Plan, health: ClusterHealth)? }
    let plan = judged?.plan ?? made
    // The members are the ones that were asked for, whatever else is wrong.
    if plan.isRefused, !made.isRefused { writeConfiguration(now: "the members are the ones that you asked for") }
    cluster.emit(.planned(plan))
    if let refusal = plan.refusal(changedBefore: changedBefore) { throw ClusterProblem(state, refusal) }
    cluster.warn(plan.findings)
    if cluster.isDryRun {
      let health = judged?.health ?? ClusterHealth(ClusterObservation(members: []))
      let summary = plan.isEmpty ? plan.nothingToDoText : "This was a dry run: nothing was changed."
      return ClusterChange(plan: plan, report: nil, health: health, summary: summary, request: asked)
    }
    // If nothing is left to do, no review is needed.
    if !plan.isEmpty { try cluster.reviewedPlan?.checkDoesTheSame(as: plan) }
    if plan.isEmpty, let survey, let judged {
      writeConfiguration(now: "the members are as they should be")
      if plan.looksAtHealth { _ = try await checkKubernetes(in: survey, after: plan, state: state) }
      let change = ClusterChange(plan: plan, report: nil, health: judged.health, summary: plan.nothingToDoText)
      if let problem = leftOut(of: change) { throw problem }
      return change
    }
    try await cluster.requireApproval(
      of: .plan(plan), now: changedBefore ?? ClusterProblem.nothingChanged, state: state)
    return try await execute(plan)
  }

  private mutating func execute(_ plan: Plan) async throws -> ClusterChange? {
    // It listens before the first step: a signal in between would end the program in the middle of one.
    let interruption = Interruption(cluster.interruptions) { [cluster] in cluster.emit(.run(.stopRequested)) }
    defer { interruption.end() }
    let overrides = try managed.overrides(of: plan)
    let execute = { [managed] (earlier: RunReport?) in
      let report = await interruption.run(cancelledAfter: 2) {
        await managed.run.execute(plan, stop: interruption.stop, overrides: overrides, after: earlier)
      }
      managed.cluster.warn(report.warnings ?? [])
      return report
    }
    let report = await execute(nil)
    lastReport = report
    guard report.outcome == .done else {
      // Who is a member is settled by then; the next run must not take it back.
      let changing = plan.stages.filter { $0.rules.contains(.changesMembers) }
      if !changing.isEmpty, changing.allSatisfy({ report.finished.contains($0.id) }) {
        writeConfiguration(now: "the members are as they should be")
      }
      throw unfinished(report, plan, needsNewPlan: isSaved)
    }
    if plan.onlyResumes {
      guard !interruption.stop.isRequested else { throw interrupted(report, plan) }
      doneBefore.append(
        plan.onlyInstalls ? "what the hosts lacked is installed" : "what an interrupted run left is finished")
      guard isSaved || cluster.reviewedPlan != nil else { return nil }
      interruption.end()
      let done =
        plan.onlyInstalls ? "The hosts have what they need now." : "What the interrupted run had left is finished."
      let health = ClusterHealth(try await managed.run.survey().cluster(plan.spec))
      return ClusterChange(plan: plan, report: report, health: health, summary: "\(done) Make a new plan for the rest.")
    }
    writeConfiguration(now: "the plan was carried out")
    let hasMore = plan.stages.contains(where: \.followsHealth)
    var change: ClusterChange
    do {
      // It changes nothing, so the first request to stop ends it.
      change = try await interruption.run(cancelledAfter: 1) { [self] in try await verify(plan, report) }
    } catch {
      if interruption.stop.isRequested, !(error is ClusterProblem) { throw interrupted(report, plan, isOver: !hasMore) }
      throw cluster.problem(
        error, now: "the plan was carried out, but the result could not be checked", state: .unhealthy)
    }
    guard hasMore else { return change }
    let last = await execute(report)
    lastReport = last
    guard last.outcome == .done else { throw unfinished(last, plan) }
    change.report = last
    return change
  }

  /// Makes the file say what the cluster now is. If that fails, the run goes on, and ends with the error.
  ///
  /// - Parameter now: How the cluster is.
  private mutating func writeConfiguration(now: String) {
    guard !cluster.isDryRun, let change = change.take(), !change.isEmpty else { return }
    do { try change.write() } catch {
      unwritten = Diagnostics(failures: [error], now: now)
      return
    }
    cluster.emit(.configurationChanged(change))
  }

  /// The problem of a run that was asked to stop after its last step was already done.
  private func interrupted(_ report: RunReport, _ plan: Plan, isOver: Bool = false) -> ClusterProblem {
    var report = report
    report.outcome = .interrupted
    return unfinished(report, plan, isOver: isOver)
  }

  /// - Parameters:
  ///   - needsNewPlan: Whether the plan came from a file: what it expects to find is gone with its first step.
  ///   - isOver: Whether all of it is done: the same command would do it once more.
  private func unfinished(
    _ report: RunReport, _ plan: Plan, needsNewPlan: Bool = false, isOver: Bool = false
  ) -> ClusterProblem {
    let state = RunState(report: report, plan: plan, changedBefore: changedBefore)
    // What a second Ctrl-C cancelled is not the host's failure.
    let failures = report.failures.filter { $0.subject != .connection(.cancelled) }
    guard failures.isEmpty else { return ClusterProblem(failures, now: state.text, state: .unfinished) }
    let fix =
      isOver || state.isOver
      ? "check the cluster: quorate status"
      : needsNewPlan
        ? "make another plan for what is missing: quorate apply"
        : continuation.map { "continue: \($0)" }
          ?? "run the same command again\(cluster.reviewedPlan == nil ? "" : ", without --plan"): it does what is missing"
    return .interrupted(.unfinished, now: state.text, fix: fix)
  }
}
