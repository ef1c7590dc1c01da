/// What can be asked of a cluster beyond the survey. Nothing is changed by it.
extension ClusterRun {
  /// Answers probes on the connected hosts, each host its own, in one command a host that changes nothing.
  ///
  /// - Parameter probes: The probes by host name; a host without any is not asked.
  /// - Returns: What each host answered, in the hosts' order; or why it could not be asked.
  public func look(_ probes: [String: [Probe]]) async -> [(host: HostSpec, seen: Result<ObservedHost, RunFailure>)] {
    await assessment.look(probes)
  }

  /// Asks members from this machine if their hosts could not ask them: with etcd's authentication on, its JSON gateway takes
  /// no call, and hosts have nothing that speaks gRPC.
  ///
  /// - Parameter members: How each member is asked, by the name of a connected host: address, port, and client pair.
  /// - Returns: What each one said, by the same names; why it could not be asked is its health.
  public func ask(_ members: [String: HostSpec]) async -> [String: MemberObservation] {
    await assessment.ask(members)
  }

  /// Makes calls to a member from this machine.
  ///
  /// - Parameter member: How it is asked: address, port, and client pair. It has the name of a connected host.
  package func call<Value: Sendable>(
    _ member: HostSpec, _ body: @Sendable (any EtcdAccess) async throws -> Value
  ) async throws(RunFailure) -> Value {
    guard let own = session.sessions[member.name] else { throw RunFailure.notConnected(member) }
    do {
      return try await MemberAccess(makeClient: settings.etcdClients)
        .call(HostSession(host: member, transport: own.transport, opened: own.opened), body)
    } catch { throw RunFailure(error, doing: "ask the member on", host: member) }
  }

  /// Finds the hosts that take no command while their lock is held, as with sshd's `MaxSessions 1`. A survey that ended
  /// before the lock was taken has not shown that.
  package func hostsBlockedByLock() async -> [RunFailure] {
    let probes = settings.spec.hosts.map { ($0.name, [Probe.file(path: $0.layout.lockFile, limit: 0)]) }
    return await look(Dictionary(uniqueKeysWithValues: probes)).map(\.seen).failures()
  }

  /// Asks every member for its hash at one revision, if those that are known say nothing. No client has to wait for it:
  /// for a large database, members give the hashes that they stored at their last compaction, or none.
  ///
  /// - Parameter observation: What a survey saw. One with `comparingHashes` has already asked, if that helps.
  /// - Returns: The same, with comparable hashes if the members allow it.
  public func aligningHashes(of observation: ClusterObservation) async -> ClusterObservation {
    await assessment.aligningHashes(of: observation)
  }

  /// Has every member hash its data as it is now, however large it is. A member's writes wait meanwhile, so large
  /// databases are hashed one member at a time.
  ///
  /// - Parameter observation: What a survey saw.
  /// - Returns: The same, with comparable hashes if the members allow it.
  public func freshHashes(of observation: ClusterObservation) async -> ClusterObservation {
    await assessment.freshHashes(of: observation)
  }

  /// Judges the cluster that a survey saw. A healthy cluster needs no further request.
  ///
  /// Members that may only be starting or electing are polled every second until they are healthy or the wait times out. One
  /// that says that it will not come up is not waited for, and its host is asked why.
  ///
  /// - Parameters:
  ///   - survey: What was seen.
  ///   - observation: The members among it, if more is known of them than the survey saw; nil: they are taken from it.
  ///   - patience: The timeout for that wait.
  public func health(
    in survey: SurveyResult, _ observation: ClusterObservation? = nil, patience: Duration = .zero
  ) async -> HealthCheckResult {
    await assessment.health(in: survey, observation, patience: patience)
  }

  /// Reports members that cannot read their data, as warnings before a plan that has changes: it
  /// would start them to no effect.
  ///
  /// Only the hosts of members that do not answer are asked.
  ///
  /// - Parameters:
  ///   - survey: What was seen.
  ///   - plan: The plan. Members that get other data by it are not reported.
  public func damagedMembers(in survey: SurveyResult, before plan: Plan) async -> [Finding] {
    guard plan.goal.operation.keepsData else { return [] }
    let others = plan.stages.filter { [.removing, .joining].contains($0.id) }.flatMap(\.hosts).map(\.host)
    return await assessment.damagedMembers(in: survey, besides: others)
  }

  /// Findings about the members themselves, when hosts are surveyed without making a plan: one that does not run,
  /// does not stay up, or belongs to another cluster.
  ///
  /// - Throws: ``PluginError`` when the service manager fails.
  public func memberFindings(_ survey: SurveyResult) async throws(PluginError) -> [Finding] {
    try await assessment.memberFindings(survey)
  }

  /// Whether etcd's own authentication is on; false if no member says.
  public func isAuthenticationEnabled() async -> Bool { await authenticationState() == true }

  /// Whether etcd's own authentication is on; nil if no member says.
  package func authenticationState() async -> Bool? { await assessment.isAuthenticationEnabled() }

  /// Checks every certificate: on the hosts, which were surveyed; on control-plane nodes; on the operator's machine.
  /// The certificates that members present are read from one handshake each, through the transport.
  ///
  /// - Parameters:
  ///   - survey: What the hosts answered.
  ///   - nodes: The control-plane nodes; those that are connected are looked at.
  ///   - exported: Folders on this machine that `quorate export certs` wrote to.
  ///   - thresholds: When to warn about expiry; nil: derived from the certificates' validity.
  /// - Throws: ``PluginError`` when the service manager fails; ``RunFailure`` when a file on this machine cannot be
  ///   read.
  public func checkCertificates(
    _ survey: SurveyResult, nodes: [HostSpec] = [], exported: [String] = [],
    thresholds: CertificateCheck.Thresholds? = nil
  ) async throws -> CertificateCheck {
    try await assessment.checkCertificates(survey, nodes: nodes, exported: exported, thresholds: thresholds)
  }

  /// What on the hosts differs from the configuration, and what else was found of them. Hosts that could not be surveyed
  /// are left out.
  ///
  /// - Throws: ``PluginError`` when a plugin fails; ``RunFailure`` when a file on this machine cannot be read.
  public func drift(_ survey: SurveyResult) async throws -> (drift: [Drift], findings: [Finding]) {
    var known = survey
    known.failures = []
    let input = try await PlanPreparation(assessment).input(of: known, for: .bootstrap, changingMembers: false)
    // kubeadm's own members are not meant to be as Quorate would make them.
    let isStacked = !StackedMembers(settings.spec.hosts, survey.observed).isEmpty
    let owed = OwedCommands(on: settings.spec.hosts, survey.observed).findings(on: settings.spec.hosts, besides: nil)
    return (isStacked ? [] : HostComparison(input: input).drift(), input.findings + owed)
  }
}
