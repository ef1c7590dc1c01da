internal import ArgumentParser
internal import QuorateCore

/// The last look, after a plan was carried out.
extension PlanApplication {
  /// Surveys again: the plan made from the new state must be empty, as far as it was selected.
  ///
  /// - Returns: The status to end with, nil if all is well; and what to say at the end.
  /// - Throws: `CancellationError` if it was cancelled, before reporting what it could not see.
  func verify(_ plan: Plan) async throws -> (status: ExitCode?, text: String) {
    let comparesHashes = plan.looksAtHealth && !plan.foundsCluster && !plan.comparesHashes
    var again = try await driver.run.survey(comparingHashes: comparesHashes)
    if let status = lostSight(again, plan) { return (status, "") }
    // Wait as the gate does: a member that has just lost its leader does not mean that a step failed.
    if plan.looksAtHealth, await driver.run.health(in: again, patience: .seconds(60)).hasWaited {
      again = try await driver.run.survey(comparingHashes: comparesHashes)
      if let status = lostSight(again, plan) { return (status, "") }
    }
    var rest = try await driver.plan(request.afterwards, selection, survey: again)
    try Task.checkCancellation()
    rest.stages.removeAll { $0.command != nil || !request.isSettled }
    // It is not done once more.
    if !request.isSettled { rest.findings.removeAll { $0.subject == .downtime } }
    driver.reporter.finish()
    if rest.isEmpty, rest.isRefused {
      // The hosts are as the plan left them, and something else is wrong.
      driver.tell(rest.findings, now: "the plan was carried out")
      return (ExitStatus.failed.code, "")
    }
    if !rest.isEmpty {
      driver.tell(rest.findings)
      PlanOutput(
        console: driver.console, showsDifferences: true, showsEachHost: driver.isVerbose, total: "plan"
      ).show(rest)
      driver.problems.report(
        RunFailure(
          code: "verify.differs", what: "the hosts are not as the plan left them",
          why: "something changed them in the meantime, or a step did not have the intended effect",
          fix: request.losesData
            ? "read the messages above, and see quorate status; the same command would do it once more"
            : "look at what differs above, then run the same command again"),
        now: "the plan was carried out")
      return (ExitStatus.failed.code, "")
    }
    let changed = PlanCounts(plan).doneText
    guard plan.looksAtHealth else {
      if plan.findings.contains(where: { $0.subject == .openChange }),
        let status = try await kubernetes(in: again, after: plan).status
      {
        return (status, "")
      }
      let left = rest.leftOut.isEmpty ? "" : " " + PlanText.leftOutText(rest)
      return (nil, changed + left)
    }
    // A new cluster has no keys to compare, unless a client has already written some.
    let seen = again.cluster(plan.spec)
    let aligned = plan.foundsCluster && !seen.isUnwritten ? await driver.run.aligningHashes(of: seen) : seen
    let health = await driver.run.health(in: again, aligned).health
    try Task.checkCancellation()
    let missing = plan.spec.hosts.map(\.name).filter { again.observed[$0] == nil }
    let unreached = missing.isEmpty ? nil : "Not reached: \(missing.joined(separator: ", ")). \(changed)"
    if let done = request.traits.doneBesideAlarms, !health.alarms.isEmpty {
      let causes = try await driver.run.plan(.disarm, survey: again).findings.filter { finding in
        finding.subject == .alarmCause && finding.severity == .error
      }
      guard causes.isEmpty else {
        driver.tell(causes, now: done)
        return (ExitStatus.failed.code, changed)
      }
      // Every member is unhealthy during an alarm, and clearing it is up to the next command.
      driver.tell(
        health.findings.filter { $0.subject == .etcd(.alarm) }.map { alarm in
          Finding(
            .warning, code: alarm.code, what: alarm.what,
            why: "space was freed, but no member takes writes until the alarm is disarmed", fix: "quorate alarms disarm"
          )
        })
      return (unreached.map { _ in ExitStatus.unreachable.code }, unreached ?? changed)
    }
    driver.tell(health.findings)
    if let status = status(ofLeftOut: plan) { return (status, "\(changed) \(PlanText.leftOutText(plan))") }
    if let unreached { return (ExitStatus.unreachable.code, unreached) }
    var kubernetes: (status: ExitCode?, text: String) = (nil, "")
    if health.isHealthy { kubernetes = try await self.kubernetes(in: again, after: plan) }
    if let status = kubernetes.status { return (status, "") }
    let members = health.healthyVoters == 1 ? "1 member is healthy" : "\(health.healthyVoters) members are healthy"
    return (
      health.isHealthy ? nil : ExitStatus.failed.code,
      !health.isHealthy && request.traits.endsHealthy
        ? "" : "\(members), cluster \(health.clusterIDs.first.map { "\($0)" } ?? "?"): \(changed)\(kubernetes.text)"
    )
  }

  /// Looks at the control plane, and reports what keeps Kubernetes from being in order.
  ///
  /// - Returns: The status to end with, nil if all is well; and what to add to the last line.
  func kubernetes(
    in survey: ClusterRun.SurveyResult, after plan: Plan
  ) async throws -> (status: ExitCode?, text: String) {
    let plane = try await driver.run.controlPlane(in: survey, patience: .seconds(plan.isEmpty ? 5 : 90))
    try Task.checkCancellation()
    let (findings, failures) = (plane.verdict(after: plan, of: request), plane.relevantFailures)
    guard findings.isEmpty, failures.isEmpty else {
      let now =
        (plan.isEmpty ? "nothing was changed" : "the plan was carried out")
        + (plan.looksAtHealth ? ", and etcd is healthy" : "")
      driver.tell(findings, now: failures.isEmpty ? now : "")
      driver.tell(failures, now: now + "; whether Kubernetes runs there is unknown")
      return (ExitStatus(of: failures.map(\.code)).code, "")
    }
    let ready = plane.nodes.count { $0.usesCluster && $0.readiness == .ready }
    let text = ready == 0 ? "" : ready == 1 ? " The API server is ready." : " \(ready) API servers are ready."
    let isOpen = plane.unknown() != nil && plan.stages.contains { $0.id.changesMembers }
    return (
      nil, text + (isOpen ? " Left open: the endpoints of API servers that the configuration does not name." : "")
    )
  }

  /// Reports hosts that could not be looked at again.
  ///
  /// - Returns: The status to end with; nil if there are no such hosts.
  private func lostSight(_ survey: ClusterRun.SurveyResult, _ plan: Plan) -> ExitCode? {
    let leftOut = plan.selection == nil ? Set(plan.leftOut.flatMap(\.hosts)) : []
    guard let lost = LostSight(survey.failures, leftOut: leftOut) else { return nil }
    driver.reporter.finish()
    driver.problems.report(lost.failure, now: LostSight.now)
    return lost.status.code
  }

  /// The status if something could not be done because hosts are in trouble; nil: everything was done. What a selection
  /// leaves out was not asked for.
  func status(ofLeftOut plan: Plan) -> ExitCode? {
    guard plan.selection == nil, !plan.leftOut.isEmpty else { return nil }
    let hosts = plan.leftOut.flatMap(\.hosts)
    return ExitStatus(
      of: plan.findings.filter { finding in finding.host.map(hosts.contains) ?? false }.map(\.code)
    ).code
  }
}
