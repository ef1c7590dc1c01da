internal import QuorateConfiguration
public import QuorateCore

extension ManagedCluster {
  /// Does what is due by a policy: backup, pruning, proof, and one renewal or defragmentation. It never removes a member,
  /// and never restores. With ``isDryRun``, it only says what is due.
  ///
  /// - Parameter given: Nil: the configuration's `spec.upkeep`.
  /// - Returns: Also what has failed, and what is wrong with the cluster.
  /// - Throws: ``ClusterProblem`` if there is no policy, the cluster cannot be looked at, or the call was cancelled.
  public func upkeep(_ given: UpkeepPolicy? = nil) async throws(ClusterProblem) -> UpkeepReport {
    let policy = if let given { given } else { try configuredUpkeep() }
    var report: UpkeepReport
    do { report = try await UpkeepRun(cluster: self, policy: policy).carryOut() } catch {
      warn([], await run(policy.closing, after: "upkeep", problem: error))
      throw error
    }
    if isDryRun, case let missing = missingPrograms(of: policy), !missing.isEmpty {
      report.problems.append(ClusterProblem(.unchanged, missing))
    }
    let failure = report.problems.first { $0.cause != .waiting }
    let held = report.verdict == .due ? ClusterProblem(.unchanged, cause: .waiting) : nil
    // While upkeep is off, somebody is at work on the cluster, and knows how it is.
    let failures = await run(
      policy.closing, after: "upkeep", problem: failure ?? report.problems.first ?? held,
      alerts: failure != nil && report.offNote == nil)
    if !failures.isEmpty { report.problems.append(ClusterProblem(failures, now: "")) }
    return report
  }

  /// A dry run starts no program, and one for `onFailure` would be missed only when it is needed.
  private func missingPrograms(of policy: UpkeepPolicy) -> [Finding] {
    let filters = [("encrypt", policy.encrypt), ("decrypt", policy.decrypt)].map {
      ($0, $1?.first, ThisMachine.workingFolder)
    }
    let hooks = [("onFailure", policy.closing.onFailure), ("always", policy.closing.always)].flatMap { key, commands in
      commands.map { (key, $0.arguments.first, baseFolder) }
    }
    return (filters + hooks).compactMap { key, program, folder in
      guard let program, !ThisMachine.hasProgram(program, from: folder) else { return nil }
      return Finding(
        .error, code: "upkeep.no-program", position: loaded?.positions["spec.upkeep.\(key)"],
        what: "the program `\(HostWords.printable(program))` of `\(key)` cannot be run",
        why: program.contains("/") ? "it is missing, or not executable" : "no folder of PATH has it",
        fix: "install it, or write its full path. Each argument is a separate item of the list")
    }
  }

  /// The configuration's policy.
  package func configuredUpkeep() throws(ClusterProblem) -> UpkeepPolicy {
    if let policy = loaded?.upkeep { return policy }
    let missing = Finding(
      .error, code: "config.upkeep", position: loaded?.positions["spec"], what: "`spec.upkeep` is missing",
      why: "it says what is done, and when",
      fix: "add it: `upkeep: {backupEvery: 6h, keep: {latest: 28}, proveEvery: 24h, renew: true, defrag: {}}`")
    throw ClusterProblem(.configurationUnusable, [missing])
  }

  /// Switches ``upkeep(_:)`` off, wherever it runs: the hosts keep the switch. A run that has begun a task finishes it.
  public func switchUpkeepOff(reason: String? = nil) async throws(ClusterProblem) {
    let note = "since \(ThisMachine.moment().text), by \(ThisMachine.whoAndWhere)" + (reason.map { ": \($0)" } ?? "")
    try await withRun { managed in
      let failures =
        await managed.run.connect() + managed.run.switchUpkeep(offWith: HostWords.printable(String(note.prefix(280))))
      guard failures.count < spec.hosts.count else { throw ClusterProblem(failures, now: "upkeep is not switched off") }
      // One host that has the switch is enough: nothing disturbs the members unless all of them answer.
      warn(failures.map { Finding(.warning, code: $0.code, host: $0.host, what: $0.what, why: $0.why) })
    }
  }

  /// Switches ``upkeep(_:)`` on again, with a full budget of retries.
  public func switchUpkeepOn() async throws(ClusterProblem) {
    try await withRun { managed in
      var failures = await managed.run.connect() + managed.run.switchUpkeep(offWith: nil)
      let record = await managed.run.upkeepState().record
      if !record.attempts.isEmpty { failures += try await managed.run.store(record.forgettingAttempts) }
      try managed.check(failures, now: "a host that still has the switch turns upkeep off again when it is back")
    }
  }
}
