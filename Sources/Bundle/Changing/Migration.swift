internal import QuorateConfiguration
public import QuorateCore
internal import QuoratePKI

/// From kubeadm's own (stacked) etcd to hosts of its own, while Kubernetes runs.
extension ManagedCluster {
  private typealias Machine = MigrationRecord.Machine
  private static let exampleHosts = "infra0=10.0.0.11 infra1=10.0.0.12 infra2=10.0.0.13"

  /// Writes the configuration of a migration, and changes nothing on any machine.
  ///
  /// Make the cluster with ``init(name:logins:transport:finder:)``, and the login of one control-plane node. The others are
  /// found from there.
  ///
  /// - Parameter hosts: The new members. They may be left out if the node has the record of a migration that is under way.
  /// - Returns: The content of a `cluster.yaml`, for ``migrate(_:)`` and for everything after it.
  public func describeMigration(to hosts: [NewMember]) async throws(ClusterProblem) -> String {
    let now = "nothing was written"
    return try await withRun(now: now) { managed in
      guard let login = spec.hosts.first, spec.hosts.count == 1 else {
        throw RunFailure(
          code: "usage.migrate", what: "a migration is described from one control-plane node",
          why: "\(spec.hosts.count) are named", fix: "name one")
      }
      let (seen, failures) = await managed.adoptableHosts()
      guard let node = seen.first else { throw ClusterProblem(failures, now: now) }
      let looked = try await managed.run.look([login.name: [MigrationRecord.probe(login.layout)]]).first?.seen.get()
      let named = hosts.map { Machine(name: $0.name, address: $0.address) }

      if let looked, let record = try MigrationRecord(on: looked, login.layout) {
        try Self.check(
          named, against: record.hosts, of: "the migration that is under way", fix: "to continue it, name none")
        warn([
          Finding(
            .warning, code: "migrate.recorded", what: "the configuration is written from the record of a migration",
            why: "that has the hosts, the nodes, and etcd's version and flags, but no other edits of the first file",
            fix: "if that file was edited, use it instead")
        ])
        return try configuration(of: record, node: node.hostname, at: login.endpoint)
      }
      var record = try stackedCluster(on: node)
      guard !named.isEmpty else {
        throw RunFailure(
          code: "usage.migrate", what: "no migration is under way, so there is none to continue or undo",
          why: "\(login.name) has its stacked etcd, and no record of a migration",
          fix: "to begin one, name the new hosts: \(Self.exampleHosts)")
      }
      try Self.checkAreDistinct(named, nodes: record.nodes)
      record.hosts = named
      return try configuration(of: record, node: record.nodes.first?.name, at: login.endpoint)
    }
  }

  /// Carries out the migration that the configuration describes, or a part of it, or undoes it. After an interruption, the same
  /// call continues.
  @discardableResult
  public func migrate(_ request: MigrationRequest = MigrationRequest()) async throws(ClusterProblem) -> ClusterChange {
    // The run would wait for its own lock.
    do { try Self.checkAreDistinct(spec.hosts.map(Machine.init), nodes: spec.controlPlane.map(Machine.init)) } catch {
      throw ClusterProblem([error], now: ClusterProblem.nothingChanged)
    }
    var cluster = self
    cluster.leavingHosts = spec.stackedMembers
    var change = try await cluster.perform(.migrate(request), writing: nil)
    guard change.report != nil, !change.plan.onlyResumes else { return change }
    if request.undoes {
      change.summary = "Kubernetes uses its stacked etcd, as before: \(change.summary)"
      let missed = spec.hosts.map(\.name).filter { name in
        change.plan.findings.contains { $0.isOfConnection && $0.host == name }
      }
      if !missed.isEmpty {
        change.summary =
          "Kubernetes uses its stacked etcd, as before. Not reached: \(missed.joined(separator: ", ")). "
          + "Undo again when they are back, to remove the cluster's keys there."
      }
    } else if request.until != .leaving {
      change.summary = "Stopped after the phase `\(request.until.rawValue)`: \(change.summary)"
    }
    return change
  }

  /// Checks that the configuration is for these new members and this node; what is left out is no contradiction.
  package func checkIsMigrating(to hosts: [NewMember], from login: HostEndpoint?) throws(RunFailure) {
    let file = reference?.title ?? "the configuration"
    let other = "For another cluster, choose a new file with -f"
    if let host = login?.host, !spec.controlPlane.isEmpty,
      !spec.controlPlane.contains(where: {
        [$0.name, $0.endpoint.host].contains(host) || $0.address == IPAddress(host)
      })
    {
      throw RunFailure(
        code: "usage.migrate", what: "\(file) has no node \(host)",
        why: "its nodes are \(Self.words(spec.controlPlane.map(Machine.init)))",
        fix: "to migrate these, leave out --from. " + other)
    }
    try Self.check(
      hosts.map { Machine(name: $0.name, address: $0.address) }, against: spec.hosts.map(Machine.init), of: file,
      fix: "if the file is wrong, correct its `hosts`; if it is right, name none. " + other)
  }

  private static func words(_ machines: [Machine]) -> String {
    machines.map { "\($0.name)=\($0.address)" }.joined(separator: " ")
  }

  private static func check(_ named: [Machine], against known: [Machine], of source: String, fix: String)
    throws(RunFailure)
  {
    guard !named.isEmpty, Set(named) != Set(known) else { return }
    throw RunFailure(
      code: "usage.migrate", what: "\(source) has other hosts than those that you named",
      why: "they are \(words(known))", fix: fix)
  }

  private static func checkAreDistinct(_ hosts: [Machine], nodes: [Machine]) throws(RunFailure) {
    for (index, host) in hosts.enumerated() {
      guard let twin = (nodes + hosts[..<index]).first(where: { $0.name == host.name || $0.address == host.address })
      else { continue }
      let shared = twin.name == host.name ? "name" : "address"
      throw RunFailure(
        code: "usage.migrate",
        what:
          "the new host \(words([host])) has the \(shared) of \(nodes.contains(twin) ? "the node " : "")\(words([twin]))",
        why: "each new member needs a machine and a name of its own", fix: "give it another \(shared)")
    }
  }

  /// Reads the cluster as `adopt` would. The node that was looked at comes first.
  private func stackedCluster(on node: AdoptableHost) throws(ClusterProblem) -> MigrationRecord {
    let problem = { (findings: [Finding]) in
      ClusterProblem(.unchanged, Diagnostics(findings: findings, now: "nothing was written"), cause: .failed)
    }
    guard node.isStacked else {
      throw problem([
        Finding(
          .error, code: "migrate.not-stacked", host: node.login.name, what: "the host has no stacked etcd",
          why: "kubeadm's control-plane nodes have etcd.yaml beside kube-apiserver.yaml in /etc/kubernetes/manifests",
          fix: "name such a node. If the cluster is external already, use its configuration")
      ])
    }
    var reader = AdoptedInventory(hosts: [node], unreachable: [], transport: spec.transport, toolkit: OpenSSLToolkit())
    let found = reader.read()
    guard let inventory = found.inventory, let adoption = inventory.adoption else {
      throw problem(found.findings.filter { $0.severity == .error })
    }
    warn(
      found.findings.filter { $0.code == FindingCode.adoptListener.rawValue }.map {
        Finding(
          .warning, code: "migrate.listener", what: $0.what, why: "the new members do not take that listener over",
          fix: "point what uses it at the new hosts. For metrics, add `etcd: {metrics: network}` to the configuration")
      })
    var record = MigrationRecord(name: spec.name, cluster: adoption.cluster, keyAlgorithm: adoption.keyAlgorithm)
    record.kubernetesVersion = inventory.kubernetesVersion.flatMap { Version($0) }
    (record.etcdVersion, record.extraArguments) = (adoption.etcdVersion, inventory.extraArguments)
    (record.imageRepository, record.imageTag) = (inventory.imageRepository, inventory.imageTag)
    for host in inventory.hosts {
      guard let address = IPAddress(host.address), !address.isLoopback else {
        throw problem([.unreachablePeer(on: host.name, host.address)])
      }
      record.nodes.append(Machine(name: host.name, address: address))
    }
    return record
  }

  /// The text of the configuration, checked as any other.
  ///
  /// - Parameters:
  ///   - node: The name of the node that was logged in to.
  ///   - login: How that was done. Every other machine is reached at its address, as the same user.
  private func configuration(
    of record: MigrationRecord, node: String?, at login: HostEndpoint
  ) throws(ClusterProblem) -> String {
    var inventory = Inventory(
      source: "`quorate migrate`, which moves kubeadm's stacked etcd to them. Finish that first")
    inventory.kubernetesVersion = record.kubernetesVersion.map { "v\($0)" }
    (inventory.imageRepository, inventory.imageTag) = (record.imageRepository, record.imageTag)
    inventory.extraArguments = record.extraArguments
    inventory.adoption = Adoption(
      cluster: record.cluster, etcdVersion: record.etcdVersion, keyAlgorithm: record.keyAlgorithm,
      transport: spec.transport, serviceManager: "systemd-kubelet", manifestWriter: PluginChoice("static-pod"),
      apiserverClient: .every, hasAuthorityKey: true)
    inventory.hosts = record.hosts.map {
      Inventory.Host(name: $0.name, address: "\($0.address)", position: SourcePosition(file: "", line: 1, column: 1))
    }
    guard record.hosts.count >= 3, !record.hosts.count.isMultiple(of: 2) else {
      throw ClusterProblem(
        [
          RunFailure(
            code: "usage.migrate", what: "a migration needs three, five or seven new hosts",
            why: "\(record.hosts.count) are named", fix: "name them: \(Self.exampleHosts)"
          )
        ], now: "nothing was written")
    }
    let nodes = record.nodes.map { own in
      HostSpec(
        name: own.name, address: own.address,
        endpoint: own.name == node ? HostEndpoint(host: login.host, port: login.port) : nil)
    }

    let loader = finder.configurationLoader
    let read = { (bytes: [UInt8]) in loader.load(file: ConfigurationFile.defaultName, bytes: bytes) }
    let outcome = StarterConfiguration(inventory: inventory, name: record.name).make(checkedBy: loader)
    var findings = outcome.findings
    if let bytes = outcome.text.map({ Array($0.utf8) }), case let loaded = read(bytes), let hosts = loaded.spec,
      let whole = ControlPlaneEdit(adding: nodes, to: hosts).text(bytes, loaded)
    {
      findings = read(whole).findings
      if !findings.hasErrors { return String(decoding: whole, as: UTF8.self) }
    }
    // The places are in a file that does not exist.
    for index in findings.indices { findings[index].position = nil }
    throw ClusterProblem(.unchanged, Diagnostics(findings: findings, now: "nothing was written"), cause: .usage)
  }
}
