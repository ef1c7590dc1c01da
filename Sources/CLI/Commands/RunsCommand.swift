internal import ArgumentParser
internal import FoundationEssentials
internal import Glibc
internal import QuorateBundle

/// `quorate runs`: the journals of earlier runs.
struct RunsCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "runs",
    abstract: "Lists the runs from this machine that changed something, newest last, and where their journals are.")

  @OptionGroup var outputOptions: OutputOptions

  private struct Head: Decodable {
    var type: String
    var startedAt: String?
    var command: String?
    var cluster: String?
    var by: String?
    var status: Int?
  }

  /// When a file was changed, in nanoseconds since 1970.
  private static func changed(_ path: String) -> Int {
    var status = stat()
    guard stat(path, &status) == 0 else { return 0 }
    return status.st_mtim.tv_sec * 1_000_000_000 + status.st_mtim.tv_nsec
  }

  func run() async throws {
    let console = outputOptions.begin("runs")
    guard let folder = Journal.folder, let files = OperatorFiles().names(in: folder) else {
      console.progress("There are no runs yet.")
      return
    }
    // Their names have whole seconds; within one, the process's number says nothing of which was first.
    let names = files.filter { $0.hasSuffix(".jsonl") }.map { name in
      (name: name, start: name.prefix { $0 != "-" }, changed: Self.changed(folder + "/" + name))
    }.sorted { ($0.start, $0.changed) < ($1.start, $1.changed) }
    var rows: [[String]] = []
    for name in names.map(\.name) {
      guard let bytes = FileManager.default.contents(atPath: folder + "/" + name) else { continue }
      let lines = bytes.split(separator: 10)
      guard let first = lines.first, let head = try? JSONDecoder().decode(Head.self, from: Data(first)) else {
        continue
      }
      let last = lines.last.flatMap { try? JSONDecoder().decode(Head.self, from: Data($0)) }
      let status = last?.type == "exit" ? last?.status : nil
      if console.format == .json {
        console.object(
          "run",
          [
            ("startedAt", .optional(head.startedAt)), ("command", .optional(head.command)),
            ("cluster", .optional(head.cluster)), ("by", .optional(head.by)),
            ("status", status.map { .integer($0) } ?? .null), ("journal", .string(folder + "/" + name)),
          ])
      } else {
        let how = status.map { $0 == 0 ? "done" : "status \($0)" } ?? "did not end"
        rows.append([
          head.startedAt ?? "?", head.command ?? "?", head.cluster ?? "?", how, folder + "/" + name,
        ])
      }
    }
    // A path is too long for a terminal's last column.
    let isNarrow = console.width.map { $0 < 150 } == true
    Table(rows: rows.map { $0.dropLast() + [(isNarrow ? "\n  " : "") + $0[4]] }).show(console, indent: "")
    if names.isEmpty { console.progress("There are no runs yet.") }
  }
}
