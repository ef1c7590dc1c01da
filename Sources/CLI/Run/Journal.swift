internal import Glibc
internal import QuorateBundle
internal import Synchronization

/// The events of a run that changes something, one object on each line, in a separate file. It contains no secret,
/// because no event does.
///
/// The file is made for the first event. If it cannot be written, the run goes on.
final class Journal: Sendable {
  private let path: String
  private let head: JSONLine
  private let skipsIdleRuns: Bool
  private let firstError = Mutex<String?>(nil)
  private let descriptor = Mutex<Int32?>(nil)

  /// The folder of all journals.
  static var folder: String? { ThisMachine.stateFolder.map { $0 + "/quorate/runs" } }

  /// - Parameter skipsIdleRuns: Whether a run without events leaves no file, as most runs of a timer should.
  init?(cluster: String, command: String, skipsIdleRuns: Bool = false) {
    self.skipsIdleRuns = skipsIdleRuns
    guard let folder = Self.folder else { return nil }
    let startedAt = ThisMachine.moment().text
    path = "\(folder)/\(startedAt.filter { $0 != ":" && $0 != "-" })-\(getpid())-\(cluster).jsonl"
    head = JSONLine(
      "run",
      [
        ("format", .string("1.0")), ("quorate", .string(Product.version)), ("command", .string(command)),
        ("cluster", .string(cluster)), ("startedAt", .string(startedAt)), ("by", .string(ThisMachine.whoAndWhere)),
      ])
  }

  /// Adds a line.
  func record(_ line: JSONLine) {
    descriptor.withLock { descriptor in
      let lines = (descriptor == nil ? [head] : []) + [line]
      if descriptor == nil, let folder = Self.folder {
        SnapshotFile.makeFolders(folder)
        descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_APPEND, 0o600)
      }
      let bytes = Array(lines.map { $0.text + "\n" }.joined().utf8)
      _ = write(descriptor ?? -1, bytes, bytes.count)
    }
  }

  /// Adds the errors among findings.
  func record(errorsIn findings: [Finding]) {
    for error in findings where error.severity == .error {
      firstError.withLock { $0 = $0 ?? error.code }
      record(error.json)
    }
  }

  /// Adds the exit status, unless the command was only mistyped.
  func end(_ status: Int32) {
    guard status != ExitStatus.usage.rawValue && !skipsIdleRuns || descriptor.withLock({ $0 != nil }) else { return }
    record(JSONLine("exit", [("status", .integer(Int(status))), ("code", .optional(firstError.withLock(\.self)))]))
  }
}
