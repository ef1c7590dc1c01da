/// `quorate member add`: members that the specification has and the cluster has not. Other differences are fixed as well.
struct AddMembers: Operation {
  /// Their hosts, by name.
  var hosts: [String]

  static let goal = Goal.addMember

  var traits: OperationTraits {
    var traits = MemberChange.traits
    traits.newHosts = hosts
    traits.installsPrograms = true
    return traits
  }

  func plan(for cluster: PlanInput) -> Plan { MemberChange(input: cluster).plan(for: Self.goal) }
}
