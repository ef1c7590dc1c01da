// Errors that every transport can have.
extension TransportError {
  package static func cancelled(host: String) -> TransportError {
    TransportError(.cancelled, host: host, why: "the call to \(host) was cancelled")
  }

  package static func closed(host: String) -> TransportError {
    TransportError(.connectionLost, host: host, why: "the connection to \(host) was closed")
  }

  /// The connection's handle is not known.
  package static let unknownHandle = TransportError(.connectionLost, host: "", why: "the connection is closed")

  package static func timedOut(_ request: RunRequest, host: String) -> TransportError {
    let seconds = Int(request.timeoutSeconds ?? 0)
    return TransportError(.timedOut, host: host, why: "the command on \(host) did not end within \(seconds) seconds")
  }

  package static func connectTimedOut(host: String, address: String, seconds: Double) -> TransportError {
    let text = seconds == seconds.rounded() ? "\(Int(seconds))" : "\(seconds)"
    return TransportError(
      .unreachable, host: host, why: "\(address) did not answer within \(text) seconds",
      fix: "check that the host is up, and that no firewall drops the connection; `connectTimeout` sets the time")
  }

  /// - Parameter reason: May be empty.
  package static func streamUnreachable(host: String, address: String, reason: String = "") -> TransportError {
    TransportError(
      .streamTargetUnreachable, host: host,
      why: "\(host) cannot connect to \(address)" + (reason.isEmpty ? "" : ": \(reason)"),
      fix: "check on the host whether something listens there: ss -ltn")
  }

  package static func outputTooLarge(host: String) -> TransportError {
    TransportError(.outputTooLarge, host: host, why: "the command's output exceeds the limit")
  }

  package static func noDescriptors(host: String) -> TransportError {
    TransportError(
      .internal, host: host, why: "no descriptors are left", fix: "raise the limit of open files (ulimit -n)")
  }

  package static func noThreads(host: String) -> TransportError {
    TransportError(.internal, host: host, why: "the system allows no more threads")
  }

  /// The error of a transport over SSH that had no room for a command alongside those that are running.
  ///
  /// - Parameter count: How many sessions the host allows at once on a connection.
  package static func sessionsTaken(host: String, count: Int) -> TransportError {
    TransportError(
      .commandNotStarted, host: host,
      why: "sshd on \(host) allows \(count == 1 ? "one session" : "\(count) sessions") at once on a connection "
        + "(`MaxSessions`), and other commands of this run are using \(count == 1 ? "it" : "them")",
      fix: "set `MaxSessions 10`, which is the default, in the host's sshd_config, and reload sshd")
  }
}
