/// Members that do not come up while a host's steps wait for them.
extension PlanExecution {
  /// Runs a program. If it waits for a member that nothing runs any longer, for example because its supervisor was
  /// killed meanwhile, the member is started, and the program continues from there.
  ///
  /// - Parameter bytes: How much is sent in large files: they have time for 64 KiB a second.
  /// - Returns: A reply for each of its operations.
  /// - Throws: ``HostProgramError`` with the index of the program's operation that failed; what ``HostSession`` throws.
  func perform(
    _ program: StepCompiler, _ steps: [Step], on session: HostSession, sending bytes: Int = 0
  ) async throws -> [HostReply] {
    do {
      var answer = try await session.perform(
        program.operations, timeoutSeconds: steps.programSeconds + Double(bytes / 65_536))
      defer { answer.wipe() }
      return answer.replies
    } catch let error as HostProgramError where error.waitFailure != nil {
      let start = await missingStart(session)
      // If these steps have already started it, it is started again only if it was killed since.
      let isStarted = start.contains { steps.contains(.execute($0)) }
      guard !start.isEmpty, !isStarted || error.isStopped, !stop.isRequested else {
        throw error
      }
      let before =
        [HostOperation.holding(file: session.host.layout.lockFile, holder: settings.holder)]
        + start.map(HostOperation.execute)
      do {
        var answer = try await session.perform(
          before + program.operations[error.index...], timeoutSeconds: steps.programSeconds)
        defer { answer.wipe() }
        return Array(repeating: .done, count: error.index) + answer.replies.dropFirst(before.count)
      } catch var again as HostProgramError {
        again.index = max(error.index, again.index - before.count + error.index)
        throw again
      }
    }
  }

  /// How long founding members may take to find each other before their ports are checked, in seconds.
  private static let foundingTimeout = 15

  /// Runs a program that starts a founding member. Before members listen, a firewall that rejects connections looks
  /// like an open port, so the ports are checked again early in the wait.
  ///
  /// - Throws: ``RunFailure`` if a port is closed; the same as ``perform(_:_:on:sending:)``.
  func found(_ program: StepCompiler, _ steps: [Step], on session: HostSession) async throws -> [HostReply] {
    guard let (first, rest) = program.splittingWait(after: Self.foundingTimeout) else {
      return try await perform(program, steps, on: session)
    }
    do { return try await perform(first, steps, on: session) } catch let error as HostProgramError where error.isTimeout
    {
      if let closed = await closedPort(of: session.host) { throw RunFailure(closed) }
      return try await perform(rest, steps, on: session)
    }
  }

  /// A closed peer port between a host's member and the others, in either direction.
  private func closedPort(of host: HostSpec) async -> Finding? {
    let closed = await PeerPorts(assessment: assessment).closed(around: [host.name])
    return closed.first { $0.host == host.name } ?? closed.first
  }

  /// How to start a member that is not running according to its service manager; empty if it runs, or must not be
  /// started: it is paused, or without its data it would vote against its earlier votes.
  func missingStart(_ session: HostSession) async -> [HostCommand] {
    let host = session.host
    let manager = settings.plugins.serviceManager
    let context = settings.context(of: host, token: plan.token, phase: .existing)
    guard let probes = try? await manager.probes(for: context),
      let observed = try? await Survey(CoreProbes.probes(for: host) + probes).observe(
        session, toolkit: settings.toolkit, wallClock: settings.wallClock),
      Preflight.lostData(host, observed) == nil, DataMount(host: host, seen: observed).missing == nil,
      let service = try? await manager.service(for: context, answers: observed.answers),
      service.needsStart, observed.pausedSince(host, service) == nil,
      !service.findings.contains(where: { $0.severity == .error })
    else { return [] }
    return service.start
  }

  /// Whether a member that the stage starts has the data that it had before, which the other members can replace.
  private func startsMembersOnTheirData(_ stage: Stage.ID) -> Bool {
    !holds(.startsEmptyMembers, in: stage) && !holds(.exchangesData, in: stage)
  }

  private func causeInRunningMember(on host: HostSpec, _ trouble: MemberTrouble) async -> Finding? {
    if let closed = await closedPort(of: host) { return closed }
    return await assessment.causesInProcesses(on: [host], await observe(), [host.name: trouble])[host.name]
  }

  /// Says in a failure why the member did not come up, as its own host knows it, and what helps.
  func explain(_ failure: inout RunFailure, after error: HostProgramError, _ session: HostSession, in stage: Stage.ID)
    async
  {
    guard let diagnosis = plan.diagnoses?[session.host.name] else {
      failure.fix = "look at etcd's log on the host; once it is fixed, run the same command again to continue"
      return
    }
    let trouble = await assessment.cause(on: session, diagnosis, withReasons: true)
    if trouble.failure == nil, let cause = await causeInRunningMember(on: session.host, trouble) {
      failure.why += "; \(cause.what): \(cause.why)"
      failure.fix = cause.fix
      return
    }
    if let own = trouble.failure, !failure.why.contains(own) { failure.why += "; \(own)" }
    if let reason = trouble.reason {
      failure.why += "; its log says: \(reason)"
    } else if error.waitFailure != .unhealthy {
      failure.fix =
        "no log gives a reason: check the host itself (journalctl -e, dmesg), then run the same command again to continue"
    }
    if let fix = trouble.logged?.fix(then: "run the same command again"), !fix.isEmpty { failure.fix = fix }
    guard trouble.isDataRefused, startsMembersOnTheirData(stage) else { return }
    let health = ClusterHealth(await assessment.aligningHashes(of: await observe(), isFresh: true))
    failure.fix = health.rebuilding(session.host.name)
    if !health.hasQuorum { failure.fix += "; if too many members cannot read their data: quorate restore --help" }
  }
}
