internal import QuorateCore

/// One run of `upkeep`: it looks, decides, and calls the verbs that a person would.
struct UpkeepRun {
  private var cluster: ManagedCluster
  private let policy: UpkeepPolicy
  private var record = UpkeepRecord()
  private var snapshot: NewSnapshot?
  private var areBackupsKnown = true

  init(cluster: ManagedCluster, policy: UpkeepPolicy) {
    (self.cluster, self.policy) = (cluster, policy)
    (self.cluster.acceptsDowntime, self.cluster.pipeline, self.cluster.reviewedPlan) = (false, nil, nil)
    // The snapshot before a compaction would not be encrypted, and a full store would prevent the defragmentation. The
    // policy takes its own.
    self.cluster.takesSnapshots = false
    self.cluster.approve = { proposal in
      try proposal.plan.map(Self.checkIsHarmless)
      return try await cluster.approve?(proposal) ?? true
    }
  }

  consuming func carryOut() async throws(ClusterProblem) -> UpkeepReport {
    let state = try await storedState()
    let seen = try await cluster.report(comparing: .none)
    var facts = UpkeepFacts(of: cluster.spec, seen)
    (record, facts.record, facts.isOff) = (state.record, state.record, state.offNote != nil)
    areBackupsKnown = facts.areBackupsKnown
    if !state.isComplete { facts.obstacle = facts.obstacle ?? "a host did not say whether upkeep is switched off" }
    var (certificates, problems): ([CheckedCertificate], [ClusterProblem]) = ([], [])
    // Backups must not depend on this.
    do {
      if policy.renews, seen.failures.isEmpty, seen.backups.isExpected {
        certificates = try await cluster.checkCertificates().check.certificates
      }
    } catch {
      if error.cause == .interrupted { throw error }
      problems.append(error)
    }
    facts.areCertificatesDue = certificates.contains(where: \.mayBeDue)
    if facts.areCertificatesDue, facts.obstacle == nil { facts.areCertificatesDue = await !isRenewalIdle() }
    let decision = UpkeepDecision(policy, facts)
    var report = UpkeepReport(items: decision.items, offNote: state.offNote, problems: problems)
    for (index, item) in decision.items.enumerated() where item.outcome == .due && !cluster.isDryRun {
      if item.task == .prune && snapshot == nil || item.task == .proof && snapshot == nil && facts.lastBackup == nil {
        (report.items[index].outcome, report.items[index].text) = (.held, "there is no new snapshot")
        continue
      }
      cluster.emit(.step("\(item.task.name): \(item.text)"))
      do {
        try await carryOut(item.task, compacting: decision.compacts)
        report.items[index].outcome = .done
      } catch {
        if error.cause == .interrupted { throw error }
        report.items[index].outcome = error.cause == .waiting ? .held : .failed
        report.problems.append(error)
      }
    }
    let isRenewing = decision.items.contains { $0.task == .renew && $0.outcome == .due }
    let findings = decision.troubles + troubles(of: certificates, isRenewing: isRenewing)
    report.problems = [trouble(seen, besides: findings)].compactMap(\.self) + report.problems
    return report
  }

  private func storedState() async throws(ClusterProblem) -> (record: UpkeepRecord, offNote: String?, isComplete: Bool)
  {
    try await cluster.withRun { managed in
      // The cluster's report names the hosts that do not answer.
      _ = await managed.run.connect()
      return await managed.run.upkeepState()
    }
  }

  /// Whether a renewal would change nothing, as when the certificates expire with their CA.
  private func isRenewalIdle() async -> Bool {
    var trial = cluster
    (trial.isDryRun, trial.onEvent) = (true, { _ in })
    // If it is refused, the renewal itself says why.
    do { return try await trial.perform(.renew(RenewalRequest())).plan.isEmpty } catch { return false }
  }

  /// All that is wrong with a CA, and what is critical about other certificates unless they are renewed now.
  private func troubles(of certificates: [CheckedCertificate], isRenewing: Bool) -> [Finding] {
    certificates.flatMap { own in
      own.findings.filter { own.isRenewable ? $0.severity == .error && !isRenewing : $0.severity != .note }
    }.map(\.asError)
  }

  /// What only a person can mend. A member that is paused is down on purpose.
  private func trouble(_ seen: ClusterReport, besides others: [Finding]) -> ClusterProblem? {
    var findings = seen.findings.filter { $0.severity == .error && $0.subject != .member(.paused) } + others
    if !areBackupsKnown, policy.backupSeconds != nil || policy.proofSeconds != nil {
      findings += seen.backups.state.judged(by: BackupLimits(), at: seen.backups.now).findings.map(\.asError)
    }
    let failures = seen.failures + seen.nodeFailures
    guard !findings.isEmpty || !failures.isEmpty else { return nil }
    let isUnreached = ClusterVerdict(failures) == .incomplete(.unreachable)
    return ClusterProblem(
      .unchanged, Diagnostics(failures: failures),
      Diagnostics(findings: findings, now: "upkeep leaves this to you"), cause: isUnreached ? .unreachable : .failed)
  }

  private mutating func carryOut(_ task: UpkeepTask, compacting: Bool) async throws(ClusterProblem) {
    switch task {
    case .backup: try await backUp()
    case .prune: try await cluster.pruneSnapshots(keeping: retention, after: snapshot)
    case .proof: try await cluster.proveLatestSnapshot(through: policy.decrypt)
    default:
      try await disturb(task, by: task == .renew ? .renew(RenewalRequest()) : .defragment([], compacting: compacting))
    }
  }

  private var retention: SnapshotRetention {
    let keep = policy.keep ?? UpkeepPolicy.Keep()
    return SnapshotRetention(
      latest: keep.latest, hours: keep.hourly, days: keep.daily, weeks: keep.weekly, months: keep.monthly)
  }

  private mutating func backUp() async throws(ClusterProblem) {
    do { snapshot = try await cluster.saveSnapshot(through: policy.encrypt) } catch {
      // Another run is taking it.
      if error.findings.contains(where: { $0.code == FindingCode.snapshotBusy.rawValue }) {
        var busy = error
        busy.cause = .waiting
        throw busy
      }
      throw await keepingOneHere(after: error)
    }
    await noteUnlistedBackup()
  }

  /// Snapshots that the store did not take wait on this machine, and must not fill its disk.
  private mutating func keepingOneHere(after problem: ClusterProblem) async -> ClusterProblem {
    var problem = problem
    guard let folder = try? ThisMachine.snapshotFolder(of: cluster.spec.name) else { return problem }
    do {
      // A folder store is written to directly, so there is no snapshot yet.
      if cluster.spec.snapshotStore?.isFolderStore == true,
        problem.findings.contains(where: { $0.subject == .snapshot(.localFile) })
      {
        let saved = try await cluster.saveSnapshot(store: folder, through: policy.encrypt)
        problem = ClusterProblem(
          .unfinished,
          Diagnostics(
            findings: problem.findings, now: "the snapshot was taken, and is on this machine: \(saved.address)"),
          cause: problem.cause)
      }
      guard problem.state == .unfinished else { return problem }
      await noteUnlistedBackup()
      if policy.keep != nil { try await cluster.pruneSnapshots(keeping: retention, store: folder) }
    } catch { cluster.warn(error.findings) }
    return problem
  }

  /// Keeps later runs from taking one snapshot each while the store does not say how old the last one is.
  private mutating func noteUnlistedBackup() async {
    guard !areBackupsKnown else { return }
    do { try await store(record.beginning(.backup, at: ThisMachine.moment())) } catch { cluster.warn(error.findings) }
  }

  private mutating func disturb(_ task: UpkeepTask, by request: PlanRequest) async throws(ClusterProblem) {
    // A backup and a proof can take long.
    let state = try await storedState()
    guard state.offNote == nil, state.record == record else {
      let failure = RunFailure(
        code: "upkeep.changed", what: "`\(task.name)` is not begun",
        why: state.offNote == nil ? "another run of upkeep is at work" : "upkeep was switched off in the meantime")
      throw ClusterProblem([failure], now: "the members were not disturbed", cause: .waiting)
    }
    var before = record
    try await store(record.beginning(task, at: ThisMachine.moment()))
    do { try await cluster.perform(request) } catch {
      // Another run has the lock, or the issuer answers later. That is no failure.
      if error.cause == .waiting {
        before.serial = record.serial + 1
        try await store(before)
      }
      throw error
    }
    let after = task == .defrag ? try await cluster.report(comparing: .none) : nil
    let sizes = after?.members.compactMap(\.observation.status?.databaseSize)
    try await store(record.finishing(task, at: ThisMachine.moment(), databaseBytes: sizes?.max()))
  }

  private mutating func store(_ new: UpkeepRecord) async throws(ClusterProblem) {
    try await cluster.withRun(now: "the count of attempts could not be stored") { managed in
      let failures = try await managed.run.connect() + managed.run.store(new)
      // A later run reads the latest record of any host.
      if failures.count == managed.spec.hosts.count { throw failures[0] }
    }
    record = new
  }

  /// The plan is made under the locks, and the cluster may have changed since it was looked at.
  private static func checkIsHarmless(_ plan: Plan) throws(RunFailure) {
    let risks = plan.risks
    let turns = plan.stages.first { $0.id == .defragmenting }?.hosts.count ?? plan.spec.hosts.count
    let isWhole = turns == plan.spec.hosts.count && !plan.findings.contains { $0.isOfMember || $0.isOfConnection }
    guard !isWhole || risks.changesMembers || risks.losesData || risks.causesDowntime else { return }
    throw RunFailure(
      code: "upkeep.changed", what: "the task is not safe to do unattended",
      why: "a member was paused or has failed in the meantime", fix: "see quorate health")
  }
}

extension Finding {
  fileprivate var asError: Finding {
    var error = self
    error.severity = .error
    return error
  }
}
