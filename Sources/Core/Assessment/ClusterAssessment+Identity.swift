extension ClusterAssessment {
  /// What the hosts' records say.
  func identity(_ survey: ClusterSurvey, resetting: Set<String> = []) -> ClusterIdentity {
    let spec = settings.spec
    var records: [String: MemberRecord] = [:]
    for host in spec.hosts { records[host.name] = survey.observed[host.name]?.record(host.layout) }
    var identity = ClusterIdentity(
      spec: spec, records: records, newToken: "\(spec.name)-\(HostSession.nonce().prefix(8))",
      isRestoring: spec.hosts.contains { survey.observed[$0.name]?.restore($0.layout) != nil }, resetting: resetting)
    identity.recognizeCluster(
      spec, survey.observed, ClusterFacts(survey.cluster(spec, besides: settings.otherHosts)))
    return identity
  }

  /// Findings about the members themselves, when hosts are surveyed without making a plan.
  func memberFindings(_ survey: ClusterSurvey) async throws(PluginError) -> [Finding] {
    let identity = identity(survey)
    let lost = survey.lostData(settings.spec)
    var findings: [Finding] = []
    for host in settings.spec.hosts {
      guard let observed = survey.observed[host.name], StackedMembers([host], survey.observed).isEmpty else { continue }
      if var other = Preflight.otherServiceManager(settings.spec, host, observed), other.severity == .error {
        // The fault is in the configuration, not in the member.
        other.severity = .warning
        findings.append(other)
        continue
      }
      let context = context(of: host, token: identity.token, phase: identity.phase)
      findings += try await settings.plugins.serviceManager.service(for: context, answers: observed.answers).findings
        .besidesRestore(observed.restore(host.layout))
        .besidesCauses(lost)
    }
    let reserved = Reservation(on: settings.spec.hosts, survey.observed).map { [$0.finding(.warning)] } ?? []
    return reserved + identity.apartFindings(settings.spec)
      + findings.filter { $0.isOfMember && $0.severity != .note } + diskWarnings(survey)
  }

  /// Data disks that are nearly full, and members that serve without theirs.
  private func diskWarnings(_ survey: ClusterSurvey) -> [Finding] {
    let members = survey.cluster(settings.spec)
    return settings.spec.hosts.flatMap { host -> [Finding] in
      guard let seen = survey.observed[host.name], seen.hasData(host.layout) else { return [] }
      // Four pieces of the log, and a second database: one that is defragmented, or that the leader sends.
      let needed = (256 << 20) + Int(members[host.name]?.status?.databaseSize ?? 0)
      let serves = members[host.name]?.health.isHealthy == true
      return [
        Preflight.littleRoom(host, seen, needed: needed),
        serves ? DataMount(host: host, seen: seen).finding(serves: true) : nil,
      ].compactMap(\.self)
    }
  }
}
