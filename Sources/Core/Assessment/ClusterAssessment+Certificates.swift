extension ClusterAssessment {
  /// Checks every certificate: on the hosts, which were surveyed; on control-plane nodes; on the operator's machine.
  /// The certificates that members present are read from one handshake each, through the transport.
  func checkCertificates(
    _ survey: ClusterSurvey, nodes: [HostSpec], exported: [String], thresholds: CertificateCheck.Thresholds?
  ) async throws -> CertificateCheck {
    let spec = settings.spec
    let now = Instant(secondsSinceEpoch: Int64(settings.wallClock()))
    let authority = AuthorityResolution(
      spec: spec, observed: survey.observed, brought: try broughtCertificate(), toolkit: settings.toolkit, now: now)
    let terms = FoundCertificate.Terms(
      thresholds: thresholds ?? .init(validitySeconds: spec.certificates.validitySeconds), now: now,
      authority: authority.parsed, remedy: remedy)
    let finder = CertificateFinder(
      settings: settings, authority: authority.plan.certificate,
      isAuthorityKeyMissing: spec.authority.keyAt == .firstHost && authority.plan.isKeyMissing,
      peerSources: PeerSourceAddresses(hosts: spec.hosts, observed: survey.observed))
    async let served = served(survey)
    async let nodesSeen = observeNodes(nodes, filesOnly: true)
    let (shown, seen) = (await served, await nodesSeen)
    var certificates: [CheckedCertificate] = []
    for host in spec.hosts {
      guard let observed = survey.observed[host.name] else { continue }
      let context = context(of: host, token: nil, phase: .existing)
      let service = try await settings.plugins.serviceManager.service(for: context, answers: observed.answers)
      certificates += finder.host(context, observed, service, shown[host.name] ?? [:]).map { $0.judged(by: terms) }
    }
    certificates += try finder.operatorFiles(exported: exported).map { $0.judged(by: terms) }
    for node in nodes {
      guard let observed = seen[node.name] else { continue }
      certificates += finder.node(node, observed).map { $0.judged(by: terms) }
    }
    return CertificateCheck(
      checkedAt: now, authority: authority.parsed, certificates: certificates,
      places: (spec.hosts.map { ($0.name, survey.observed[$0.name] != nil) }
        + nodes.map { ($0.name, seen[$0.name] != nil) })
        .map { CertificateCheck.Place(host: $0.0, isReached: $0.1) })
  }

  /// What to type to fix a certificate's fault.
  private func remedy(_ host: String?, _ name: String, secondsLeft: Int64?) -> String {
    if name == "ca" {
      return settings.spec.controlPlane.contains { $0.name == host }
        ? "quorate certs renew gives the node the cluster's CA" : "quorate verify shows what should be on the hosts"
    }
    let known = (settings.spec.hosts + settings.spec.controlPlane).map(\.name)
    // Before it is due anyway, it is renewed only on request.
    let window = CertificateJudgement.renewalWindow(validitySeconds: settings.spec.certificates.validitySeconds)
    let within = secondsLeft.map { $0 < window ? "" : " --within \($0 / 86_400 + 1)d" } ?? ""
    // No run renews copies that were taken elsewhere.
    return host.map(known.contains) == true
      ? "quorate certs renew\(within) replaces the key and the certificate together"
      : "copy the cluster's own pair there: quorate export certs --replace --to DIR, or --to-hosts HOST"
  }

  /// What members show, by host and role; a host that did not answer is not asked.
  private func served(
    _ survey: ClusterSurvey
  ) async -> [String: [CertificateRole: (endpoint: NetworkEndpoint, shown: Result<ServedCertificate, RunFailure>)]] {
    let hosts = settings.spec.hosts.filter { survey.observed[$0.name] != nil }
    let access = MemberAccess(makeClient: settings.etcdClients)
    let answers = await forEachHost(hosts) {
      [sessions] host -> Result<[Result<ServedCertificate, RunFailure>], RunFailure> in
      guard let session = sessions[host.name] else { return .failure(RunFailure.notConnected(host)) }
      return .success(await access.shown(at: [host.clientEndpoint, host.peerEndpoint], of: session))
    }
    var shown: [String: [CertificateRole: (endpoint: NetworkEndpoint, shown: Result<ServedCertificate, RunFailure>)]] =
      [:]
    for (host, answer) in zip(hosts, answers) {
      guard case .success(let both) = answer, both.count == 2 else { continue }
      shown[host.name] = [.server: (host.clientEndpoint, both[0]), .peer: (host.peerEndpoint, both[1])]
    }
    return shown
  }

  /// Surveys the connected control-plane nodes.
  func observeNodes(_ nodes: [HostSpec], filesOnly: Bool = false) async -> [String: ObservedHost] {
    var observed: [String: ObservedHost] = [:]
    for case .success(let node) in await lookAtNodes(nodes, filesOnly: filesOnly) { observed[node.name] = node }
    return observed
  }
}
