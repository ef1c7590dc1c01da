/// The members' hashes. While a member computes one, its writes wait. So a large database is only hashed on request;
/// otherwise the hashes that its members stored at their last compaction are compared.
extension ClusterAssessment {
  /// Gets hashes that can be compared, if those that are known say nothing, and if no client has to wait for them.
  ///
  /// - Parameter isFresh: Whether the observation has just been made, so that its revisions will do.
  func aligningHashes(of observation: ClusterObservation, isFresh: Bool = false) async -> ClusterObservation {
    let answering = observation.members.filter { $0.status != nil }
    guard case .notComparable = HashComparison(ClusterObservation(members: answering)) else { return observation }
    // During this alarm the cluster serves nobody.
    let isCorrupt = ClusterFacts(observation).alarms.contains { $0.kind == .corrupt }
    if isCorrupt || !observation.isSlowToHash { return await freshHashes(of: observation, isFresh: isFresh) }
    let hosts = comparableHosts(in: observation)
    guard let revision = await revisionOfStoredHashes(on: hosts) else { return observation }
    return await withClients(of: hosts) { await observation.hashed(by: $0, storedAt: revision) }
  }

  /// Has every member hash its data up to one revision that all of them have.
  ///
  /// - Parameter isFresh: Whether the observation has just been made, so that its revisions will do.
  func freshHashes(of observation: ClusterObservation, isFresh: Bool = false) async -> ClusterObservation {
    await withClients(of: comparableHosts(in: observation)) { await observation.hashed(by: $0, isFresh: isFresh) }
  }

  /// Has the voters that serve hash their data before a member copies it, unless they are known to differ.
  func hashingVoters(of observation: ClusterObservation) async -> ClusterObservation {
    guard observation.hashesDiffer == nil else { return observation }
    let facts = ClusterFacts(observation)
    let serving = facts.voters.filter { facts.serves($0, apartFromAlarms: true) }.compactMap(facts.host(of:))
    let hashed = await freshHashes(of: ClusterObservation(members: serving))
    var observation = observation
    for (index, member) in observation.members.enumerated() {
      observation.members[index].hash = hashed[member.host]?.hash
    }
    return observation
  }

  /// The error that the members which a plan restarts would not come back. At its start etcd compares its data with every
  /// peer's, and ends if one differs, even if its own is right.
  func differingData(beforeRestartsOf plan: Plan, _ observation: ClusterObservation) async -> [Finding] {
    // Such a plan may remove the wrong member first, and checks what new members copy.
    guard !plan.stages.contains(where: { $0.rules.contains(.changesMembers) }) else { return [] }
    let isUnchecked = plan.spec.extraArguments.contains { flag in
      ["experimental-initial-corrupt-check=false", "InitialCorruptCheck=false"].contains(
        where: "\(flag.name)=\(flag.value)".contains)
    }
    if isUnchecked { return [] }
    let rolling = plan.stages.filter { if case .oneAtATime = $0.rollout { true } else { false } }.flatMap(\.hosts)
    let restarted = rolling.filter { $0.steps.contains { $0.awaitsHealth && $0.stopsMember } }.map(\.host)
    guard let first = restarted.first, var finding = await aligningHashes(of: observation).hashesDiffer else {
      return []
    }
    finding.what = "\(first) would not come back from a restart: \(finding.what)"
    return [finding]
  }

  /// The voters that can take over from a leader, without those whose data differs from the majority's: new members
  /// copy the leader.
  func successors(of leader: EtcdMember, _ facts: ClusterFacts) async -> [EtcdMember] {
    let others = facts.voters.filter { $0.id != leader.id && facts.serves($0, apartFromAlarms: true) }
    guard others.count > 1 else { return others }
    let odd = await aligningHashes(of: facts.observation, isFresh: true).oddMembers
    return others.filter { member in !odd.contains { $0 == facts.host(of: member)?.host } }
  }

  /// The hosts whose members answer; none if their hashes would say nothing, as with different versions (etcd#18274).
  private func comparableHosts(in observation: ClusterObservation) -> [HostSpec] {
    guard observation.hasComparableMembers else { return [] }
    return (settings.spec.hosts + settings.otherHosts).filter { observation[$0.name]?.status != nil }
  }

  /// The revision for which all these hosts' members have a hash stored; nil if that is not known.
  private func revisionOfStoredHashes(on hosts: [HostSpec]) async -> Int64? {
    let seen = await compactions(on: hosts)
    guard let revision = seen.first?.revision, seen.count == hosts.count,
      seen.allSatisfy({ $0.hasStoredHash && $0.revision == revision })
    else { return nil }
    guard let doubt = seen.compactMap(\.doubt).max() else { return revision }
    guard await settings.clock.pause(doubt), await compactions(on: hosts) == seen else { return nil }
    return revision
  }

  /// Members whose metrics cannot be read are left out.
  private func compactions(on hosts: [HostSpec]) async -> [Compactions] {
    let probes = hosts.map { host in
      let endpoint = host.metricsEndpoint
      return (
        host.name, [Probe.http(id: "metrics", host: "\(endpoint.address)", port: endpoint.port, path: "/metrics")]
      )
    }
    return await look(Dictionary(probes) { $1 }).compactMap { _, seen in
      guard case .success(let host) = seen, case .http(200, let body)? = host.answers.byKey["metrics"] else {
        return nil
      }
      return Compactions(metrics: body)
    }
  }

  /// Runs a body with a client for each member that one can be made for.
  private func withClients(
    of hosts: [HostSpec], _ body: ([String: any EtcdAccess]) async -> ClusterObservation
  ) async -> ClusterObservation {
    var clients: [String: any EtcdAccess] = [:]
    let access = MemberAccess(makeClient: settings.etcdClients)
    let made = await forEachHost(hosts) { [sessions] host -> Result<any EtcdAccess, RunFailure> in
      guard let session = sessions[host.name] else { return .failure(RunFailure.notConnected(host)) }
      do { return .success(try await access.client(of: session)) } catch {
        return .failure(RunFailure(error, doing: "ask the member on", host: host))
      }
    }
    for (host, client) in zip(hosts, made) { if case .success(let client) = client { clients[host.name] = client } }
    let observation = await body(clients)
    for client in clients.values { await client.close() }
    return observation
  }
}

extension ClusterObservation {
  /// Whether several members answer, all with one version.
  fileprivate var hasComparableMembers: Bool {
    let versions = members.compactMap(\.status?.version)
    return versions.count > 1 && Set(versions).count == 1
  }

  /// The note that the members' data was not compared because clients would have had to wait; nil if it is not so.
  package var notCompared: Finding? {
    guard isSlowToHash, hasComparableMembers, members.allSatisfy({ $0.hash == nil }) else { return nil }
    return Finding(
      .note, code: "etcd.not-compared", what: "the members' data was not compared",
      why: "not every member has a hash from its last compaction (etcd 3.5.5 and later keep one until they restart), "
        + "and writes would wait while a database of this size is hashed",
      fix: "to compare it anyway, one member at a time: quorate health --fresh-hashes")
  }
}
