internal import QuorateCore

extension ClusterProblem {
  /// Hosts answered until a plan was carried out, and could not be surveyed again.
  ///
  /// Nothing else is wrong: every step was done. So this is one error, and no plan is made from what was seen of the
  /// other hosts.
  ///
  /// - Parameters:
  ///   - all: The failures of the last survey.
  ///   - leftOut: Hosts on which nothing was done: they were in trouble before.
  /// - Returns: Nil if there are no such hosts.
  init?(unverified all: [RunFailure], leftOut: Set<String> = []) {
    let failures = all.filter { failure in
      switch failure.subject {
      case .connection(.lost), .connection(.unreachable): true
      // The code that cancelled it reports why.
      case .connection(.cancelled): false
      default: !leftOut.contains(failure.host ?? "")
      }
    }
    guard let first = failures.first else { return nil }
    let hosts = failures.compactMap(\.host).joined(separator: ", ")
    let isLost = failures.allSatisfy(\.isOfLostHost)
    let failure = RunFailure(
      host: failures.count == 1 ? first.host : nil, code: first.code,
      what: "the plan was carried out, and then "
        + (isLost ? "the connection to \(hosts) was lost" : "\(hosts) could not be looked at"),
      why: first.why, fix: "check the cluster: quorate health")
    self.init(
      [failure], now: "every step was done, but the result could not be checked", state: .unhealthy,
      cause: Cause(of: failures.map(\.subject)))
  }
}
