internal import ArgumentParser
internal import QuorateBundle

/// The exit statuses a script can rely on (64 and above as in sysexits.h).
enum ExitStatus: Int32, CaseIterable {
  case failed = 1
  case changesDue = 2
  case usage = 64
  case unreachable = 69
  case waiting = 75
  case configuration = 78
  case interrupted = 130

  /// What a command throws to end with this status after it has printed why.
  var code: ExitCode { ExitCode(rawValue) }

  /// The word for a status other than success.
  static func outcome(of status: ExitCode) -> String {
    switch status {
    case Self.interrupted.code: "interrupted"
    case Self.waiting.code: "waiting"
    default: "failed"
    }
  }

  init(_ cause: ClusterProblem.Cause) {
    self =
      switch cause {
      case .waiting: .waiting
      case .configuration: .configuration
      case .usage: .usage
      case .unreachable: .unreachable
      case .interrupted: .interrupted
      case .notApproved, .failed: .failed
      }
  }

  /// Nil: success.
  init?(_ verdict: ClusterVerdict) {
    switch verdict {
    case .good: return nil
    case .due: self = .changesDue
    case .incomplete(let cause): self.init(cause)
    case .broken: self = .failed
    }
  }

  /// The status that says most about several failures.
  init(of failures: [RunFailure]) { self.init(ClusterProblem.Cause(of: failures.map(\.subject))) }

  /// Likewise, about the errors among findings.
  init(ofErrorsIn findings: [Finding]) { self.init(ClusterProblem(.unchanged, findings).cause) }

  /// - Throws: The status for failures, if there are any. They were printed already.
  static func check(_ failures: [RunFailure]) throws {
    if !failures.isEmpty { throw ExitStatus(of: failures).code }
  }

  /// - Throws: The status for a report, unless all is well. It was printed already.
  static func check(_ report: some JudgedReport) throws {
    if let status = ExitStatus(report.verdict) { throw status.code }
  }
}
