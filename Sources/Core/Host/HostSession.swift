import Glibc

/// An open connection to one host, and the only place where operations become bytes.
struct HostSession: Sendable {
  /// The host.
  let host: HostSpec
  /// The transport that holds the connection.
  let transport: any Transport
  /// What the transport learned when it opened the connection.
  let opened: OpenReply

  /// How often a host is asked whose files change while they are read.
  private static let attempts = 10

  /// Carries out operations in order, in one command. If they only read, and a file was replaced between the check of its size
  /// and the reading of its content, the answer cannot be parsed, and the command is retried.
  ///
  /// - Returns: One reply for each operation, and the raw output they refer to, which the caller must wipe.
  /// - Throws: ``TransportError``, or ``HostProgramError``, which says which operation failed. Those before it were
  ///   done, those after it were not started.
  func perform(_ operations: [HostOperation], timeoutSeconds: Double) async throws -> HostAnswer {
    for _ in 1..<Self.attempts where operations.allSatisfy(\.onlyLooks) {
      do { return try await performOnce(operations, timeoutSeconds: timeoutSeconds) } catch let error
        as HostProgramError
        where error.operation == "files"
      {}
    }
    return try await performOnce(operations, timeoutSeconds: timeoutSeconds)
  }

  private func performOnce(_ operations: [HostOperation], timeoutSeconds: Double) async throws -> HostAnswer {
    let nonce = Self.nonce()
    let input = try operations.input(nonce: nonce, host: host.name)
    var reply = try await transport.run(
      RunRequest(command: HostProgram.command, input: input, timeoutSeconds: timeoutSeconds), on: opened.connection)
    guard var answer = HostAnswer(reply.output, to: operations, nonce: nonce) else {
      throw HostProgramError(
        host: host.name, operation: "start", index: 0,
        why: "the program did not run on the host: \(Self.describe(reply))")
    }
    // From here on, only the answer has the bytes. Otherwise, wiping it would wipe a copy.
    reply.output = []
    guard answer.isComplete else {
      // What was read before the failure may hold keys.
      defer { answer.wipe() }
      let index = answer.replies.count
      var error = HostProgramError(
        host: host.name, operation: index < operations.count ? operations[index].wire.name : "end", index: index,
        why: answer.failure.map { Self.explained($0, by: reply) }
          ?? "the host's program ended early: \(Self.describe(reply))")
      error.waitFailure = answer.waitFailure
      throw error
    }
    return answer
  }

  /// A failure with the system's reason, if one of the host's tools gave it last: `Read-only file system`.
  private static func explained(_ failure: String, by reply: RunReply) -> String {
    let lines = HostWords.lines(String(decoding: reply.errorOutput, as: UTF8.self)).split(separator: "\n")
    guard failure.hasPrefix("cannot "), let line = lines.last,
      ["chmod: ", "chown: ", "ln: ", "mkdir: ", "mv: ", "rm: "].contains(where: line.hasPrefix),
      let start = line.lastIndex(of: ":")
    else { return failure }
    return "\(failure):\(line[start...].dropFirst())"
  }

  /// 16 random hexadecimal digits.
  static func nonce() -> String { Nonce.make() }

  private static func describe(_ reply: RunReply) -> String {
    let words = HostWords.lines(String(decoding: reply.errorOutput.prefix(400), as: UTF8.self))
    let said = words.split(separator: "\n").joined(separator: "; ")
    let how: String =
      switch reply.status {
      case .exited(let status): "it ended with status \(status)"
      case .signalled(let name): "signal \(name) ended it"
      }
    return said.isEmpty ? how : "\(how) and said: \(said)"
  }
}
