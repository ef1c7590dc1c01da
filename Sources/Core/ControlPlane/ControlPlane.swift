/// The control plane on top of a cluster, as one survey saw it. Reports, plans and the final check of a run all read this.
package struct ControlPlane: Sendable {
  /// The configuration's nodes that could be looked at, in its order.
  package var nodes: [APIServerNode] = []
  /// Why the others could not.
  package var failures: [RunFailure] = []
  /// Nil: no member could be asked.
  var use: KubernetesUse?
  /// Why members that serve did not say it.
  var useFailure: String?
  /// Whether the members are kubeadm's own, on the control-plane nodes.
  var isStacked = false
  var spec: ClusterSpec
  var members: MemberEndpoints
  package var now: Instant

  /// Whether there are nodes in the configuration.
  package var isConfigured: Bool { !spec.controlPlane.isEmpty }

  /// Whether members serve, and yet it is not known whether Kubernetes uses them.
  var isUseUnknown: Bool { useFailure != nil }

  /// A node by its name.
  subscript(name: String) -> APIServerNode? { nodes.first { $0.host.name == name } }

  /// The nodes that name the members.
  var direct: [APIServerNode] { nodes.filter { $0.link == .direct } }

  /// kubeadm's ConfigMap, and the node that answered it or can do so later; nil if no node is kubeadm's.
  var configMap: (reading: KubeadmConfigMap.Reading, node: APIServerNode)? { Self.configMap(among: direct) }

  static func configMap(among nodes: [APIServerNode]) -> (reading: KubeadmConfigMap.Reading, node: APIServerNode)? {
    let asked = nodes.filter(\.isManaged).compactMap { node in node.status.map { (reading: $0.configMap, node: node) } }
    return asked.first { if case .read = $0.reading { true } else { false } }
      ?? asked.first { $0.reading == .later } ?? asked.first
  }

  /// The endpoints in the ConfigMap; nil if it was not read.
  package var configuredEndpoints: [String]? {
    if case .read(let map)? = configMap?.reading { map.endpoints } else { nil }
  }

  /// How the ConfigMap differs from the members, in a few words each.
  package var configMapDifferences: [String] {
    guard let endpoints = configuredEndpoints, !endpoints.isEmpty else { return [] }
    return Self.differences(
      strangers: endpoints.filter { members.host(at: $0).map(members.voters.contains) != true },
      unknown: members.voters.filter { name in !endpoints.contains { members.host(at: $0) == name } })
  }

  /// The endpoints that API servers should have for these hosts.
  func endpoints(of hosts: [HostSpec]) -> [String] {
    let lists = nodes.filter { $0.link != .elsewhere }.map { $0.manifest?.endpoints ?? $0.endpoints }
    return members.list(of: hosts, like: [configuredEndpoints].compactMap(\.self) + lists)
  }

  /// The API servers that etcd knows of and the configuration does not.
  func unknownAPIServers(besides hosts: [HostSpec] = []) -> [IPAddress] {
    (use?.apiServers ?? []).filter { address in
      !(spec.controlPlane + hosts).contains { $0.address == address } && !nodes.contains { $0.has(address) }
    }
  }

  /// Whether a node's certificate is due for renewal.
  func isDue(_ node: APIServerNode) -> Bool {
    let window = CertificateJudgement.renewalWindow(validitySeconds: spec.certificates.validitySeconds)
    return node.certificateEnd.map { $0.secondsSinceEpoch - now.secondsSinceEpoch < window } ?? false
  }

  /// Short descriptions of what is wrong on a node.
  package func differences(on node: APIServerNode) -> [String] { drift(on: node).flatMap(\.differences) }

  /// The same, file by file.
  package func drift(on node: APIServerNode) -> [Drift] {
    guard node.usesCluster || node.link == .detached else { return [] }
    let layout = node.host.layout
    let trust = [.other: "it trusts another CA", APIServerNode.Trust.missing: "its CA file is missing"][node.trust]
    let pair = node.pairFault ?? (isDue(node) ? "is due for renewal" : nil)
    let endpoints = Self.differences(strangers: node.strangers, unknown: node.unknownMembers)
    let parts: [(Drift.Kind, String?, [String])] = [
      (
        .manifest, node.manifest == nil ? nil : ControlPlaneNode.manifest(layout),
        endpoints + (node.awaitsRestart ? ["a restart is not finished"] : [])
      ),
      (.certificate, layout.authorityCertificate, trust.map { [$0] } ?? []),
      (.certificate, layout.certificate(.apiserverEtcdClient), pair.map { ["its certificate \($0)"] } ?? []),
    ]
    return parts.filter { !$0.2.isEmpty }.map { Drift(host: node.host.name, kind: $0.0, path: $0.1, differences: $0.2) }
  }

  /// Everything that differs. The ConfigMap counts for the node that was asked for it.
  package var drift: [Drift] {
    let differences = configMapDifferences.map { "ConfigMap kubeadm-config: \($0)" }
    let map =
      differences.isEmpty
      ? nil : configMap.map { Drift(host: $0.node.host.name, kind: .file, differences: differences) }
    return nodes.flatMap(drift(on:)) + [map].compactMap(\.self)
  }

  static func differences(strangers: [String], unknown: [String]) -> [String] {
    strangers.map { "\($0) is no member" } + unknown.map { "it does not know \($0)" }
  }
}
