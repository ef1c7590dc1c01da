/// What a look at a cluster amounts to. The command's exit status follows from it.
public enum ClusterVerdict: Sendable, Hashable {
  /// All is well.
  case good
  /// Nothing is broken, and something is due: a backup, a renewal, or a change that the configuration asks for.
  case due
  /// The look was incomplete, for this reason. What was not seen may be broken.
  case incomplete(ClusterProblem.Cause)
  /// Something is known to be broken.
  case broken

  /// Its place among the verdicts, the worst first. A known fault comes before what is unknown, so that one bad file
  /// cannot hide a cluster that is down. Only an interruption comes before it, since then the whole result is partial.
  var rank: Int {
    switch self {
    case .incomplete(.interrupted): 0
    case .broken: 1
    case .incomplete(.failed), .incomplete(.notApproved): 2
    case .incomplete(.unreachable): 3
    case .incomplete(.configuration): 4
    case .incomplete(.usage): 5
    case .incomplete(.waiting): 6
    case .due: 7
    case .good: 8
    }
  }

  /// The verdict on a look with failures; nil: there are none.
  init?(_ failures: [RunFailure]) {
    guard !failures.isEmpty else { return nil }
    // A host that refuses the login says as little about its member as one that does not answer.
    let subjects = failures.map { $0.isOfLostHost ? .connection(.unreachable) : $0.subject }
    self = .incomplete(ClusterProblem.Cause(of: subjects))
  }
}
