public import QuorateCore

/// Why a ``ManagedCluster`` could not do what it was asked, and the state that things are in.
public struct ClusterProblem: Error, Sendable, CustomStringConvertible {
  /// The state that things are in.
  public enum State: Sendable, Hashable {
    /// The configuration cannot be used. No host was reached.
    case configurationUnusable
    /// Nothing was changed on any host.
    case unchanged
    /// Some steps were carried out. The same call goes on from there.
    case unfinished
    /// Everything was carried out, and the cluster is not healthy, or could not be checked.
    case unhealthy
  }

  /// The kind of problem. The command's exit status follows from it.
  public enum Cause: Sendable, Hashable {
    /// Another run holds the lock, or a certificate is not issued yet. Retry later.
    case waiting
    /// The configuration is wrong, or a plugin cannot be used.
    case configuration
    /// An argument is wrong.
    case usage
    /// A host cannot be reached.
    case unreachable
    /// ``ManagedCluster/approve`` refused.
    case notApproved
    /// The call was cancelled.
    case interrupted
    /// Anything else.
    case failed

    /// The one that says most about several failures.
    package init(of subjects: [Finding.Subject]) {
      let causes = subjects.map { subject -> Cause in
        switch subject {
        case .lock, .pendingCertificate: .waiting
        case .configuration, .plugin: .configuration
        case .usage: .usage
        case .connection(.unreachable): .unreachable
        default: .failed
        }
      }
      self = [.waiting, .configuration, .usage, .unreachable].first(where: causes.contains) ?? .failed
    }
  }

  /// The state that things are in.
  public var state: State
  /// What is wrong. Warnings can be among it.
  public var findings: [Finding]
  /// The kind of problem.
  public var cause: Cause
  /// What was done, if the plan was carried out as far as it could be; nil: it was not.
  public var change: ClusterChange?
  /// What was not reported as an event before.
  package var diagnostics: [Diagnostics]
  /// How the stages of its plan ended; nil: none was begun.
  var report: RunReport?
  /// Whether all is done but the edit of the configuration's file.
  package var isOfFileOnly = false

  /// The state that things are in, in words; may be empty.
  public var now: String { diagnostics.last { !$0.now.isEmpty }?.now ?? "" }

  /// Makes a problem.
  public init(_ state: State, _ findings: [Finding]) {
    self.init(state, Diagnostics(findings: findings), cause: state == .configurationUnusable ? .configuration : nil)
  }

  /// - Parameter cause: Nil: the errors say it.
  package init(_ state: State = .unchanged, _ diagnostics: Diagnostics..., cause: Cause? = nil) {
    (self.state, self.diagnostics) = (state, diagnostics)
    findings = diagnostics.flatMap(\.all)
    self.cause = cause ?? Cause(of: findings.filter { $0.severity == .error }.map(\.subject))
  }

  /// Each finding in the form in which the command `quorate` prints it: what is wrong, why, and how to fix it.
  public var description: String { findings.text + (now.isEmpty ? "" : "\n  now: \(now)") }
}

extension ClusterProblem {
  /// The usual state after a refusal.
  package static let nothingChanged = "nothing was changed on any host"

  /// A problem from failures.
  package init(_ failures: [RunFailure], now: String = nothingChanged, state: State = .unchanged, cause: Cause? = nil) {
    self.init(state, Diagnostics(failures: failures, now: now), cause: cause)
  }

  /// A call that was stopped.
  ///
  /// - Parameter fix: How to go on.
  static func interrupted(_ state: State, now: String, fix: String = "run the same command again") -> ClusterProblem {
    let failure = RunFailure(code: "run.interrupted", what: "the run was interrupted", why: "you stopped it", fix: fix)
    return ClusterProblem([failure], now: now, state: state, cause: .interrupted)
  }
}
