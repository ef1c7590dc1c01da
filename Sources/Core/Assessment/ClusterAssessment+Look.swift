extension ClusterAssessment {
  /// Answers probes on the connected hosts, each host its own, in one command a host.
  func look(_ probes: [String: [Probe]]) async -> [(host: HostSpec, seen: Result<ObservedHost, RunFailure>)] {
    let hosts = settings.spec.hosts.filter { sessions[$0.name] != nil && probes[$0.name] != nil }
    let (toolkit, clock) = (settings.toolkit, settings.wallClock)
    let answers = await forEachHost(hosts) { [sessions] host -> Result<ObservedHost, RunFailure> in
      guard let session = sessions[host.name] else { return .failure(RunFailure.notConnected(host)) }
      do {
        return .success(
          try await Survey(probes[host.name] ?? []).observe(session, toolkit: toolkit, wallClock: clock))
      } catch { return .failure(RunFailure(error, doing: "look at", host: host)) }
    }
    return zip(hosts, answers).map { ($0, $1) }
  }

  /// Asks members from this machine if their hosts could not ask them.
  func ask(_ members: [String: HostSpec]) async -> [String: MemberObservation] {
    let hosts = settings.spec.hosts.filter { members[$0.name] != nil }
    let access = MemberAccess(makeClient: settings.etcdClients)
    let answers = await forEachHost(hosts) { [sessions] host -> Result<MemberObservation, RunFailure> in
      guard let session = sessions[host.name], let member = members[host.name] else {
        return .failure(RunFailure.notConnected(host))
      }
      do {
        return .success(
          try await access.observe(HostSession(host: member, transport: session.transport, opened: session.opened)))
      } catch { return .failure(RunFailure(error, doing: "ask the member on", host: host)) }
    }
    var asked: [String: MemberObservation] = [:]
    for (host, answer) in zip(hosts, answers) {
      switch answer {
      case .success(let observation): asked[host.name] = observation
      case .failure(let failure): asked[host.name] = MemberObservation(of: host, health: .unreachable(failure.why))
      }
    }
    return asked
  }
}
