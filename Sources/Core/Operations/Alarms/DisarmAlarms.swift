/// `quorate alarms disarm`: clears the active alarms whose causes are gone.
struct DisarmAlarms: Operation {
  static let goal = Goal.disarm

  var traits: OperationTraits {
    OperationTraits(comparesHashes: true, allowsUnreachableHosts: true, goesOnWithoutSilentHosts: true)
  }

  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    AlarmClearing(input: cluster).relevance(of: finding)
  }

  func plan(for cluster: PlanInput) -> Plan { DisarmPlanner(input: cluster).plan() }
}
