/// The plan for other members than there are: that for the configuration, which has them.
struct MemberChange {
  let input: PlanInput

  /// - Parameter unknown: The finding if no member says which members there are; nil: the one for every change.
  func plan(for goal: Goal, unknown: Finding? = nil) -> Plan {
    var plan = ApplyPlanner(input: input).plan()
    plan.goal = goal
    guard input.membership == nil, !plan.isRefused else { return plan }
    plan.stages = []
    let unseen = Finding(
      .error, code: "members.unknown", what: "no member returned the member list",
      why: "Quorate does not change a cluster that it cannot see", fix: "see `quorate health`")
    plan.findings.append(input.isFounded ? unknown ?? unseen : input.notFounded)
    return plan
  }

  /// What runs must know of every such verb.
  static var traits: OperationTraits {
    var traits = OperationTraits()
    traits.pointsControlPlane = true
    traits.changesMembers = true
    traits.needsCertificates = true
    traits.sparesPausedMembers = true
    // A host that is to stay must be there anyway: its manifest gets the new list of members.
    traits.allowsUnreachableHosts = true
    return traits
  }
}
