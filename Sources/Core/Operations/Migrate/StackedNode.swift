/// A control-plane node during a migration: its API server, kubeadm's own member beside it, and what is done to both.
struct StackedNode {
  let server: APIServerNode
  /// The member, as a host that the run talks to.
  let host: HostSpec
  /// The answers to ``probes(of:)``.
  let seen: ObservedHost
  /// The member in the cluster's list; nil: it has left, or the list is unknown.
  let member: EtcdMember?

  private static let script = InlineScript(PackageResources.stacked_sh)
  static let lookID = "stacked:look"
  private static let roles: [CertificateRole] = [.server, .peer, .healthcheckClient]

  /// What must be known beyond the survey.
  static func probes(of host: HostSpec) -> [Probe] {
    let layout = host.layout
    let read = [layout.staticPodManifest, MigrationRecord.path(layout)] + Copy.allCases.map { $0.path(layout) }
    let look = HostCommand(script.words + ["look", layout.kubernetesFolder], timeoutSeconds: 20)
    return read.map { .file(path: $0, limit: Probe.fileLimit) }
      + (pairs(layout) + [layout.authorityKey, layout.reservation]).map { .file(path: $0, limit: 0) }
      + [TCPSockets.probe, .command(id: lookID, look)]
  }

  /// The files that only a member needs.
  private static func pairs(_ layout: HostLayout) -> [String] {
    roles.flatMap { [layout.key($0), layout.certificate($0)] }
  }

  /// What is saved of kubeadm's work. The copies are outside the manifests' folder, where the kubelet would run them.
  enum Copy: String, CaseIterable {
    case etcd = "etcd.yaml"
    case apiServer = "kube-apiserver.yaml"
    case configuration = "ClusterConfiguration.yaml"

    static func folder(_ layout: HostLayout) -> String { layout.quorateFolder + "/stacked" }
    func path(_ layout: HostLayout) -> String { Self.folder(layout) + "/" + rawValue }
  }

  // MARK: as it is

  var name: String { server.host.name }
  var layout: HostLayout { host.layout }
  func file(_ path: String) -> ObservedFile { seen.answers.file(path) }

  /// Whether the kubelet runs the member, or tries to.
  var hasManifest: Bool { file(layout.staticPodManifest).kind != .absent }
  var hasRecord: Bool { file(MigrationRecord.path(layout)).kind != .absent }
  var isReserved: Bool { file(layout.reservation).kind != .absent }
  /// Whether no migration has changed anything there.
  var isUntouched: Bool { hasManifest && !hasRecord }
  var hasAuthorityKey: Bool { file(layout.authorityKey).kind == .regular }

  /// The flags that the member has, or had.
  private var flags: [String: String] {
    MemberManifest(file(layout.staticPodManifest).text ?? file(Copy.etcd.path(layout)).text ?? "").flags
  }

  /// Whether its manifest says where the member's data is, in a form that the scripts can work with.
  var hasKnownData: Bool { flags["name"] != nil && flags["data-dir"]?.hasPrefix("/") == true }

  /// Whether a rescue has ended before it took its flag out of the manifest again.
  var isHalfRescued: Bool { file(layout.staticPodManifest).text?.contains("- --force-new-cluster\n") == true }

  /// What the node says about kubeadm runs, patches and copies, a line each; nil if it did not finish its answer.
  private var lines: [Substring]? {
    seen.answers.output(Self.lookID).map { $0.split(separator: "\n") }.flatMap { $0.last == "end" ? $0 : nil }
  }

  var isLookedAt: Bool { lines != nil }
  /// The commands of kubeadm that run there.
  var kubeadmRuns: [String] { told("kubeadm ") }
  /// The patch files that name endpoints.
  var patches: [String] { told("patch ") }
  /// The other files from which the kubelet would run etcd or the API server.
  var manifestCopies: [String] { told("copy ") }

  private func told(_ kind: String) -> [String] {
    (lines ?? []).filter { $0.hasPrefix(kind) }.map { HostWords.printable(String($0.dropFirst(kind.count))) }
  }

  /// Whether these endpoints are the node's own member, and nothing else.
  func isOwn(_ endpoints: [String]) -> Bool {
    !endpoints.isEmpty
      && endpoints.allSatisfy { APIServerNode.isLoopback($0) || ClusterFacts.plain($0) == host.clientURL }
  }

  /// Whether its API server talks only to its own member, and will after a restart.
  var usesOwnMember: Bool {
    isOwn(server.endpoints) && isOwn(server.manifest?.endpoints ?? []) && !server.awaitsRestart
  }

  /// The endpoints that its API server had before the migration.
  var formerEndpoints: [String] {
    let lists = [server.manifest, APIServerManifest(file(Copy.apiServer.path(layout)))].compactMap { $0?.endpoints }
    return lists.first(where: isOwn) ?? [NetworkEndpoint(address: host.address.loopback, port: host.ports.client).url()]
  }

  /// The ConfigMap as it was before the migration; nil if there is no copy.
  var formerConfiguration: KubeadmConfigMap? { file(Copy.configuration.path(layout)).text.map(KubeadmConfigMap.init) }

  // MARK: steps

  /// Copies what is still as kubeadm wrote it, then writes the record and the reservation. Empty if all is there.
  func saving(_ configMap: KubeadmConfigMap?, _ record: [UInt8], _ reservation: [UInt8]) -> [Step] {
    let copy = "a copy, for the way back"
    let wanted: [(String, [UInt8]?, String)] = [
      (Copy.etcd.path(layout), file(layout.staticPodManifest).content, copy),
      (Copy.apiServer.path(layout), server.manifest.flatMap { isOwn($0.endpoints) ? $0.file.content : nil }, copy),
      (Copy.configuration.path(layout), configMap.flatMap { $0.endpoints.isEmpty ? Array($0.text.utf8) : nil }, copy),
      (MigrationRecord.path(layout), record, "so that anybody can continue"),
      (layout.reservation, isReserved ? nil : reservation, "so that other commands know of the migration"),
    ]
    let writes = wanted.compactMap { path, bytes, reason -> Step? in
      guard let bytes, bytes != file(path).content else { return nil }
      return .write(
        FileChange(
          file: DesiredFile(path: path, mode: 0o600, content: .bytes(bytes)), seen: file(path), reasons: [reason]))
    }
    guard !writes.isEmpty, file(Copy.etcd.path(layout)).kind == .absent else { return writes }
    return [layout.quorateFolder, Copy.folder(layout)].map { .makeFolder(path: $0, mode: 0o700, owner: nil) } + writes
  }

  /// Gives the API server these endpoints, and restarts it; nil if it runs with them.
  ///
  /// - Parameter unlessReady: Whether one that has them is restarted too if it is not ready.
  func turning(to endpoints: [String], unlessReady: Bool = false) -> HostSteps? {
    guard let manifest = server.manifest else { return nil }
    let script = NodeScript(server.host)
    var update = NodeUpdate(server.host, server.observed)
    if manifest.endpoints != endpoints {
      update.point(manifest, at: ControlPlaneNode.manifest(layout), to: endpoints)
      update.check = script.reaches(endpoints, among: endpoints)
    }
    guard
      update.needsRestart || server.endpoints != endpoints || server.awaitsRestart
        || unlessReady && server.readiness.isDown
    else { return nil }
    update.restart = script.restart(with: endpoints)
    return update.steps
  }

  /// Takes the manifest from the kubelet, once the member is removed.
  var stopping: [Step] {
    let path = layout.staticPodManifest
    return hasManifest ? [.remove(path: path, seen: file(path), reasons: ["a copy is in \(Copy.folder(layout))"])] : []
  }

  /// Moves the data out of the folder that `kubeadm reset` empties, and removes the member's keys.
  ///
  /// - Parameter removesAuthorityKey: Whether the CA's key goes too.
  func tidying(removesAuthorityKey: Bool) -> [Step] {
    let keeping = dataFolder.flatMap { folder in
      command("keep", [folder + "-stacked"], seconds: 900, "keep \(folder)/member in \(folder)-stacked")
    }
    let files = Self.pairs(layout) + (removesAuthorityKey ? [layout.authorityKey] : [])
    return [keeping].compactMap(\.self)
      + files.filter { file($0).kind != .absent }.map { path in
        let reason = path == layout.authorityKey ? "the first host has it now" : "only the member needed it"
        return .remove(path: path, seen: file(path), reasons: [reason])
      }
  }

  /// Makes the member a cluster of one, and restarts the API server: it may be waiting out the kubelet's back-off.
  ///
  /// - Parameter copiesData: Whether the member's data is copied first.
  func rescuing(copiesData: Bool) -> [Step] {
    let (metrics, copy) = (host.metricsEndpoint, copiesData ? dataFolder.map { $0 + "-before-rescue" } : nil)
    let rescue = command(
      "rescue", ["\(metrics.address)", "\(metrics.port)", copy ?? ""], seconds: 1200,
      (copy.map { "copy the member's data to \($0), " } ?? "")
        + "restart the member with --force-new-cluster, then without it")
    return [rescue].compactMap(\.self) + [.execute(NodeScript(server.host).restart())]
  }

  private var dataFolder: String? { flags["data-dir"].map { $0.hasSuffix("/") ? String($0.dropLast()) : $0 } }

  private func command(_ verb: String, _ arguments: [String], seconds: Int, _ summary: String) -> Step? {
    guard hasKnownData, let name = flags["name"], let data = flags["data-dir"] else { return nil }
    return .execute(
      HostCommand(
        Self.script.words + [verb, layout.kubernetesFolder, name, data] + arguments, timeoutSeconds: seconds,
        summary: summary))
  }
}
