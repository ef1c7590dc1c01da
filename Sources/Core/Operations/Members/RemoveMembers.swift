/// `quorate member remove`: members less, those of the run's other hosts, and any that no host of the specification has.
struct RemoveMembers: Operation {
  /// As they were named: hosts, or what the cluster calls them.
  var names: [String]

  static let goal = Goal.removeMember

  var traits: OperationTraits {
    var traits = MemberChange.traits
    traits.needsCertificates = false
    return traits
  }

  func plan(for cluster: PlanInput) -> Plan {
    var plan = MemberChange(input: cluster).plan(for: Self.goal)
    guard let membership = cluster.membership else { return plan }
    let known = (membership.removing + membership.leaving).flatMap { [$0.member.label, $0.member.id.description] }
    for name in names where !known.contains(name) && !cluster.otherHosts.contains(where: { $0.name == name }) {
      plan.findings.append(
        Finding(
          .warning, code: "members.unknown", what: "\(name) is not a member of the cluster",
          why: "it is not a host in the configuration either", fix: "see `quorate health`"))
    }
    return plan
  }
}
