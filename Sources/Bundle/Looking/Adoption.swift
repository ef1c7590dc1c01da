internal import QuorateConfiguration
internal import QuoratePKI

/// The configuration of a cluster that somebody else made.
public struct AdoptedConfiguration: Sendable {
  /// The content of its `cluster.yaml`.
  public var text: String
  /// How many members it has.
  public var hostCount: Int
  /// Whether it is kubeadm's own etcd, on the control-plane nodes.
  public var isStacked: Bool
}

extension ManagedCluster {
  /// Finds out how the etcd on these hosts is set up, and changes nothing there.
  ///
  /// Make the cluster with ``init(name:logins:transport:finder:)``.
  public func adopt() async throws(ClusterProblem) -> AdoptedConfiguration {
    let now = "nothing was written"
    return try await withRun(now: now) { managed in
      let (hosts, failures) = await managed.adoptableHosts()
      guard !hosts.isEmpty else { throw ClusterProblem(failures, now: now) }
      warn([], failures)
      var reader = AdoptedInventory(
        hosts: hosts, unreachable: spec.hosts.filter { login in failures.contains { $0.host == login.name } },
        transport: spec.transport, toolkit: OpenSSLToolkit())
      let found = reader.read()
      let outcome = found.inventory.map {
        StarterConfiguration(inventory: $0, name: spec.name).make(checkedBy: finder.configurationLoader)
      }
      let findings = found.findings + (outcome?.findings ?? [])
      guard let outcome, let text = outcome.text, !outcome.findings.hasErrors else {
        throw ClusterProblem(.unchanged, Diagnostics(findings: findings, now: now), cause: .failed)
      }
      warn(findings)
      return AdoptedConfiguration(
        text: text, hostCount: outcome.hostCount, isStacked: findings.contains { $0.subject == .stacked })
    }
  }
}

extension ManagedRun {
  /// Looks at the hosts twice: the first answers say which files matter.
  func adoptableHosts() async -> ([AdoptableHost], [RunFailure]) {
    var failures = await run.connect()
    var hosts: [AdoptableHost] = []
    let first = Dictionary(uniqueKeysWithValues: spec.hosts.map { ($0.name, AdoptableHost.firstProbes($0)) })
    for (host, seen) in await run.look(first) {
      do { hosts.append(AdoptableHost(login: host, seen: try seen.get())) } catch { failures.append(error) }
    }
    let second = Dictionary(uniqueKeysWithValues: hosts.map { ($0.login.name, $0.secondProbes) })
    for (host, seen) in await run.look(second) {
      guard let index = hosts.firstIndex(where: { $0.login.name == host.name }) else { continue }
      do { hosts[index].observed = try seen.get() } catch {
        failures.append(error)
        hosts.remove(at: index)
      }
    }
    let asked = await run.ask(Dictionary(uniqueKeysWithValues: hosts.compactMap(\.unanswered).map { ($0.name, $0) }))
    for index in hosts.indices { hosts[index].asked = asked[hosts[index].login.name] }
    return (hosts, failures)
  }
}

extension HostSpec {
  /// Hosts that are only known by their logins, each once, and with a name of its own.
  package static func named(_ all: [HostEndpoint]) -> [HostSpec] {
    let logins = all.indices.filter { index in
      !all[..<index].contains { $0.host == all[index].host && $0.port == all[index].port }
    }.map { all[$0] }
    return logins.map { login in
      // Behind one address there may be several hosts, each by a port that leads to it.
      let isShared = logins.count { $0.host == login.host } > 1
      return HostSpec(
        name: isShared ? "\(login.host) port \(login.port)" : login.host,
        address: IPAddress(login.host) ?? .loopbackV4, endpoint: login)
    }
  }
}
