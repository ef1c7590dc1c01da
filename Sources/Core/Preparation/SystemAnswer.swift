/// The facts about a host's system that decide which programs it gets.
struct SystemAnswer: Sendable, Hashable {
  var machine = ""
  var distribution = ""
  var release = ""
  var relatives: [String] = []

  /// The second file counts only if the first one does not exist (os-release(5)).
  static let question = HostCommand(
    ["sh", "-c", "uname -m; cat /etc/os-release 2>/dev/null || cat /usr/lib/os-release"],
    summary: "ask for the system's name")

  /// Reads the answer to ``question``.
  init(_ output: [UInt8]) {
    let lines = String(decoding: output, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
    machine = lines.first.map { String($0).trimmed } ?? ""
    for line in lines.dropFirst() {
      let parts = line.split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2 else { continue }
      let value = parts[1].trimmed.filter { $0 != "\"" && $0 != "'" }
      switch parts[0] {
      case "ID": distribution = value
      case "VERSION_ID": release = value
      case "ID_LIKE": relatives = value.split(separator: " ").map(String.init)
      default: break
      }
    }
  }

  /// Asks a host.
  static func ask(_ session: HostSession) async throws(RunFailure) -> SystemAnswer {
    do {
      var answer = try await session.perform([.command(question)], timeoutSeconds: 60)
      defer { answer.wipe() }
      guard case .command(_, let output)? = answer.replies.first else { return SystemAnswer([]) }
      return SystemAnswer(output)
    } catch { throw RunFailure(error, doing: "ask for the system of", host: session.host) }
  }
}
