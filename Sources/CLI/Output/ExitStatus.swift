internal import ArgumentParser
internal import QuorateCore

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

  /// The status that says most of several failures.
  init(of codes: [String]) {
    let statuses = codes.map { ExitStatus(about: Finding.Subject(code: $0)) }
    self = [.waiting, .configuration, .usage, .unreachable].first(where: statuses.contains) ?? .failed
  }

  private init(about subject: Finding.Subject) {
    self =
      switch subject {
      case .lock, .pendingCertificate: .waiting
      case .configuration, .plugin: .configuration
      case .usage: .usage
      case .connection(.unreachable): .unreachable
      default: .failed
      }
  }
}
