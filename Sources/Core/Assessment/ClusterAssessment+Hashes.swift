extension ClusterAssessment {
  /// Asks every member for its hash up to one revision that all of them have, if those that are known say nothing.
  ///
  /// - Parameter isFresh: Whether the observation has just been made, so that its revisions will do.
  func aligningHashes(of observation: ClusterObservation, isFresh: Bool = false) async -> ClusterObservation {
    let answering = observation.members.filter { $0.status != nil }
    // Those of different versions say nothing at any revision (etcd#18274).
    guard answering.count > 1, Set(answering.map(\.version)).count == 1,
      case .notComparable = HashComparison(ClusterObservation(members: answering))
    else { return observation }
    var clients: [String: any EtcdAccess] = [:]
    let access = MemberAccess(makeClient: settings.etcdClients)
    let hosts = settings.spec.hosts.filter { host in answering.contains { $0.host == host.name } }
    let made = await forEachHost(hosts) { [sessions] host -> Result<any EtcdAccess, RunFailure> in
      guard let session = sessions[host.name] else { return .failure(RunFailure.notConnected(host)) }
      do { return .success(try await access.client(of: session)) } catch {
        return .failure(RunFailure(error, doing: "ask the member on", host: host))
      }
    }
    for (host, client) in zip(hosts, made) { if case .success(let client) = client { clients[host.name] = client } }
    let aligned = await observation.hashed(by: clients, isFresh: isFresh)
    for client in clients.values { await client.close() }
    return aligned
  }
}
