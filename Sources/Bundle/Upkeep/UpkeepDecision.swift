internal import QuorateCore

/// What one run of `upkeep` does. It is a pure function of the policy and the facts.
struct UpkeepDecision: Sendable {
  /// What is due, in the order in which it is done. Those with the outcome `due` are carried out.
  private(set) var items: [UpkeepReport.Item] = []
  /// Whether the defragmentation drops the history first.
  private(set) var compacts = false
  /// What only a person can mend.
  private(set) var troubles: [Finding] = []

  private let policy: UpkeepPolicy
  private let facts: UpkeepFacts

  /// How long routine defragmentations are apart, in seconds. A database that is rewritten fast is soon sparse again.
  private static let rest: Int64 = 20 * 3600

  init(_ policy: UpkeepPolicy, _ facts: UpkeepFacts) {
    (self.policy, self.facts) = (policy, facts)
    addBackup()
    let isUrgent = policy.defragmentation.map { addUrgentDefragmentation(by: $0) } ?? false
    if policy.renews, facts.areCertificatesDue { add(.renew, "certificates are due") }
    if let rule = policy.defragmentation, !isUrgent { addRoutineDefragmentation(by: rule) }
    if compacts, isDue(.defrag), policy.backupSeconds != nil, !isDue(.backup) {
      items.insert(.init(task: .backup, outcome: .due, text: "the history is about to be dropped"), at: 0)
    }
  }

  private func isDue(_ task: UpkeepTask) -> Bool { items.contains { $0.task == task && $0.outcome == .due } }

  private mutating func addBackup() {
    guard facts.areBackupsKnown else {
      // Pruning by a wrong guess would trade old snapshots for new ones.
      let last = facts.record.lastUnlistedBackup.flatMap { $0.isFuture(at: facts.now) ? nil : $0 }
      if policy.backupSeconds.flatMap({ age(of: last, "snapshot", ifOver: $0) }) != nil {
        add(.backup, "it is unknown how old the last snapshot is")
      }
      return
    }
    let backup = policy.backupSeconds.flatMap { age(of: facts.lastBackup, "snapshot", ifOver: $0) }
    if let backup {
      add(.backup, backup)
      if policy.keep != nil { add(.prune, "after the new snapshot") }
    } else if policy.backupSeconds != nil, facts.isLatestRefuted {
      add(.backup, "the last snapshot failed its proof")
    }
    if backup != nil || facts.lastBackup != nil,
      let proof = policy.proofSeconds.flatMap({ age(of: facts.lastProof, "proof", ifOver: $0) })
    {
      add(.proof, proof)
    }
  }

  /// How long ago the last defragmentation ended; nil: so long that it does not matter.
  private var sinceDefragmentation: Int64? {
    facts.record.defragmentedAt.map { abs(facts.now.secondsSinceEpoch - $0.secondsSinceEpoch) }
      .flatMap { $0 < Self.rest ? $0 : nil }
  }

  /// Why something is due; nil: it is not. A timer is never exact, so it is due a little early.
  private func age(of last: Instant?, _ name: String, ifOver seconds: Int64) -> String? {
    guard let last else { return "there is no \(name) yet" }
    let age = facts.now.secondsSinceEpoch - last.secondsSinceEpoch
    return age >= seconds - min(300, seconds / 10) ? "the last \(name) is \(age.spanText) old" : nil
  }

  /// - Returns: Whether a database is near its quota.
  private mutating func addUrgentDefragmentation(by rule: UpkeepPolicy.Defragmentation) -> Bool {
    func isNear(_ bytes: Int64, _ quota: Int64) -> Bool { bytes >= quota / 100 * Int64(rule.quotaPercent) }
    guard let full = facts.databases.filter({ isNear($0.bytes, $0.quota) }).max(by: { $0.bytes < $1.bytes }) else {
      return false
    }
    let state = "the database has \(full.bytes.bytesText), and its quota is \(full.quota.bytesText)"
    func leave(_ why: String, fix: String) {
      items.append(.init(task: .defrag, outcome: .held, text: "\(state); \(why)"))
      troubles.append(Finding(.error, code: "upkeep.full", what: state, why: why, fix: fix))
    }
    // Without that, it would be near its quota again soon.
    compacts = isNear(full.bytesInUse / 3 * 4, full.quota)
    // Another round would restart the members, and free next to nothing.
    let isFutile =
      sinceDefragmentation != nil && full.bytes - full.bytesInUse < full.quota / 10
      && facts.record.defragmentedBytes.map { abs(full.bytes - $0) < full.quota / 20 } == true
    if let obstacle = facts.obstacle {
      leave(obstacle, fix: "deal with that first: see quorate health. At the quota, etcd takes no writes")
    } else if isFutile {
      leave(
        "it was defragmented, and the data itself fills it",
        fix: "raise quota-backend-bytes in etcd.extraArgs, and run quorate apply. To see what fills it: "
          + "quorate snapshot usage")
    } else if facts.databases.count < 3 {
      leave(
        "a cluster of one or two members stops while it is defragmented",
        fix: "choose the moment yourself: quorate defrag\(compacts ? " --compact" : "") --accept-downtime")
    } else {
      add(.defrag, state)
    }
    return true
  }

  private mutating func addRoutineDefragmentation(by rule: UpkeepPolicy.Defragmentation) {
    let sparse = facts.databases.first {
      $0.bytes >= rule.minimumBytes && ($0.bytes - $0.bytesInUse) * 100 >= $0.bytes * Int64(rule.unusedPercent)
    }
    guard let sparse else { return }
    let state = "\((sparse.bytes - sparse.bytesInUse).bytesText) of \(sparse.bytes.bytesText) is unused"
    if let window = rule.window, !window.contains(facts.now) {
      items.append(.init(task: .defrag, outcome: .later, text: "\(state); it waits for \(window)"))
    } else if let since = sinceDefragmentation {
      items.append(.init(task: .defrag, outcome: .later, text: "\(state); the last one was \(since.spanText) ago"))
    } else if facts.obstacle == nil, facts.databases.count < 3 {
      items.append(.init(task: .defrag, outcome: .held, text: "\(state); it would stop a cluster this small"))
    } else {
      add(.defrag, state)
    }
  }

  private mutating func add(_ task: UpkeepTask, _ why: String) {
    var item = UpkeepReport.Item(task: task, outcome: .due, text: why)
    func hold(_ reason: String) { (item.outcome, item.text) = (.held, "\(why); \(reason)") }
    let failed = facts.record.failedAttempts(of: task, at: facts.now).count
    if facts.isOff {
      hold("upkeep is switched off")
    } else if task.disturbs, let obstacle = facts.obstacle {
      hold(obstacle)
    } else if task.disturbs, failed >= policy.retries {
      hold("its retries are used up")
      troubles.append(
        Finding(
          .error, code: "upkeep.gave-up",
          what: "`\(task.name)` has failed \(failed == 1 ? "once" : "\(failed) times") in 24 hours, and is held back",
          why: why,
          fix: "see why: quorate runs. Then reset the count: quorate upkeep on")
      )
    } else if task.disturbs, items.contains(where: { $0.task.disturbs && $0.outcome == .due }) {
      (item.outcome, item.text) = (.later, "\(why); it is left to the next run")
    }
    items.append(item)
  }
}
