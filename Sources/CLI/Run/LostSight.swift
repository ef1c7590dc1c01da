internal import QuorateCore

/// Hosts that answered until a plan was carried out, and could not be looked at once more.
///
/// Nothing else is wrong: every step was done. So this is one error, and no plan is made from what was seen of the
/// other hosts.
struct LostSight {
  /// The state that things are in.
  static let now = "every step was done, but the result could not be checked"

  let failure: RunFailure
  private let failures: [RunFailure]

  /// - Parameters:
  ///   - failures: Those of the last survey.
  ///   - leftOut: Hosts on which nothing was done: they were in trouble before.
  /// - Returns: nil if there are no such hosts.
  init?(_ failures: [RunFailure], leftOut: Set<String> = []) {
    self.failures = failures.filter { failure in
      switch failure.subject {
      case .connection(.lost), .connection(.unreachable): true
      // The code that cancelled it reports why.
      case .connection(.cancelled): false
      default: !leftOut.contains(failure.host ?? "")
      }
    }
    guard let first = self.failures.first else { return nil }
    let hosts = self.failures.compactMap(\.host).joined(separator: ", ")
    let isLost = self.failures.allSatisfy(\.isOfLostHost)
    failure = RunFailure(
      host: self.failures.count == 1 ? first.host : nil, code: first.code,
      what: "the plan was carried out, and then "
        + (isLost ? "the connection to \(hosts) was lost" : "\(hosts) could not be looked at"),
      why: first.why, fix: "check the cluster: quorate health")
  }

  /// The status to end with.
  var status: ExitStatus { ExitStatus(of: failures.map(\.code)) }
}
