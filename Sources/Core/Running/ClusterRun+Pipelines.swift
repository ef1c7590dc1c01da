extension ClusterRun {
  /// A plan as a selection has it, with the commands that its pipeline owes from earlier runs.
  ///
  /// - Parameter selection: Nil: the whole plan. What pipelines owe is among its warnings then.
  package func select(_ selection: StageSelection?, of whole: Plan, _ survey: SurveyResult) -> Plan {
    let owed = OwedCommands(on: settings.spec.hosts, survey.observed)
    var plan = selection.map { whole.selecting($0, owed: owed) } ?? whole
    plan.findings += owed.findings(on: settings.spec.hosts, besides: selection?.pipeline)
    return plan
  }
}
