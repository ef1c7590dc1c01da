internal import QuorateBackups
internal import QuorateBundle

/// Which snapshots go, and why the others stay.
struct PruningText {
  let console: Console

  /// Shows each snapshot, with the reasons why it would stay.
  func show(dryRun result: PruningResult) {
    show(result.plan.verdicts)
    console.progress(
      "Nothing was removed: \(result.leaving.count) would go, and \(staying(result.kept.count)) in \(result.location).")
  }

  /// Says what was removed. What goes was listed before the question.
  func show(_ result: PruningResult) {
    let rest = "\(staying(result.plan.verdicts.count - result.removed)) in \(result.location)."
    console.progress(result.leaving.isEmpty ? "Nothing to remove: \(rest)" : "\(result.removed) removed, \(rest)")
  }

  func show(_ verdicts: [PruningPlan.Verdict]) { verdicts.forEach(tell) }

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

  func staying(_ count: Int) -> String { count == 1 ? "1 stays" : "\(count) stay" }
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
