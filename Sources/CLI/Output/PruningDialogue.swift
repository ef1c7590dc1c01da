internal import QuorateBackups
internal import QuorateCore

/// Shows which snapshots go, asks, and says what was removed.
struct PruningDialogue {
  private let pruning: SnapshotPruning
  private let rule: SnapshotRetention
  private let location: String
  private let console: Console

  init(
    of spec: ClusterSpec, in place: SnapshotPlace, by rule: SnapshotRetention, after saved: SavedSnapshot? = nil,
    console: Console
  ) {
    pruning = SnapshotPruning(of: spec, in: place, by: rule, after: saved, report: console.backupReport)
    (self.rule, location, self.console) = (rule, place.folder ?? "the store", console)
  }

  /// Shows each snapshot, with the reasons why it would stay. Removes nothing.
  func show() async throws(RunFailure) {
    let plan = try await pruning.plan(isDryRun: true)
    ProblemReport(console: console).report(plan.findings)
    plan.verdicts.forEach(tell)
    let leaving = plan.leaving.count
    console.progress(
      "Nothing was removed: \(leaving) would go, and \(staying(plan.verdicts.count - leaving)) in \(location).")
  }

  /// Removes what the rule does not keep, once the user agrees.
  ///
  /// - Parameters:
  ///   - isConfirmed: Whether the user has agreed already.
  ///   - now: The state that things are in, to be told with an error.
  /// - Throws: ``RunFailure``. What could be removed is removed then, unless it was not confirmed.
  func carryOut(isConfirmed: Bool, now: inout String) async throws(RunFailure) {
    let plan = try await pruning.plan()
    let (all, old) = (plan.verdicts.count, plan.leaving)
    ProblemReport(console: console).report(plan.findings)
    old.forEach(tell)
    var isAgreed = old.isEmpty || isConfirmed
    if !isAgreed {
      isAgreed = await Confirmation.ask("Remove these? \(staying(all - old.count)). Only 'yes' is accepted: ")
    }
    guard isAgreed else { throw Self.notConfirmed }
    let (removed, refusals) = try await pruning.carryOut(plan)
    tell(ofLocked: refusals.filter { $0.subject == .snapshot(.locked) })
    if let first = refusals.first(where: { $0.subject != .snapshot(.locked) }) {
      if removed > 0 { now = "\(removed) of \(old.count) older snapshots were removed" }
      throw first
    }
    let isCounted = rule == SnapshotRetention(latest: rule.latest) && all <= rule.latest
    console.progress(
      old.isEmpty
        ? "Nothing to remove: \(isCounted ? "\(all) of at most \(rule.latest) snapshots are" : staying(all)) in \(location)."
        : "\(removed) removed, \(staying(all - removed)) in \(location).")
  }

  /// The failure if the user does not agree.
  static var notConfirmed: RunFailure {
    RunFailure(
      code: "run.not-confirmed", what: "nobody has confirmed that older snapshots are removed",
      why: Confirmation.isPossible ? "only 'yes' removes them" : "there is no terminal to ask on",
      fix: "give --yes to remove them")
  }

  private func tell(_ verdict: PruningPlan.Verdict) {
    let (path, record) = (verdict.entry.address, verdict.entry.record)
    guard console.format == .text else {
      let fields = SnapshotText.fields(record) + SnapshotText.fields(verdict.standing)
      let reasons = verdict.reasons.map(\.rawValue)
      return console.result(
        verdict.leaves
          ? JSONLine("pruned", [("file", .string(path))] + fields).text
          : JSONLine(
            "kept",
            [("file", .string(path)), ("reasons", .strings(reasons)), ("lock", .optional(verdict.lock))] + fields
          ).text)
    }
    let words =
      (verdict.standing.isUsable ? verdict.reasons.map(\.text) : [verdict.standing.name])
      + [verdict.lock].compactMap(\.self)
    console.result(
      "  \(verdict.leaves ? "-" : " ") \(path)  \(record.takenAt), revision \(record.contents.revision)"
        + (words.isEmpty ? "" : ": " + words.joined(separator: ", ")))
  }

  private func tell(ofLocked refusals: [RunFailure]) {
    guard let first = refusals.first else { return }
    ProblemReport(console: console).report(
      Finding(
        .warning, code: "snapshot.locked",
        what: refusals.count == 1
          ? "a snapshot stays because of the store's locks"
          : "\(refusals.count) snapshots stay because of the store's locks",
        why: refusals.map { "\($0.what): \($0.why)" }.joined(separator: "; "), fix: first.fix))
  }

  private func staying(_ count: Int) -> String { count == 1 ? "1 stays" : "\(count) stay" }
}

extension SnapshotRetention.Reason {
  /// The reason for a reader.
  fileprivate var text: String {
    switch self {
    case .latest: "one of the latest"
    case .hour: "the last of its hour"
    case .day: "the last of its day"
    case .week: "the last of its week"
    case .month: "the last of its month"
    case .proven: "the last one that is proven"
    case .undated: "its record does not say when it was taken"
    }
  }
}
