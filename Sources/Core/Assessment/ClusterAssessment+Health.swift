extension ClusterAssessment {
  /// Judges the cluster that a survey saw. A healthy cluster needs no further request.
  ///
  /// Members that may only be starting or electing are polled every second until they are healthy or the wait times out. One
  /// that says that it will not come up is not waited for, and its host is asked why.
  ///
  /// - Parameters:
  ///   - observation: The members among it, if more is known of them than the survey saw; nil: they are taken from it.
  ///   - patience: The timeout for that wait.
  func health(
    in survey: ClusterSurvey, _ observation: ClusterObservation?, patience: Duration
  ) async -> HealthCheckResult {
    let observation = observation ?? survey.cluster(settings.spec)
    var look = HealthCheckResult(observation: observation, health: ClusterHealth(observation))
    guard !look.health.isHealthy else { return look }
    let (services, unasked) = await services(survey)
    let diagnoses = services.compactMapValues(\.diagnosis)
    var causes = await standingCauses(survey, look.observation, services)
    let deadline = settings.clock.now + patience
    var trouble = await trouble(look.observation, diagnoses, withReasons: false)
    while look.health.mayRecover(look.observation, without: hopeless(trouble).union(causes.keys)),
      await settings.clock.pause(.seconds(1), before: deadline)
    {
      look.observation = await observe(keeping: look.observation)
      look.health = ClusterHealth(look.observation)
      look.hasWaited = true
      if !look.health.isHealthy { trouble = await self.trouble(look.observation, diagnoses, withReasons: false) }
    }
    // No hashes were asked for while waiting for members, although the survey was to compare them.
    if look.health.isHealthy, look.hasWaited, observation.members.contains(where: { $0.hash != nil }) {
      look.observation = await aligningHashes(of: look.observation)
      look.health = ClusterHealth(look.observation)
    }
    guard !look.health.isHealthy else { return look }
    let failing = Set(look.health.findings.filter { $0.subject == .etcd(.notServing) }.compactMap(\.host))
    let unexplained = settings.spec.hosts.filter { failing.contains($0.name) && causes[$0.name] == nil }
    trouble = await self.trouble(on: unexplained, diagnoses, withReasons: true)
    causes.merge(await causesInProcesses(on: unexplained, look.observation, trouble)) { first, _ in first }
    for (index, member) in look.observation.members.enumerated() {
      if sessions[member.host] == nil || survey.observed[member.host] == nil {
        trouble[member.host, default: MemberTrouble()].isUnasked = true
      }
      if let error = unasked[member.host], failing.contains(member.host) {
        trouble[member.host, default: MemberTrouble()].lookFailure = error.why
      }
      if services[member.host]?.findings.contains(where: { $0.subject == .member(.notRunning) }) == true {
        trouble[member.host]?.isStopped = true
      }
      guard let cause = causes[member.host] else { continue }
      if let host = settings.spec.hosts.first(where: { $0.name == member.host }), let seen = survey.observed[host.name]
      {
        trouble[host.name, default: MemberTrouble()].isDataLost = seen.hasLostData(host)
      }
      trouble[member.host, default: MemberTrouble()].cause = cause
      if case .unreachable = member.health { look.observation.members[index].health = .unreachable(cause.what) }
    }
    look.health = ClusterHealth(look.observation, trouble: trouble)
    return look
  }

  /// Reports members that cannot read their data. Only the hosts of members that do not answer are asked.
  ///
  /// - Parameter others: Hosts whose members are not reported.
  func damagedMembers(in survey: ClusterSurvey, besides others: [String]) async -> [Finding] {
    let observation = survey.cluster(settings.spec)
    var silent = survey
    silent.observed = survey.observed.filter { name, seen in
      guard !others.contains(name), case .unreachable? = observation[name]?.health,
        let host = settings.spec.hosts.first(where: { $0.name == name })
      else { return false }
      return seen.hasData(host.layout)
    }
    guard !silent.observed.isEmpty else { return [] }
    let diagnoses = await services(silent).replies.compactMapValues(\.diagnosis)
    let trouble = await trouble(observation, diagnoses, withReasons: true)
    return ClusterHealth(observation, trouble: trouble).damage(trouble)
  }

  /// The hosts whose members will not serve by waiting.
  private func hopeless(_ trouble: [String: MemberTrouble]) -> Set<String> {
    Set(
      settings.spec.hosts.map(\.name).filter { name in
        sessions[name] == nil || trouble[name]?.failure != nil
      })
  }

  /// Asks every member again, as a gate does, but for those of hosts that cannot be reached.
  private func observe(keeping before: ClusterObservation) async -> ClusterObservation {
    var observation = await observeMembers(on: settings.spec.hosts.filter { !settings.spec.controlPlane.contains($0) })
    for (index, member) in observation.members.enumerated() where sessions[member.host] == nil {
      observation.members[index] = before[member.host] ?? member
    }
    return observation
  }

  /// The service manager's report on each host's member, or its error.
  private func services(
    _ survey: ClusterSurvey
  ) async -> (replies: [String: ServiceReply], errors: [String: PluginError]) {
    var (replies, errors): ([String: ServiceReply], [String: PluginError]) = ([:], [:])
    for host in settings.spec.hosts {
      guard let observed = survey.observed[host.name] else { continue }
      let context = context(of: host, token: nil, phase: .existing)
      do throws(PluginError) {
        replies[host.name] = try await settings.plugins.serviceManager.service(for: context, answers: observed.answers)
      } catch { errors[host.name] = error }
    }
    return (replies, errors)
  }

  /// Asks the hosts of silent members what is wrong with them.
  private func trouble(
    _ observation: ClusterObservation, _ diagnoses: [String: MemberDiagnosis], withReasons: Bool
  ) async -> [String: MemberTrouble] {
    let silent = settings.spec.hosts.filter { host in
      if case .unreachable? = observation[host.name]?.health { sessions[host.name] != nil } else { false }
    }
    return await trouble(on: silent, diagnoses, withReasons: withReasons)
  }

  private func trouble(
    on hosts: [HostSpec], _ diagnoses: [String: MemberDiagnosis], withReasons: Bool
  ) async -> [String: MemberTrouble] {
    let found = await forEachHost(hosts) { host -> Result<MemberTrouble, RunFailure> in
      guard let session = sessions[host.name], let diagnosis = diagnoses[host.name] else {
        return .failure(RunFailure.notConnected(host))
      }
      return .success(await cause(on: session, diagnosis, withReasons: withReasons))
    }
    var trouble: [String: MemberTrouble] = [:]
    for (host, answer) in zip(hosts, found) {
      if case .success(let own) = answer { trouble[host.name] = own }
    }
    return trouble
  }
}

extension ClusterHealth {
  /// Whether waiting may be enough: members are starting, electing, or discovering each other.
  private static let passing: [Finding.Subject] = [
    .etcd(.notServing), .etcd(.noQuorum), .etcd(.membersUnknown), .etcd(.listsDiffer),
  ]

  /// Whether waiting alone may make the cluster healthier than it is.
  ///
  /// - Parameter hopeless: The hosts whose members will not serve by waiting.
  func mayRecover(_ observation: ClusterObservation, without hopeless: Set<String>) -> Bool {
    let errors = findings.filter { $0.severity == .error }
    guard !errors.isEmpty, errors.allSatisfy({ Self.passing.contains($0.subject) }) else { return false }
    let coming = observation.members.filter { !hopeless.contains($0.host) }
    // Members that serve by their own account have nothing to wait for if the others will not come; nor do those that
    // wait for an impossible quorum.
    let isWhole = hopeless.isEmpty || coming.contains { !$0.health.isHealthy }
    return isWhole && coming.count >= ClusterFacts.quorum(of: max(voters, observation.members.count))
  }
}
