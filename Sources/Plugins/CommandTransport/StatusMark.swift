import QuorateContracts

/// Has the host report a command's exit status itself, as the last line of standard error.
///
/// A wrapper's own status cannot be trusted. `ssh` exits with 255 and `kubectl` with 1 if the connection breaks, as a
/// command may, and some wrappers exit with 0. Without the line, the command was not seen to end.
struct StatusMark: Sendable {
  private let mark = Nonce.make() + "="
  private let original: RunRequest

  init(for request: RunRequest) { original = request }

  /// The request with the report added. The wrapper then exits with 0, unless it fails itself.
  var request: RunRequest {
    var request = original
    request.command = FixedCommand(carried: "sh -c \(ShellWord.quoted(original.command.text)); echo \(mark)$?. >&2")
    // A mark that begins within the limit must be whole to be found.
    request.errorLimit = min(original.errorLimit, .max - mark.count) + mark.count
    return request
  }

  /// The command's own reply; nil if the wrapper failed.
  ///
  /// - Parameters:
  ///   - reply: The wrapper's.
  ///   - lastErrors: The end of its standard error.
  func reply(in reply: RunReply, lastErrors: [UInt8]) -> RunReply? {
    // The line may overtake the output, which is complete only if the wrapper succeeded too.
    guard reply.status.isSuccess, let start = lastErrors.firstRange(of: mark.utf8)?.upperBound,
      let end = lastErrors[start...].firstIndex(of: UInt8(ascii: ".")),
      let status = Int32(String(decoding: lastErrors[start..<end], as: UTF8.self))
    else { return nil }
    let count = reply.errorOutput.firstRange(of: mark.utf8)?.lowerBound ?? max(0, original.errorLimit)
    return RunReply(status: .exited(status), output: reply.output, errorOutput: Array(reply.errorOutput.prefix(count)))
  }
}
