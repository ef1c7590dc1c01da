/// `quorate member rebuild`.
extension RebuildRequest: Operation {
  static let goal = Goal.replaceMember

  var traits: OperationTraits {
    var traits = MemberChange.traits
    traits.comparesHashes = true
    traits.rebuilding = self
    traits.member = host
    return traits
  }

  /// Repeating the request would start it over.
  var afterwards: PlanRequest? { .bootstrap }

  func plan(for cluster: PlanInput) -> Plan {
    guard cluster.isFounded else { return MemberChange(input: cluster).plan(for: Self.goal) }
    return MemberChange(input: cluster).plan(
      for: Self.goal,
      unknown: Finding(
        .error, code: "members.unknown", host: host,
        what: "\(host) cannot be rebuilt now: no member returned the member list",
        why: "a member is rebuilt from the others' data, and the others have no quorum",
        fix: Membership.lostQuorumFix
      ))
  }
}
