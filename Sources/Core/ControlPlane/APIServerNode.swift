/// A control-plane node as it was seen, held against the cluster.
package struct APIServerNode: Sendable {
  /// What its kube-apiserver has to do with the cluster. Quorate changes only a node that is known to belong to it.
  package enum Link: String, Sendable {
    /// No kube-apiserver was found there.
    case none
    /// It names the members.
    case direct
    /// It reaches them through a load balancer or a proxy.
    case balanced
    /// It keeps its objects in another etcd.
    case elsewhere
    /// Its etcd does not answer, and too little says that this cluster is that one. Only a restore takes it over.
    case detached
  }

  /// Which CA its kube-apiserver trusts for etcd.
  package enum Trust: String, Sendable {
    case cluster, other, missing
    /// It reads its files from other paths than kubeadm's, or one of the two CAs could not be read.
    case unknown
  }

  package let host: HostSpec
  package let link: Link
  package let readiness: APIServerReadiness
  package let trust: Trust
  /// The endpoints of the running kube-apiserver; if none runs, those of its manifest.
  package let endpoints: [String]
  /// Endpoints there, or in its manifest, that are no members.
  package let strangers: [String]
  /// Members that are missing there, or in its manifest.
  package let unknownMembers: [String]
  /// When its client certificate ends; nil: there is none that can be read.
  package let certificateEnd: Instant?
  /// Why the members refuse its client pair; nil: they take it, or that is not known.
  let pairFault: String?
  /// Whether its files for etcd are where kubeadm puts them.
  let hasUsualPaths: Bool
  let observed: ObservedHost
  let manifest: APIServerManifest?
  /// Nil if the look failed.
  let status: APIServerStatus?
  /// The flags of the running kube-apiserver; if none runs, those of its manifest.
  let flags: [String: String]

  /// What nodes are held against.
  struct Terms {
    let members: MemberEndpoints
    /// The members' file of CAs; nil: there is none yet.
    let authority: [UInt8]?
    let use: KubernetesUse?
    let toolkit: any CertificateToolkit
    let now: Instant
    /// Whether a host that could not be looked at may have that file.
    var isAuthorityUnknown = false
  }

  init(_ host: HostSpec, _ observed: ObservedHost, _ terms: Terms) {
    let (layout, members) = (host.layout, terms.members)
    self.host = host
    self.observed = observed
    let status = APIServerStatus(observed.answers.output(APIServerStatus.id))
    let manifest = [ControlPlaneNode.manifest(layout), ControlPlaneNode.movedManifest(layout)].lazy.compactMap {
      APIServerManifest(observed.answers.file($0))
    }.first
    let flags = status.flatMap { $0.flags.isEmpty ? nil : $0.flags } ?? manifest?.flags ?? [:]
    let endpoints = status?.endpoints ?? manifest?.endpoints ?? []
    (self.status, self.manifest, self.flags, self.endpoints) = (status, manifest, flags, endpoints)
    readiness = status?.readiness ?? .unknown("the node did not finish its answer")

    let paths = [
      "etcd-cafile": layout.authorityCertificate, "etcd-certfile": layout.certificate(.apiserverEtcdClient),
      "etcd-keyfile": layout.key(.apiserverEtcdClient),
    ]
    let hasUsualPaths = paths.allSatisfy { flags[$0.key] ?? $0.value == $0.value }
    let trust = hasUsualPaths ? Self.trust(observed.answers.file(layout.authorityCertificate), terms) : .unknown
    (self.hasUsualPaths, self.trust) = (hasUsualPaths, trust)
    (certificateEnd, pairFault) = hasUsualPaths ? Self.pair(on: observed, layout, terms) : (nil, nil)

    let isListed = terms.use?.apiServers.contains { Self.has($0, host, flags) } == true
    let link = Self.link(endpoints, flags, status, trust, isListed: isListed, terms)
    self.link = link
    let lists = link == .direct || link == .detached ? [endpoints] + [manifest?.endpoints].compactMap(\.self) : []
    strangers = lists.joined().reduce(into: []) { found, url in
      if !found.contains(url), members.host(at: url).map(members.voters.contains) != true { found.append(url) }
    }
    unknownMembers = members.voters.filter { name in
      lists.contains { list in !list.contains { members.host(at: $0) == name } }
    }
  }

  /// Whether its kube-apiserver keeps its objects in this cluster.
  package var usesCluster: Bool { link == .direct || link == .balanced }

  /// The files there that Quorate checks.
  package var checkedPaths: [String] {
    guard usesCluster || link == .detached else { return [] }
    let layout = host.layout
    return (manifest == nil ? [] : [ControlPlaneNode.manifest(layout)])
      + (trust == .unknown ? [] : [layout.authorityCertificate, layout.certificate(.apiserverEtcdClient)])
  }

  /// Whether Quorate changes its endpoints.
  var isManaged: Bool { manifest?.isEditable == true }

  /// Whether its kube-apiserver has not been seen ready since Quorate changed something there.
  package var awaitsRestart: Bool { observed.awaitsRestart(host.layout) }

  /// Whether giving it the cluster's CA and a new pair would take it away from another etcd.
  var isSomebodyElses: Bool { link == .elsewhere || link == .detached && trust != .cluster }

  /// Whether an API server with this address is this node's.
  func has(_ address: IPAddress) -> Bool { Self.has(address, host, flags) }

  private static func has(_ address: IPAddress, _ host: HostSpec, _ flags: [String: String]) -> Bool {
    host.address == address || flags["advertise-address"].flatMap { IPAddress($0) } == address
  }

  /// - Parameter isListed: Whether the cluster has the lease of an API server at the node's address.
  private static func link(
    _ endpoints: [String], _ flags: [String: String], _ status: APIServerStatus?, _ trust: Trust, isListed: Bool,
    _ terms: Terms
  ) -> Link {
    guard !endpoints.isEmpty else { return .none }
    let members = terms.members
    let namesMember = endpoints.contains { members.host(at: $0) != nil }
    let isBalanced =
      !namesMember
      && (endpoints.allSatisfy(members.isShared) || isListed && trust == .cluster && status?.readiness == .ready)
    if !namesMember, !isBalanced {
      // A cluster for events is named in the overrides, and must not become the main one.
      let overrides = (flags["etcd-servers-overrides"] ?? "").split { "#;,".contains($0) }.map(String.init)
      if status?.readiness == .ready || overrides.contains(where: { members.host(at: $0) != nil })
        || endpoints.contains(where: { status?.reach[ClusterFacts.plain($0)] == .healthy || isLoopback($0) })
      {
        return .elsewhere
      }
    }
    // An empty cluster at the addresses of a lost one is not the one with its objects.
    let signs = [namesMember || isBalanced, trust == .cluster, terms.use?.holdsObjects == true].count { $0 }
    guard signs >= 2 || trust == .unknown && (namesMember || isBalanced) else { return .detached }
    return isBalanced ? .balanced : .direct
  }

  /// Whether it is the endpoint of kubeadm's own etcd on a node.
  package static func isLoopback(_ url: String) -> Bool {
    ["https://127.0.0.1:2379", "https://[::1]:2379", "https://localhost:2379"].contains(ClusterFacts.plain(url))
  }

  private static func trust(_ file: ObservedFile, _ terms: Terms) -> Trust {
    guard file.kind != .absent else { return .missing }
    guard let content = file.content, !terms.isAuthorityUnknown else { return .unknown }
    let certificates = { (bytes: [UInt8]) in Set((try? terms.toolkit.certificates(in: bytes)) ?? []) }
    return certificates(content).isDisjoint(with: certificates(terms.authority ?? [])) ? .other : .cluster
  }

  private static func pair(on observed: ObservedHost, _ layout: HostLayout, _ terms: Terms) -> (Instant?, String?) {
    let file = observed.answers.file(layout.certificate(.apiserverEtcdClient))
    guard let content = file.content else { return (nil, file.kind == .absent ? "is missing" : nil) }
    guard let parsed = try? terms.toolkit.parse(certificate: content) else { return (nil, "cannot be read") }
    let fault: String? =
      if !terms.isAuthorityUnknown, terms.authority.map({ terms.toolkit.isIssued(content, by: $0) }) != true {
        "is from another CA"
      } else if parsed.validity(at: terms.now) == .expired {
        "expired on \(parsed.notAfter.dayText)"
      } else if observed.keyFingerprints[layout.key(.apiserverEtcdClient)] == nil {
        "has no key that can be read"
      } else if observed.keyFingerprints[layout.key(.apiserverEtcdClient)] != parsed.publicKeyFingerprint {
        "does not go with its key"
      } else {
        nil
      }
    return (parsed.notAfter, fault)
  }
}
