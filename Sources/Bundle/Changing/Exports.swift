internal import QuorateConfiguration
public import QuorateCore
internal import QuoratePluginDirectory

/// The kube-apiserver's files, in their place.
public struct ExportedCertificates: Sendable {
  /// How many files were written.
  public var changed: Int
  /// When the client certificate expires.
  public var notAfter: Instant
}

/// What a Kubernetes control plane needs of the cluster.
extension ManagedCluster {
  /// The `etcd.external` part of kubeadm's `ClusterConfiguration`.
  ///
  /// - Parameter kubeadm: The version of the control plane's kubeadm; nil: the configuration's, or else the hosts'.
  public func externalEtcd(kubeadm: Version? = nil) async throws(ClusterProblem) -> ExternalEtcd {
    // This is needed even by people who issue the pair themselves.
    do { try ClusterRun.checkClientPair(of: spec) } catch {
      warn([Finding(.warning, code: error.code, what: error.what, why: error.why, fix: error.fix)])
    }
    let version = if let known = kubeadm ?? spec.kubernetesVersion { known } else { try await hostsVersion() }
    let writer = outsidePlugins(running: RunningPlugins()).with(plugins).map(\.descriptor).first {
      $0.kind == .manifestWriter && $0.id == spec.manifestWriter.plugin
    }
    warn([ExternalEtcd.refusal(of: spec, by: version, manifests: writer?.manifestForm)].compactMap(\.self))
    return ExternalEtcd(of: spec, kubeadm: version)
  }

  private func hostsVersion() async throws(ClusterProblem) -> Version {
    try await withRun { managed in
      try managed.check(await managed.run.connect())
      let (version, findings) = await managed.run.hostsVersion()
      guard let version else { throw ClusterProblem(.unchanged, Diagnostics(findings: findings), cause: .failed) }
      warn(findings)
      return version
    }
  }

  /// Copies the CA's certificate and the kube-apiserver's client pair to a folder of this machine, or to control-plane
  /// nodes. Nodes are added to ``spec`` and to the configuration's file, so that later calls look after them.
  ///
  /// - Parameters:
  ///   - folder: A folder, which is created if it is missing.
  ///   - named: Control-plane nodes.
  ///   - replacing: Whether other files with these names are replaced.
  ///   - placed: Receives the files of each place, with the node's name.
  @discardableResult
  public mutating func exportCertificates(
    toFolder folder: String? = nil, nodes named: [HostSpec] = [], replacing: Bool = false,
    placed: (String?, [PlacedFile]) -> Void = { _, _ in }
  ) async throws(ClusterProblem) -> ExportedCertificates {
    let now = "nothing was changed"
    let nodes = named.map { named in
      guard var known = spec.controlPlane.first(where: { $0.isReached(by: named.endpoint) }) else { return named }
      known.endpoint.user = named.endpoint.user ?? known.endpoint.user
      return known
    }
    do { try checkExport(to: nodes) } catch { throw ClusterProblem([error], now: now, cause: .usage) }
    let cluster = self
    return try await cluster.withRun(now: now) { managed in
      try managed.check(await managed.run.connect(to: spec.hosts.prefix(1) + nodes), now: now)
      let files = try await managed.run.readClientFiles()
      var export = ExportedCertificates(changed: 0, notAfter: files.notAfter)
      func count(_ files: [PlacedFile], on node: String?) {
        placed(node, files)
        export.changed += files.count { $0.change != .unchanged }
      }
      if let folder { count(try OperatorFiles().place(files, in: folder, replacing: replacing), on: nil) }
      var failures: [RunFailure] = []
      var served: [(host: HostSpec, identity: NodeIdentity, needsRestart: Bool)] = []
      for node in nodes {
        do throws(RunFailure) {
          let own = try await managed.run.place(files, on: node, replacing: replacing)
          count(own, on: node.name)
          let identity = await managed.run.identity(of: node)
          let authority = own.first { $0.path == node.layout.authorityCertificate }?.change
          served.append(
            (node, identity, authority == .replaced || authority == .added && identity.hasAPIServer != false))
        } catch { failures.append(error) }
      }
      let areKnown = record(served.map { ($0.host, $0.identity) })
      warn(
        served.filter(\.needsRestart).map { node in
          Finding(
            .warning, code: "control-plane.not-restarted", host: node.host.name,
            what: "the kube-apiserver must be restarted", why: "it reads the CA's certificate only when it starts",
            fix: areKnown && node.identity.hasAPIServer == true
              ? "quorate apply restarts the API servers, one at a time" : "if one runs there, restart it by hand")
        })
      guard !failures.isEmpty else { return export }
      throw served.isEmpty
        ? ClusterProblem(failures, now: now)
        : ClusterProblem(
          failures, now: "the files are in place on \(served.count) of \(nodes.count) hosts", state: .unfinished)
    }
  }

  private func checkExport(to nodes: [HostSpec]) throws(RunFailure) {
    try ClusterRun.checkClientPair(of: spec)
    let own = nodes.first { node in
      !spec.controlPlane.contains(node) && spec.hosts.contains { $0.isReached(by: node.endpoint) }
    }
    if let own {
      throw RunFailure(
        host: own.name, code: "export.own-host", what: "\(own.name) is a host of the etcd cluster itself",
        why: "quorate apply puts its files there", fix: "name the control-plane nodes")
    }
    guard hostsAreFolders, nodes.contains(where: { $0.root == nil }) else { return }
    throw RunFailure(
      code: "export.local", what: "the transport `\(spec.transport.plugin)` cannot reach other hosts",
      why: "it works only on this machine, whatever the host's address is", fix: "give --to DIR, and copy the files")
  }

  /// Adds new nodes to the configuration. If that cannot be done, it says what to write: the files are in place anyway.
  ///
  /// - Returns: Whether the configuration has all of them now.
  private mutating func record(_ nodes: [(host: HostSpec, identity: NodeIdentity)]) -> Bool {
    let new = nodes.filter { node in !spec.controlPlane.contains { $0.name == node.host.name } }
    guard !new.isEmpty else { return true }
    var edit = ControlPlaneEdit(of: spec)
    let nameless = new.filter { !edit.add($0.identity, at: $0.host.endpoint) }.map(\.host.name)
    let why = nameless.isEmpty ? write(edit) : "\(nameless.joined(separator: ", ")) did not say its IP address"
    guard let why else { return true }
    let entries = edit.entries + nameless.map { _ in "{name: NAME, address: ADDRESS}" }
    warn([
      Finding(
        .warning, code: "control-plane.not-recorded",
        what: "the nodes were not added to \(reference?.title ?? "the configuration")",
        why: "\(why); until they are there, nobody renews their certificate or tells them when members change",
        fix: "add them under `spec.controlPlane`: \(entries.joined(separator: ", "))")
    ])
    return false
  }

  /// - Returns: Why the file was not changed; nil: it was.
  private mutating func write(_ edit: ControlPlaneEdit) -> String? {
    guard let reference, let loaded, let before = reference.bytes else {
      return "it is not a file that can be read again"
    }
    let names = (spec.controlPlane + edit.nodes).map(\.name)
    guard let after = edit.text(before, loaded), case let edited = finder.read(reference, after),
      let read = edited.spec,
      Set(read.controlPlane.map(\.name)) == Set(names), read.hosts == spec.hosts
    else { return "it is written in a way that Quorate does not edit" }
    let change = ConfigurationChange(reference: reference, before: before, after: after, subject: .controlPlane(names))
    do { try change.write() } catch { return error.what }
    (spec.controlPlane, self.loaded) = (read.controlPlane, edited)
    emit(.configurationChanged(change))
    return nil
  }
}

extension HostSpec {
  /// Whether an endpoint is this host's, by its name, its address or its login address. Members that share a loopback
  /// address are told apart by their ports.
  fileprivate func isReached(by other: HostEndpoint) -> Bool {
    if name == other.host.lowercased() { return true }
    let otherAddress = IPAddress(other.host)
    if !address.isLoopback, address == otherAddress { return true }
    let isSamePlace =
      endpoint.host.lowercased() == other.host.lowercased()
      || otherAddress != nil && IPAddress(endpoint.host) == otherAddress
    return isSamePlace && endpoint.port == other.port
  }
}
