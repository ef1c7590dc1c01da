/// Members that go down while their certificates are replaced. Nothing of the plan stops them, and the run would wait for them
/// in vain.
extension PlanExecution {
  /// Restarts members that ran when the plan was made, that no longer answer, and that are not running according to
  /// their service manager; but none whose data is gone (``missingStart(_:)``).
  ///
  /// - Parameter revived: The hosts where this was tried before; one that goes down again is not kept up by force.
  func revive(
    _ observation: ClusterObservation, in stage: Stage.ID, _ revived: inout Set<String>
  ) async {
    guard holds(.keepsMembersRunning, in: stage), let hosts = plan.stages.first(where: { $0.id == stage })?.hosts else {
      return
    }
    // One that was down already is not waited for in these stages.
    let awaited = hosts.filter { $0.steps.contains(where: \.awaitsHealth) }.map(\.host)
    for member in observation.members {
      guard awaited.contains(member.host), case .unreachable = member.health, member.status == nil,
        member.memberList == nil,
        let host = plan.spec.hosts.first(where: { $0.name == member.host }), let session = sessions[host.name],
        revived.insert(host.name).inserted
      else { continue }
      let start = settings.wallClock()
      let commands = await missingStart(session)
      guard !commands.isEmpty else { continue }
      do {
        _ = try await session.perform(
          [.holding(file: host.layout.lockFile, holder: settings.holder)] + commands.map(HostOperation.execute),
          timeoutSeconds: commands.reduce(60) { $0 + Double($1.timeoutSeconds) })
        settings.report(
          .etcdChanged(
            stage, host: host.name, what: "was not running, and was started again",
            seconds: settings.wallClock() - start))
      } catch {
        // The gate, or the wait for the member, says how it is.
        let failure = RunFailure(error, doing: "start the member on", host: host, stage: stage)
        settings.report(.gate(host: host.name, isOpen: false, reasons: ["\(failure.what): \(failure.why)"]))
      }
    }
  }
}
