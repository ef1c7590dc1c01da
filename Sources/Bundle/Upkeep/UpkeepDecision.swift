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
    let backup = policy.backupSeconds.flatMap { age(of: facts.lastBackup, "snapshot", ifOver: $0) }
    if let backup {
      add(.backup, backup)
      if policy.keep != nil { add(.prune, "after the new snapshot") }
    }
    if backup != nil || facts.lastBackup != nil,
      let proof = policy.proofSeconds.flatMap({ age(of: facts.lastProof, "proof", ifOver: $0) })
    {
      add(.proof, proof)
    }
    let isUrgent = policy.defragmentation.map { addUrgentDefragmentation(by: $0) } ?? false
    if policy.renews, facts.areCertificatesDue { add(.renew, "certificates are due") }
    if let rule = policy.defragmentation, !isUrgent { addRoutineDefragmentation(by: rule) }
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
    // Another round would restart the members, and free next to nothing.
    if let after = facts.record.defragmentedBytes, isNear(after, full.quota), full.bytes - after < full.quota / 20,
      full.bytes - full.bytesInUse < full.quota / 10
    {
      troubles.append(
        Finding(
          .error, code: "upkeep.full", what: state, why: "it was defragmented, and the data itself fills it",
          fix: "raise quota-backend-bytes in etcd.extraArgs, or delete what fills it: quorate snapshot usage"))
      return true
    }
    // Without that, it would be near its quota again soon.
    compacts = isNear(full.bytesInUse / 3 * 4, full.quota)
    if facts.obstacle == nil, facts.databases.count < 3 {
      troubles.append(
        Finding(
          .error, code: "upkeep.full", what: state,
          why: "a cluster of one or two members stops while it is defragmented",
          fix: "choose the moment yourself: quorate defrag --compact --accept-downtime"))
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
    let since = facts.record.defragmentedAt.map { abs(facts.now.secondsSinceEpoch - $0.secondsSinceEpoch) }
    if let window = rule.window, !window.contains(facts.now) {
      items.append(.init(task: .defrag, outcome: .later, text: "\(state); it waits for \(window)"))
    } else if let since, since < Self.rest {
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
          what: "`\(task.name)` has failed \(failed) times in 24 hours, and is not retried",
          why: "it is due: \(why)",
          fix: "run quorate \(task == .renew ? "certs renew" : "defrag") to see why. quorate upkeep on resets the count"
        ))
    } else if task.disturbs, items.contains(where: { $0.task.disturbs && $0.outcome == .due }) {
      (item.outcome, item.text) = (.later, "\(why); it is left to the next run")
    }
    items.append(item)
  }
}
