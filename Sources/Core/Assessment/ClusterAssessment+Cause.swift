extension ClusterAssessment {
  /// How far back to look, in seconds, if it is unknown when the member was started.
  private static let memory = 300

  /// Asks a host why its member does not come up. If it does not answer, nothing is known.
  ///
  /// - Parameters:
  ///   - withReasons: Whether the logs are read, too.
  ///   - seconds: How long ago the member was started; nil: that is not known.
  func cause(
    on session: HostSession, _ diagnosis: MemberDiagnosis, withReasons: Bool, since seconds: Int? = nil
  ) async -> MemberTrouble {
    let logs = withReasons ? diagnosis.logs : []
    let commands = [diagnosis.failure].compactMap(\.self) + logs
    guard !commands.isEmpty else { return MemberTrouble() }
    let probes = commands.enumerated().map { index, command -> Probe in
      var command = command
      command.arguments = ["env", "QUORATE_SECONDS=\(seconds ?? Self.memory)"] + command.arguments
      return .command(id: "\(index)", command)
    }
    guard
      let answers = try? await Survey(probes).observe(session, toolkit: settings.toolkit, wallClock: settings.wallClock)
        .answers
    else {
      return MemberTrouble()
    }
    let texts = commands.indices.map { answers.command("\($0)")?.output ?? "" }
    let failure = diagnosis.failure == nil ? "" : HostWords.printable(texts[0])
    return MemberTrouble(
      failure: failure.isEmpty ? nil : failure, reason: MemberLog.reason(in: Array(texts.suffix(logs.count))))
  }

  /// The causes that waiting does not change, by host: a missing mount, lost data, a pause, a closed peer port.
  func standingCauses(
    _ survey: ClusterSurvey, _ observation: ClusterObservation, _ services: [String: ServiceReply]
  ) async -> [String: Finding] {
    var causes: [String: Finding] = [:]
    var running: Set<String> = []
    let lost = survey.lostData(settings.spec)
    for host in settings.spec.hosts where observation[host.name]?.health.isHealthy == false {
      guard let seen = survey.observed[host.name] else { continue }
      let paused = services[host.name].flatMap { seen.pausedSince(host, $0) }
      causes[host.name] =
        DataMount(host: host, seen: seen).finding(serves: false) ?? paused.map { .paused(host.name, since: $0, .error) }
        ?? lost.first { $0.host == host.name }
      if seen.listens(on: host.peerEndpoint) { running.insert(host.name) }
    }
    for closed in await PeerPorts(assessment: self).closed(around: running) {
      if let host = closed.host, causes[host] == nil { causes[host] = closed }
    }
    return causes
  }

  /// The causes in members that run, by host: a stalled disk, a suspended process, lag.
  ///
  /// - Parameter trouble: What their service manager and their logs say.
  func causesInProcesses(
    on hosts: [HostSpec], _ observation: ClusterObservation, _ trouble: [String: MemberTrouble]
  ) async -> [String: Finding] {
    let running = hosts.filter { trouble[$0.name]?.failure == nil }
    let leader = observation.members.first { $0.health.isHealthy && $0.status?.isLeader == true }?.status
    var causes: [String: Finding] = [:]
    let probes = Dictionary(running.map { ($0.name, MemberVitals.probes(for: $0)) }) { first, _ in first }
    for case (let host, .success(let seen)) in await look(probes) {
      let vitals = MemberVitals(host: host, answers: seen.answers)
      causes[host.name] = vitals.stall ?? leader.flatMap(vitals.lag)
    }
    return causes
  }
}
