internal import QuorateCore

/// The last look, after a plan was carried out.
extension Workflow {
  /// Surveys again. The plan made from the new state must be empty, as far as it was selected. Then the members must be
  /// healthy, and the API servers must reach them.
  ///
  /// - Throws: `CancellationError` if it was cancelled, before reporting what it could not see.
  func verify(_ plan: Plan, _ report: RunReport) async throws -> ClusterChange {
    var survey = try await surveyAgain(after: plan)
    // Wait as the gate does: a member that has just lost its leader does not mean that a step failed.
    if plan.looksAtHealth, await managed.run.health(in: survey, patience: .seconds(60)).hasWaited {
      survey = try await surveyAgain(after: plan)
    }
    let rest = try await checkNothingIsLeft(after: plan, in: survey)
    let seen = survey.cluster(plan.spec)
    var change = ClusterChange(
      plan: plan, report: report, health: ClusterHealth(seen), summary: PlanCounts(plan).doneText)
    guard plan.looksAtHealth else {
      if plan.findings.contains(where: { $0.subject == .openChange }) {
        _ = try await checkKubernetes(in: survey, after: plan)
      }
      if !rest.leftOut.isEmpty { change.summary += " " + rest.leftOutText }
      return change
    }
    // A new cluster has no keys to compare, unless a client has already written some.
    let aligned = plan.foundsCluster && !seen.isUnwritten ? await managed.run.aligningHashes(of: seen) : seen
    change.health = await managed.run.health(in: survey, aligned).health
    try Task.checkCancellation()
    return try await judge(change, in: survey)
  }

  private func surveyAgain(after plan: Plan) async throws -> ManagedRun.Survey {
    let survey = try await managed.run.survey(
      comparingHashes: plan.looksAtHealth && !plan.foundsCluster && !plan.comparesHashes)
    let leftOut = plan.selection == nil ? Set(plan.leftOut.flatMap(\.hosts)) : []
    if let problem = ClusterProblem(unverified: survey.failures, leftOut: leftOut) { throw problem }
    return survey
  }

  /// - Returns: The plan for what is left, which is empty unless a saved plan did not promise it.
  private func checkNothingIsLeft(after plan: Plan, in survey: ManagedRun.Survey) async throws -> Plan {
    var rest = try await managed.plan(request.afterwards, selection, survey: survey)
    try Task.checkCancellation()
    rest.stages.removeAll { $0.command != nil || !request.isSettled }
    // It is not done once more.
    if !request.isSettled { rest.findings.removeAll { $0.subject == .downtime } }
    let now = "the plan was carried out"
    guard !rest.isEmpty else {
      guard rest.isRefused else { return rest }
      // The hosts are as planned, and something else is wrong.
      throw ClusterProblem(.unhealthy, Diagnostics(findings: rest.findings, now: now), cause: .failed)
    }
    if isSaved, !rest.isRefused, plan.isKept(by: survey, leaving: rest) {
      let note = Finding(
        .note, code: "plan.more-to-do", what: "the saved plan is carried out, and `quorate apply` has more to do",
        why: "this version of Quorate wants other files than the one that saved it, or a host has changed since",
        fix: "see what is left: quorate plan")
      cluster.warn([note])
      return rest
    }
    cluster.warn(rest.findings)
    cluster.emit(.differing(rest))
    let failure = RunFailure(
      code: "verify.differs", what: "the hosts still differ from the plan",
      why: "something changed them in the meantime, or a step did not have the intended effect",
      fix: request.traits.losesData
        ? "read the messages above, and see quorate status; the same command would do it once more"
        : "look at what differs above, then run the same command again")
    throw ClusterProblem([failure], now: now, state: .unfinished)
  }

  /// Decides by the members' health and the API servers whether the change is done.
  private func judge(_ done: ClusterChange, in survey: ManagedRun.Survey) async throws -> ClusterChange {
    var change = done
    let (plan, health) = (done.plan, done.health)
    let missing = plan.spec.hosts.map(\.name).filter { survey.observed[$0] == nil }
    let unreached = { (diagnostics: Diagnostics) in
      var change = done
      change.summary = "Not reached: \(missing.joined(separator: ", ")). \(done.summary)"
      return ClusterProblem(after: change, diagnostics, cause: .unreachable, on: missing)
    }
    if let state = request.traits.doneBesideAlarms, !health.alarms.isEmpty {
      let causes = try await managed.run.plan(.disarm, survey: survey).findings.filter { finding in
        finding.subject == .alarmCause && finding.severity == .error
      }
      guard causes.isEmpty else { throw ClusterProblem(after: change, Diagnostics(findings: causes, now: state)) }
      // Every member is unhealthy during an alarm, and clearing it is up to the next command.
      cluster.warn(
        health.findings.filter { $0.subject == .etcd(.alarm) }.map { alarm in
          Finding(
            .warning, code: alarm.code, what: alarm.what,
            why: "space was freed, but no member takes writes until the alarm is disarmed", fix: "quorate alarms disarm"
          )
        })
      guard missing.isEmpty else { throw unreached(Diagnostics()) }
      return change
    }
    let faults = Diagnostics(findings: health.findings)
    var partial = change
    partial.summary += " " + plan.leftOutText
    if let problem = leftOut(of: partial, faults) { throw problem }
    guard missing.isEmpty else { throw unreached(faults) }
    let members = health.healthyVoters == 1 ? "1 member is healthy" : "\(health.healthyVoters) members are healthy"
    change.summary = "\(members), cluster \(health.clusterIDs.first.map { "\($0)" } ?? "?"): \(change.summary)"
    guard health.isHealthy else {
      var problem = ClusterProblem(after: change, faults)
      if request.traits.endsHealthy { problem.change = nil }
      throw problem
    }
    cluster.warn(health.findings)
    change.summary += try await checkKubernetes(in: survey, after: plan)
    return change
  }

  /// Looks at the control plane.
  ///
  /// - Returns: What to add to the summary.
  /// - Throws: ``ClusterProblem`` with what keeps Kubernetes from being in order.
  func checkKubernetes(
    in survey: ManagedRun.Survey, after plan: Plan, state: ClusterProblem.State = .unhealthy
  ) async throws -> String {
    let plane = try await managed.run.controlPlane(in: survey, patience: .seconds(plan.isEmpty ? 5 : 90))
    try Task.checkCancellation()
    let (findings, failures) = (plane.verdict(after: plan, of: request), plane.relevantFailures)
    guard findings.isEmpty, failures.isEmpty else {
      let now =
        (plan.isEmpty ? "nothing was changed" : "the plan was carried out")
        + (plan.looksAtHealth ? ", and etcd is healthy" : "")
        + (failures.isEmpty ? "" : "; whether Kubernetes runs there is unknown")
      throw ClusterProblem(
        state, Diagnostics(findings: findings, failures: failures, now: now), cause: .init(of: failures.map(\.subject)))
    }
    let ready = plane.nodes.count { $0.usesCluster && $0.readiness == .ready }
    let text = ready == 0 ? "" : ready == 1 ? " The API server is ready." : " \(ready) API servers are ready."
    let isOpen = plane.unknown() != nil && plan.stages.contains { $0.id.changesMembers }
    return text + (isOpen ? " Left open: the endpoints of API servers that the configuration does not name." : "")
  }

  /// The problem if something could not be done because hosts are in trouble; nil: everything was done. What a selection
  /// leaves out was not asked for.
  func leftOut(of change: ClusterChange, _ diagnostics: Diagnostics = Diagnostics()) -> ClusterProblem? {
    guard change.plan.selection == nil || change.plan.goal != .bootstrap, !change.plan.leftOut.isEmpty else {
      return nil
    }
    let hosts = change.plan.leftOut.flatMap(\.hosts)
    var problem = ClusterProblem(after: change, diagnostics, on: hosts)
    problem.cause = .init(of: change.plan.findings(on: hosts).map(\.subject))
    problem.state = change.plan.isEmpty ? .unchanged : .unfinished
    return problem
  }
}

extension ClusterProblem {
  /// A plan was carried out, and something is still wrong.
  ///
  /// - Parameter hosts: Hosts in trouble, whose findings were reported with the plan.
  fileprivate init(
    after change: ClusterChange, _ diagnostics: Diagnostics, cause: Cause = .failed, on hosts: [String] = []
  ) {
    self.init(.unhealthy, diagnostics, cause: cause)
    self.change = change
    findings = change.plan.findings(on: hosts) + findings
  }
}

extension Plan {
  /// Whether the hosts have what this plan wrote and removed, although a new plan would do more.
  fileprivate func isKept(by survey: ManagedRun.Survey, leaving rest: Plan) -> Bool {
    spec.hosts.allSatisfy { host in
      guard let seen = survey.observed[host.name]?.answers else { return false }
      let again = Set(rest.steps(for: host.name).flatMap(\.steps).compactMap(\.replacedFile?.path))
      // The last step on a path counts.
      var isKept: [String: Bool] = [:]
      for step in steps(for: host.name).flatMap(\.steps) {
        guard let path = step.replacedFile?.path, again.contains(path) else { continue }
        guard case .write(let change) = step, case .bytes(let bytes) = change.file.content else {
          isKept[path] = false
          continue
        }
        isKept[path] = seen.file(path).content == bytes && seen.file(path).mode == change.file.mode
      }
      return isKept.values.allSatisfy(\.self)
    }
  }

  fileprivate func findings(on hosts: [String]) -> [Finding] {
    findings.filter { $0.host.map(hosts.contains) ?? false }
  }
}
