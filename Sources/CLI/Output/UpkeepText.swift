internal import QuorateBundle

/// What `upkeep` prints.
struct UpkeepText {
  private let invocation: Invocation
  private var console: Console { invocation.console }

  init(_ invocation: Invocation) { self.invocation = invocation }

  private func upkeep(isDryRun: Bool) async throws(ClusterProblem) -> UpkeepReport {
    var cluster = invocation.cluster
    // Most runs only look, so surveys are neither printed nor kept in a journal.
    cluster.onEvent = { [tell = cluster.onEvent] event in
      switch event.runEvent {
      case .surveyStarted?, .surveyed?, .surveyFailed?: break
      default: tell(event)
      }
    }
    cluster.isDryRun = isDryRun
    return try await cluster.upkeep()
  }

  /// Runs upkeep for one row of a fleet. Only its progress is printed.
  func runInFleet(isDryRun: Bool) async throws -> UpkeepReport {
    do {
      let report = try await upkeep(isDryRun: isDryRun)
      invocation.end(ExitStatus(report.verdict), report.reasons)
      return report
    } catch {
      invocation.end(ExitStatus(error.cause), error.findings)
      throw error
    }
  }

  /// Runs upkeep, and prints its report.
  func run(isDryRun: Bool) async throws -> UpkeepReport {
    let report = try await upkeep(isDryRun: isDryRun)
    if console.format == .json {
      for item in report.items {
        console.object(
          "task",
          [("name", .string(item.task.name)), ("outcome", .string(item.outcome.rawValue)), ("why", .string(item.text))])
      }
    } else {
      if let note = report.offNote {
        console.result(console.completed("Upkeep is off \(note). To switch it on: quorate upkeep on"), hanging: 2)
      }
      if report.items.isEmpty, report.problems.isEmpty { console.result("Nothing is due.") }
      Table(rows: report.items.map { [$0.task.name, $0.outcome.rawValue, $0.text] }).show(console)
    }
    for problem in report.problems { invocation.report(problem) }
    if console.format == .json { console.result(report.summary.text) }
    return report
  }

  func switched(_ text: String) {
    guard console.format == .json else { return console.result(console.completed(text)) }
    console.object("summary", [("outcome", .string("done"))])
  }
}

extension UpkeepReport {
  /// The names of the tasks with an outcome.
  func tasks(_ outcome: Item.Outcome) -> [String] { items.filter { $0.outcome == outcome }.map(\.task.name) }

  /// The last object of `--output json`.
  var summary: JSONLine {
    JSONLine(
      "summary",
      [
        ("done", .strings(tasks(.done))), ("failed", .strings(tasks(.failed))), ("held", .strings(tasks(.held))),
        ("off", .optional(offNote)),
      ])
  }
}
