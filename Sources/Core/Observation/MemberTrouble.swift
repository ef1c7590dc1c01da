/// What was found out about a member that does not serve, on its own host.
public struct MemberTrouble: Sendable, Codable, Hashable {
  /// Why it does not come up and will not by waiting, as its service manager says; nil: it may be starting.
  public var failure: String?
  /// The line of its logs that says why; nil: none does.
  public var reason: String?
  /// The cause, if the host itself shows it: a pause, a missing mount, a closed port, a stalled disk, lag.
  var cause: Finding?
  /// True if the host could not be reached: the member may well serve.
  package var isUnasked: Bool?
  /// True if the member's data is gone.
  var isDataLost: Bool?
  /// True if the service manager says that the member is stopped, as opposed to failing.
  var isStopped: Bool?
  /// Why the service manager could not say how to look for the cause.
  var lookFailure: String?

  /// Makes a value.
  public init(failure: String? = nil, reason: String? = nil) {
    self.failure = failure
    self.reason = reason
  }

  /// Both in a sentence; nil if nothing is known.
  public var text: String? {
    guard let failure else { return reason }
    guard let reason, !failure.contains(reason) else { return failure }
    return "\(failure): \(reason)"
  }

  /// The kind of fault that its logs report.
  var logged: LoggedCause? { reason.flatMap(LoggedCause.init) }

  /// Whether etcd says that it cannot read its data. It then ends before it answers anybody, and only other data helps.
  public var isDataDamaged: Bool { logged == .damagedData }

  /// Whether etcd refuses to start on its data: that is damaged, or differs from another member's.
  var isDataRefused: Bool { isDataDamaged || logged == .differentData }

  /// Whether etcd refused the flags that it was given.
  public var isFlagRefused: Bool { logged == .flag }
}
