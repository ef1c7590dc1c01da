extension PlanExecution {
  /// Carries the plan out as ``run(after:)`` does. Stages that reach their hosts by a transport of their own get its connections
  /// before anything is changed; these are closed at the end.
  func runConnectingStages(after earlier: RunReport?) async -> RunReport {
    var overrides = overrides
    var failures: [RunFailure] = []
    for stage in plan.stages where stage.followsHealth == (earlier != nil) {
      guard let transport = overrides[stage.id]?.transport else { continue }
      let opened = await ClusterSession.open(
        transport, to: plan.hosts.filter { host in stage.hosts.contains { $0.host == host.name } },
        timeoutSeconds: settings.connectSeconds)
      for case .success(let session) in opened { overrides[stage.id]?.sessions[session.host.name] = session }
      failures += opened.failures()
    }
    let report =
      failures.isEmpty
      ? await PlanExecution(
        plan: plan, settings: settings, connections: connections, stop: stop, overrides: overrides,
        selectedObjects: selectedObjects
      ).run(
        after: earlier)
      : RunReport(outcome: .failed, failures: failures, untouchedHosts: plan.hosts.map(\.name))
    for own in overrides.values {
      for session in own.sessions.values { await session.transport.close(session.opened.connection) }
      await own.transport?.shutdown()
    }
    return report
  }
}
