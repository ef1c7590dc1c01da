/// `quorate member replace`: one of the specification's hosts in the place of one that leaves.
struct ReplaceMember: Operation {
  /// The host that leaves.
  var old: String
  /// The one that comes.
  var new: String

  static let goal = Goal.replaceMember

  var traits: OperationTraits {
    var traits = MemberChange.traits
    traits.newHosts = [new]
    traits.installsPrograms = true
    return traits
  }

  func plan(for cluster: PlanInput) -> Plan { MemberChange(input: cluster).plan(for: Self.goal) }
}
