/// Why the program on a host did not do everything it was asked.
public struct HostProgramError: Error, Sendable, Hashable {
  /// The host's name.
  public var host: String
  /// The operation that failed, by its name.
  public var operation: String
  /// Its index in the request, from 0. Everything before it was done.
  public var index: Int
  /// What happened.
  public var why: String
  /// Why a wait for a member failed; nil if the operation was another one, or the run lost its lock.
  var waitFailure: WaitFailure?

  /// Makes an error.
  public init(host: String, operation: String, index: Int, why: String) {
    self.host = host
    self.operation = operation
    self.index = index
    self.why = why
  }

  /// Whether a wait timed out, although the member may still come up.
  var isTimeout: Bool { waitFailure == .timeout || waitFailure == .unhealthy }

  /// Whether the service manager is not running the member, because something stopped it. Service managers report that
  /// with the prefix that ``MemberDiagnosis/failure`` specifies.
  var isStopped: Bool { waitFailure == .down && why.drop { $0 != ":" }.hasPrefix(": nothing runs it") }
}

/// How a wait for a member failed, as `program.sh` reports it.
enum WaitFailure: String, Sendable {
  /// Its service manager says that it will not come up.
  case down
  /// The wait timed out.
  case timeout
  /// The wait timed out while the member answered that it is not healthy.
  case unhealthy
}
