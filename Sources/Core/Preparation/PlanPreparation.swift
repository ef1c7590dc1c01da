/// Gathers what a plan is made from: what a survey saw, what the plugins want of it, and the answers to further questions.
struct PlanPreparation {
  let assessment: ClusterAssessment

  init(_ assessment: ClusterAssessment) { self.assessment = assessment }

  var settings: RunSettings { assessment.settings }

  /// Everything that a plan is made from, even if the request continues without silent hosts: those are reported
  /// then.
  ///
  /// - Throws: ``PluginError`` when a plugin fails; ``RunFailure`` when a file on this machine cannot be read.
  func inputDespiteSilence(
    of survey: ClusterSurvey, for request: PlanRequest
  ) async throws -> PlanInput {
    let traits = request.traits
    var reached = survey
    if traits.goesOnWithoutSilentHosts { reached.failures = [] }
    var input = try await input(of: reached, for: request)
    if traits.goesOnWithoutSilentHosts { input.findings += survey.failures.map(Finding.init) }
    if traits.goesHostByHost {
      // Hosts without a connection are reported only by the first survey.
      let silent = (settings.spec.hosts + settings.spec.controlPlane).filter { host in
        survey.observed[host.name] == nil && !survey.failures.contains { $0.host == host.name }
      }
      input.findings += silent.map { Finding(.notConnected($0)) }
    }
    return input
  }

  /// Everything that a plan is made from.
  ///
  /// - Parameter changingMembers: Whether members may come and go by it; nil: as the request has it.
  func input(
    of survey: ClusterSurvey, for request: PlanRequest, changingMembers: Bool? = nil
  ) async throws -> PlanInput {
    let (spec, traits) = (settings.spec, request.traits)
    let now = Instant(secondsSinceEpoch: Int64(settings.wallClock()))
    let identity = identity(survey, for: request.operation, at: now)
    var findings =
      survey.versionFindings + identity.findings + identity.apartFindings(spec, joining: traits.newHosts)
    let failures = survey.failures.filter { failure in
      !settings.otherHosts.contains { $0.name == failure.host }
    }
    let members = survey.cluster(spec)
    var observation = survey.cluster(spec, besides: settings.otherHosts)
    observation.members.removeAll { identity.apart[$0.host] != nil }
    let changesMembers = changingMembers ?? traits.changesMembers
    let moves = changesMembers ? try await memberMoves(survey, identity, observation) : MemberMoves()
    func changes(by observation: ClusterObservation) -> Membership? {
      self.membership(
        of: observation, survey.observed, identity, isWhole: failures.isEmpty, moves: moves,
        rebuilding: traits.rebuilding)
    }
    var membership = changesMembers ? changes(by: observation) : nil
    if let planned = membership, !planned.joining.isEmpty || traits.rebuilding != nil {
      observation = await assessment.hashingVoters(of: observation)
      membership = changes(by: observation)
      findings += membership?.unprovenSources(in: observation) ?? []
    }
    findings +=
      Preflight(
        spec: spec, observed: survey.observed, members: members, identity: identity,
        joining: Set((membership?.joining ?? []).map(\.host)).union(moves.elsewhere)
      ).findings + moves.findings
    let moved = Set(
      spec.hosts.filter { host in
        let other = survey.observed[host.name].flatMap { Preflight.otherServiceManager(spec, host, $0) }
        return other?.severity == .error
      }.map(\.name))
    let brought = try assessment.broughtCertificate()
    var authority = AuthorityResolution(
      spec: spec, leaving: identity.phase == .existing ? settings.otherHosts : nil, observed: survey.observed,
      brought: brought, toolkit: settings.toolkit, now: now)
    // What nodes trust tells how far a rotation is only to the verbs that change it there.
    let trusting = survey.observed.filter { name, _ in
      survey.controlPlane?[name].map { traits.includesControlPlane && !$0.isSomebodyElses } ?? true
    }
    let target = traits.rotation == nil ? nil : try await assessment.issuersAuthority()
    let rotation = AuthorityRotation(
      spec: spec, leaving: settings.otherHosts, observed: trusting, brought: target ?? brought,
      toolkit: settings.toolkit)
    var staleTrust: Set<String> = []
    var leavesCertificates = false
    if let rotating = traits.rotation {
      (authority.plan, authority.parsed) = Self.authority(of: rotation, rotating, toolkit: settings.toolkit)
      // If the configuration names the CA, no file shows which member was not restarted last.
      if rotation.isUnderWay || rotating.begins && spec.authority.keyAt != .firstHost {
        staleTrust = await assessment.staleTrust(survey, rotation)
      }
    } else if rotation.isBegun, traits.heedsRotation {
      // Members are started, taken out and restored anyway: a rotation may wait for as long as it must.
      leavesCertificates = true
      authority.findings.removeAll { $0.subject == .authority(.foreign) }
      authority.findings += rotation.findings.filter { $0.subject == .misplacedAuthority }
      authority.plan = authority.plan.trustingBoth(of: rotation)
      authority.findings.append(
        .rotating(
          needsCertificates: traits.needsCertificates || membership?.joining.isEmpty == false
            || traits.makesMissingPairs && spec.hosts.contains { lacksPairs($0, survey.observed[$0.name], now) },
          keyAt: spec.authority.keyAt))
    } else if identity.phase == .existing, traits.needsCertificates || traits.changesMembers,
      let doubt = await assessment.issuerFinding(trusting: authority.plan.certificate)
    {
      // The key on a host may still be the only one that can sign for the cluster.
      authority.findings.removeAll { $0.subject == .authority(.keyAstray) }
      authority.findings.append(doubt)
    }
    if rotation.isUnderWay { authority.findings.removeAll { $0.subject == .authority(.keyAstray) } }
    findings += authority.findings
    var hosts: [HostInput] = []
    for host in spec.hosts {
      // Without a version, a host's wanted state is unknown. What the configured service manager misses on a host
      // where another one runs the member is not reported.
      guard let observed = survey.observed[host.name], spec.kubernetesVersion != nil, !moved.contains(host.name) else {
        continue
      }
      let input = try await hostInput(
        host, observed, servesHere: members[host.name]?.health.isHealthy == true, identity: identity,
        authority: leavesCertificates ? nil : authority, now: now, windowSeconds: traits.renewalWindowSeconds)
      // It is expected that a joining member does not run yet.
      let joins = membership?.joining.contains { $0.host == host.name } == true
      if let since = input.pausedSince { findings.append(.paused(host.name, since: since, .warning)) }
      findings += input.service.findings.filter { !joins || !$0.isOfMember || $0.severity == .error }
        .besidesRestore(observed.restore(host.layout)).besidesCauses(findings)
      findings += (identity.phase == .existing ? input.existing : input.founding).findings
      findings += EtcdFlagFault.findings(
        for: assessment.context(of: host, token: identity.token, phase: identity.phase), etcd: input.etcdVersion,
        running: observation[host.name]?.version.flatMap { Version($0) })
      hosts.append(input)
    }
    let blind = hosts.compactMap(Self.rights)
    if !blind.isEmpty {
      // What cannot be read looks as if it were not there: the findings that follow from it would mislead.
      findings.removeAll { finding in blind.contains { $0.host == finding.host } }
      findings += blind
      hosts.removeAll { host in !traits.goesHostByHost || blind.contains { $0.host == host.host.name } }
    }
    findings += failures.map(Finding.init)
    if identity.phase == .existing {
      findings += Self.forbidding(
        ClusterHealth(observation), changesMembers: membership != nil || !failures.isEmpty,
        membership, moves)
      findings += membership?.findings ?? []
    }
    findings = StackedMembers(settings.protectedHosts(from: traits), survey.observed).replacing(
      findings.sparingData(on: spec.hosts, survey.observed))
    // A plan for some of the hosts would be a plan for another cluster.
    if !failures.isEmpty || !moved.isEmpty && !traits.goesHostByHost { hosts = [] }
    return PlanInput(
      spec: spec, identity: identity, authority: authority.plan, abandonedAuthorities: authority.abandoned,
      hosts: hosts, findings: findings, now: now,
      acceptsDowntime: settings.acceptsDowntime, takesSnapshot: settings.takesSnapshot,
      snapshotFolder: settings.snapshotFolder,
      nodes: traits.changesControlPlane && !leavesCertificates
        ? nodes(
          survey, authority: authority, now: now, windowSeconds: traits.renewalWindowSeconds,
          takesOver: traits.losesData) : [],
      controlPlane: survey.controlPlane, leavesCertificates: leavesCertificates,
      rotation: traits.rotation.map { _ in rotation },
      servesControlPlane: survey.controlPlane?.use?.holdsObjects != false, staleTrust: staleTrust,
      membership: membership, moves: moves,
      departing: try await departing(survey, identity),
      otherHosts: settings.otherHosts + (membership?.strangers(besides: spec.hosts + settings.otherHosts) ?? []),
      observation: observation)
  }

  /// The CA that certificates are issued by in the end of a rotation.
  private static func authority(
    of rotation: AuthorityRotation, _ request: RotationRequest, toolkit: any CertificateToolkit
  ) -> (plan: AuthorityPlan, parsed: ParsedCertificate?) {
    let target = request.undoes ? rotation.old : rotation.new
    guard let target else { return (.new, nil) }
    let key = request.undoes ? rotation.oldKey : rotation.newKey
    return (
      .existing(certificate: target.certificate, key: key ?? .operatorFile("")),
      try? toolkit.parse(certificate: target.certificate)
    )
  }

  /// What the hosts' records say, or will say when a verb has made another cluster of them.
  private func identity(
    _ survey: ClusterSurvey, for operation: any Operation, at now: Instant
  ) -> ClusterIdentity {
    var identity = assessment.identity(survey, resetting: Set(operation.traits.resetting))
    operation.settle(
      &identity,
      by: HostRecords(
        spec: settings.spec,
        members: settings.spec.hosts.compactMap { survey.observed[$0.name]?.record($0.layout) },
        restores: settings.spec.hosts.compactMap { survey.observed[$0.name]?.restore($0.layout) }, now: now))
    return identity
  }

  /// Without the rights of the files' owner, they can be neither written nor seen.
  private static func rights(_ input: HostInput) -> Finding? {
    let owner = input.service.owner.user
    guard let user = input.observed.user, user != owner, user != "root" else { return nil }
    return Finding(
      .error, code: owner == "root" ? .hostNotRoot : .hostNotOwner, host: input.host.name,
      what: "on \(input.host.name) Quorate runs as \(user), but the files belong to \(owner)",
      why: "so it can neither read nor write them",
      fix: "set `become: sudo` for the transport, or log in as \(owner)")
  }

  /// Which members join and leave; nil if that is unknown.
  private func membership(
    of observation: ClusterObservation, _ observed: [String: ObservedHost], _ identity: ClusterIdentity, isWhole: Bool,
    moves: MemberMoves, rebuilding: RebuildRequest?
  ) -> Membership? {
    let facts = ClusterFacts(observation)
    guard isWhole, identity.apart.isEmpty, identity.phase == .existing, facts.list != nil, facts.clusterIDs.count == 1,
      facts.clusterID?.description == identity.clusterID
    else { return nil }
    return Membership(
      spec: settings.spec, others: settings.otherHosts, facts: facts, observed: observed,
      movingData: moves.elsewhere, rebuilding: rebuilding)
  }

  /// What can be done on hosts that leave, those that can be reached.
  private func departing(_ survey: ClusterSurvey, _ identity: ClusterIdentity) async throws -> [DepartingHost] {
    var hosts: [DepartingHost] = []
    for host in settings.otherHosts {
      guard let observed = survey.observed[host.name] else { continue }
      let context = assessment.context(of: host, token: identity.token, phase: identity.phase)
      hosts.append(
        DepartingHost(
          host: host,
          service: try await settings.plugins.serviceManager.service(for: context, answers: observed.answers),
          record: DataMount(host: host, seen: observed).missing == nil ? observed.record(host.layout) : nil))
    }
    return hosts
  }

  /// What blocks changes to an existing cluster: an alarm, members that do not agree, or members that differ from the
  /// configuration's if that cannot be changed either.
  ///
  /// - Parameters:
  ///   - membership: Members that are taken out first join again at the address that the host has now; and an alarm may end
  ///     with one of them.
  ///   - moves: Members whose address is changed.
  private static func forbidding(
    _ health: ClusterHealth, changesMembers: Bool, _ membership: Membership?, _ moves: MemberMoves
  ) -> [Finding] {
    let readdressed = moves.addresses.union((membership?.removing ?? []).map(\.host.name))
    let isCured = health.alarms.allSatisfy { membership?.curedAlarms.contains($0) == true }
    let forbidding: [Finding.Subject] =
      [.etcd(.split), .etcd(.listsDiffer), .etcd(.peerAddress), .etcd(.alarm), .etcd(.denied)]
      + (changesMembers ? [] : [.etcd(.notConfigured), .etcd(.missing)])
    return health.findings.filter { finding in
      forbidding.contains(finding.subject)
        && !(finding.subject == .etcd(.peerAddress) && finding.host.map(readdressed.contains) == true)
        && !(finding.subject == .etcd(.alarm) && isCured)
    }.map { finding in
      var finding = finding
      if finding.subject == .etcd(.peerAddress) {
        finding.fix = "quorate apply moves the member there; if it should not move, correct its address or `ports.peer`"
      }
      if finding.fix.isEmpty {
        finding.fix = "see `quorate health`; when the members that are there agree, run the same command again"
      }
      return finding
    }
  }

  /// - Parameters:
  ///   - servesHere: Whether the member said to this machine that it serves, as an adopted one does that the host cannot ask.
  ///   - authority: The CA; nil: certificates are not checked.
  private func hostInput(
    _ host: HostSpec, _ observed: ObservedHost, servesHere: Bool, identity: ClusterIdentity,
    authority: AuthorityResolution?, now: Instant, windowSeconds: Int64?
  ) async throws -> HostInput {
    let context = assessment.context(of: host, token: identity.token, phase: identity.phase)
    let service = try await settings.plugins.serviceManager.service(for: context, answers: observed.answers)
    var founding = context
    founding.phase = .founding
    var existing = context
    existing.phase = .existing
    let manifests = (
      try await settings.plugins.manifestWriter.manifest(for: founding, answers: observed.answers),
      try await settings.plugins.manifestWriter.manifest(for: existing, answers: observed.answers)
    )
    let files = service.files + [manifests.0, manifests.1].flatMap { $0.configuration + $0.manifest }
    let observed = try await completing(
      observed, of: host,
      files: files.map(\.path) + service.folders.map(\.path) + observed.formerServiceFiles(of: host, service))
    return HostInput(
      host: host, observed: observed, service: service, founding: manifests.0, existing: manifests.1,
      pairs: authority.map {
        pairs(context, observed, service: service, authority: $0, now: now, windowSeconds: windowSeconds)
      } ?? [],
      image: context.image,
      etcdVersion: manifests.1.etcdVersion ?? context.imageTag.map { Version($0) } ?? context.etcdVersion,
      isHealthy: servesHere || EtcdSurvey.observation(of: host, answers: observed.answers).health.isHealthy)
  }

  /// Looks at the files that plugins name without having asked for them. A wrapper need not ask.
  private func completing(_ observed: ObservedHost, of host: HostSpec, files: [String]) async throws -> ObservedHost {
    let probes = files.filter { observed.answers.byKey[$0] == nil }.map { Probe.file(path: $0, limit: Probe.fileLimit) }
    guard !probes.isEmpty else { return observed }
    guard let seen = await assessment.look([host.name: probes + probes.foldersOfFiles]).first?.seen else {
      throw RunFailure.notConnected(host)
    }
    var all = observed
    all.answers.byKey.merge(try seen.get().answers.byKey) { first, _ in first }
    return all
  }
}

extension RunSettings {
  /// The hosts on which a verb must leave kubeadm's own members alone.
  func protectedHosts(from traits: OperationTraits) -> [HostSpec] {
    spec.hosts + (traits.handlesStackedMembers ? [] : otherHosts)
  }
}
