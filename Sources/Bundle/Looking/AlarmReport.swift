public import QuorateCore

/// The active alarms, and whether they can be disarmed.
public struct AlarmReport: Sendable {
  /// Each alarm, with its member's name.
  public var alarms: [(alarm: EtcdAlarm, member: String)]
  /// Their causes. An error among them means that disarming is refused.
  public var findings: [Finding]
  /// Why hosts could not be looked at.
  public var failures: [RunFailure]
}

extension ManagedCluster {
  /// Lists the active alarms, and changes nothing.
  public func alarms() async throws(ClusterProblem) -> AlarmReport {
    try await withRun { managed in
      let survey = try await managed.survey(for: .disarm)
      let plan = try await managed.run.plan(.disarm, survey: survey)
      return AlarmReport(
        alarms: plan.stages.flatMap(\.hosts).flatMap(\.steps).compactMap { step in
          if case .etcd(.disarm(let alarm, let name)) = step { (alarm, name) } else { nil }
        },
        findings: placed(survey.notFounded(spec).map { [$0] } ?? plan.findings.filter { $0.subject == .alarmCause }),
        failures: survey.failures)
    }
  }
}
