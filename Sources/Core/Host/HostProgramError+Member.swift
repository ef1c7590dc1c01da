extension HostProgramError {
  /// Whether a member was waited for in vain; a wait also ends when its run has lost the lock.
  var tellsOfMember: Bool {
    isTimeout || operation == "await" && why.hasPrefix(Self.notComingUp)
  }

  /// Whether the time for a wait ran out, although the member may still come up.
  var isTimeout: Bool { operation == "await" && why.hasPrefix("not healthy") }

  /// Whether the service manager says that it is not running the member (``MemberDiagnosis/failure``), because
  /// something ended it.
  var saysNothingRunsIt: Bool {
    operation == "await" && why.hasPrefix("\(Self.notComingUp): nothing runs it")
  }

  /// Whether a wait ended while the member answered, and was not healthy: it runs.
  static func saysMemberAnswers(_ why: String) -> Bool { why.contains("the member says: ") }

  /// As `program.sh` says it.
  private static let notComingUp = "the member does not come up"
}
