internal import Glibc
internal import QuorateCore

/// What a verb makes of the configuration's file once the cluster is so: thought out before anything is done, written when
/// the run has come that far.
struct ConfigurationChange {
  /// The file.
  let path: String
  /// The bytes that it has now.
  let before: [UInt8]
  /// The file's bytes afterwards.
  let after: [UInt8]
  /// What the file says then: `The configuration's hosts are infra0, infra1 now.`
  let sentence: String
  /// How to do it by hand: `make its hosts infra0, infra1`.
  let byHand: String
  /// What it says then, for programs.
  let fields: [(String, JSONLine.Value)]

  /// Whether the file says so already.
  var isWritten: Bool { before == after }

  /// Says that the file was changed.
  func tell(_ console: Console) {
    if console.format == .json {
      console.result(JSONLine("configuration-changed", fields).text)
    } else {
      console.progress(sentence)
    }
  }

  /// The file itself, if the path is a link: the link stays.
  private var target: String {
    guard let resolved = realpath(path, nil) else { return path }
    defer { free(resolved) }
    return String(cString: resolved)
  }

  /// Changes the file, unless someone else changed it meanwhile.
  ///
  /// - Throws: ``RunFailure``.
  func write() throws(RunFailure) {
    guard !isWritten else { return }
    let files = OperatorFiles()
    let now = try files.read(path, limit: 1 << 20)
    guard now == before else {
      throw RunFailure(
        code: "config.changed", what: "\(path) was not updated: somebody else changed it in the meantime",
        why: "the members are as they should be, but the file does not say so yet",
        fix: "\(byHand); quorate plan shows whether it is right")
    }
    try files.replace(SecretBytes(after), at: target, mode: files.mode(of: path) ?? 0o644)
  }
}
