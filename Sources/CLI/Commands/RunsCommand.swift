internal import ArgumentParser
internal import QuorateBundle

/// `quorate runs`: the journals of earlier runs.
struct RunsCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "runs",
    abstract: "Lists the runs from this machine that changed something, newest last, and where their journals are.")

  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let console = outputOptions.begin("runs")
    let runs = PastRun.all()
    var rows: [[String]] = []
    for run in runs {
      if console.format == .json {
        console.object(
          "run",
          [
            ("startedAt", .optional(run.startedAt)), ("command", .optional(run.command)),
            ("cluster", .optional(run.cluster)), ("by", .optional(run.by)),
            ("status", run.status.map { .integer($0) } ?? .null), ("journal", .string(run.journal)),
          ])
      } else {
        rows.append([
          run.startedAt ?? "?", run.command ?? "?", run.cluster ?? "?", run.ending, run.journal,
        ])
      }
    }
    // A path is too long for a terminal's last column.
    let isNarrow = console.width.map { $0 < 150 } == true
    Table(rows: rows.map { $0.dropLast() + [(isNarrow ? "\n  " : "") + $0[4]] }).show(console, indent: "")
    if runs.isEmpty { console.progress("There are no runs yet.") }
  }
}
