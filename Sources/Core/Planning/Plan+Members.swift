/// What a plan does to the cluster's list of members.
extension Plan {
  /// Whether a host's member is taken out by it, although the host may get one again.
  func removes(memberOf host: String) -> Bool { steps(for: host).contains { $0.steps.contains(where: \.removesVoter) } }
}

extension HostSteps {
  /// The text that a cluster of two voters may stop for these steps, and what that means.
  var acceptingDowntime: String {
    let command = "run the same command again with --accept-downtime: "
    return command
      + (steps.contains(where: \.removesVoter)
        ? "one voter is left then. If it fails, the cluster is down" : "the cluster stops for some seconds then")
  }
}

extension Step {
  /// Whether a member is taken out by it.
  fileprivate var removesVoter: Bool { if case .etcd(.remove) = self { true } else { false } }
}

extension Plan {
  /// The hosts on which it starts a member that the others have never talked to.
  var newMembers: Set<String> {
    let starting = stages.filter { $0.rules.contains(.startsEmptyMembers) || $0.id == .restoring }
    return Set(starting.flatMap(\.hosts).map(\.host)).intersection(spec.hosts.map(\.name))
  }
}
