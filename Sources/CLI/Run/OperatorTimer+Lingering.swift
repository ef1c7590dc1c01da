internal import Glibc
internal import QuorateBundle

/// A user's own systemd ends with their last session, and their timers with it, unless lingering
/// is enabled (loginctl(1)).
extension OperatorTimer {
  /// The finding that the timer does not run while its user is logged out; nil: it does, or this is unknown. It
  /// blocks.
  func restingWithoutLogin() -> Finding? {
    guard isUsers, let entry = getpwuid(geteuid()), let name = entry.pointee.pw_name else { return nil }
    let user = String(cString: name)
    guard let answer = try? Self.run(["loginctl", "show-user", user, "--property=Linger"]) else { return nil }
    return restingWithoutLogin(of: user, as: answer.said)
  }

  /// Likewise.
  ///
  /// - Parameter said: What loginctl says of the user's `Linger`.
  func restingWithoutLogin(of user: String, as said: String) -> Finding? {
    // For a user without a session, loginctl says that, which means that lingering is off.
    guard said.contains("Linger=no") || said.contains("is not logged in or lingering") else { return nil }
    return Finding(
      .warning, code: "timer.linger", what: "\(name).timer does not run while \(user) is logged out",
      why: "lingering is not enabled for \(user): systemd ends a user's timers with the last session",
      fix: "loginctl enable-linger \(user)")
  }
}
