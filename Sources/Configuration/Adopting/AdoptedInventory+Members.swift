internal import QuoratePlan

/// What is written about each member, and about all.
extension AdoptedInventory {
  typealias Entry = (member: EtcdMember, host: AdoptableHost?)

  /// The versions, and the image if it is not the version's own.
  struct Versions {
    var kubernetes: Version
    var etcd: Version
    var isEtcdOwn = false
    var repository: String?
    var tag: String?
  }

  mutating func version() -> Versions? {
    let etcds = Set(hosts.compactMap(\.version))
    guard etcds.count == 1, let etcd = etcds.first else {
      add(
        .error, "versions",
        etcds.isEmpty
          ? "no member reports its version"
          : "the members' versions differ: \(etcds.sorted().map { "\($0)" }.joined(separator: ", "))",
        why: "one version describes all members", fix: "finish that upgrade first")
      return nil
    }
    let kubernetes = Set(hosts.compactMap { $0.kubeadm ?? $0.kubelet }).filter { KubernetesRelease($0) != nil }
    if let one = kubernetes.sorted().first, let release = KubernetesRelease(one) {
      if kubernetes.count > 1 {
        add(
          .warning, "kubernetes-versions",
          "the hosts' kubeadm or kubelets are of different versions, of which v\(one) is written",
          why: "all hosts use one version", fix: "correct kubernetesVersion if that is the wrong one")
      }
      var versions = Versions(kubernetes: one, etcd: release.etcdVersion)
      if let image = hosts.compactMap(\.image).first {
        if image.repository != release.imageRepository { versions.repository = image.repository }
        if image.tag != KubernetesRelease.imageTag(etcd: release.etcdVersion) { versions.tag = image.tag }
      }
      let isOther = hosts.compactMap(\.image).isEmpty ? etcd != release.etcdVersion : versions.tag != nil
      if isOther { (versions.etcd, versions.isEtcdOwn) = (etcd, true) }
      return versions
    }
    // Without any kubeadm or kubelet: the newest Kubernetes whose etcd is of the same line.
    let minors = KubernetesRelease.releasedMinors.reversed().map { Version(1, $0) }
    guard
      let like = minors.first(where: { KubernetesRelease($0)?.etcdVersion.minorText == etcd.minorText })
    else {
      add(
        .error, "versions", "Quorate does not know etcd \(etcd)",
        why: "it knows the versions for Kubernetes \(KubernetesRelease.knownRangeText)", fix: "upgrade etcd first")
      return nil
    }
    return Versions(kubernetes: like, etcd: etcd, isEtcdOwn: true)
  }

  /// The flags that are neither Quorate's to set nor kubeadm's own with the same value.
  func extraArguments(of host: AdoptableHost, _ versions: Versions) -> [EtcdArgument] {
    guard let etcd = host.etcd, let release = KubernetesRelease(versions.kubernetes) else { return [] }
    let context = MemberContext(
      clusterName: "", token: nil, host: host.login, isFirst: false, members: [], phase: .existing,
      kubernetesVersion: versions.kubernetes, etcdVersion: versions.etcd, image: "")
    let usual = EtcdFlags.defaults(of: context, release: release, etcd: versions.etcd)
    return etcd.flags.sorted { $0.key < $1.key }.compactMap { name, value in
      guard ManagedFlag.all[name] == nil, ManagedFlags.isName(name), ManagedFlags.isValue(value) else { return nil }
      // etcd's proxy mode, which kubespray switches off by name.
      if name == "proxy" && value == "off" { return nil }
      // etcd ignores a key in its file that it does not know, but no such flag.
      if etcd.file != nil, !EtcdFlagTable.knows(name, versions.etcd) || name.hasPrefix("discovery") { return nil }
      return usual.contains { $0.name == name && $0.value == value } ? nil : EtcdArgument(name: name, value: value)
    }
  }

  mutating func entry(
    _ member: EtcdMember, _ host: AdoptableHost?, _ form: Form, _ versions: Versions, _ all: [Entry],
    shared: [EtcdArgument]
  ) -> Inventory.Host? {
    guard member.peerURLs.count == 1, let url = member.peerURLs.first.flatMap(EtcdURL.init), url.isSecure else {
      add(
        .error, "peer-url", "the member \(member.label) has the peer URLs \(member.peerURLs.joined(separator: " "))",
        why: "Quorate knows a member by one https URL",
        fix: "give it such a URL: etcdctl member update \(member.id) --peer-urls=https://ADDRESS:2380")
      return nil
    }
    guard let address = address(of: url, on: host) else {
      add(
        .error, "peer-url", "cannot find the address of the member \(member.label)",
        why: "its peer URL has the name \(url.host), which none of the hosts resolved",
        fix: host == nil ? "name that member's host too" : "make \(url.host) resolve to the host's address there")
      return nil
    }
    let peer = NetworkEndpoint(address: address, port: url.port)
    var entry = Inventory.Host(
      name: member.name, address: peer.address.description, position: SourcePosition(file: "", line: 1, column: 1))
    let client = member.clientURLs.compactMap(EtcdURL.init).first { $0.isSecure && $0.address?.isLoopback != true }
    let metrics = host?.etcd?.endpoint("listen-metrics-urls").flatMap { $0.address.isLoopback ? $0.port : nil }
    let ports = MemberPorts(client: client?.port ?? 2379, peer: peer.port, metrics: metrics ?? 2381)
    if ports != MemberPorts() { entry.ports = ports }
    let login = host?.login ?? unreachable.first { $0.endpoint.host == peer.address.description }
    if let login {
      entry.login = login.endpoint.host == peer.address.description ? nil : login.endpoint.host
      entry.port = login.endpoint.port == 22 ? nil : login.endpoint.port
      entry.user = login.endpoint.user
    } else {
      entry.user = hosts.first?.login.endpoint.user
    }
    // The others dial that name until they have the address, and clients may keep using theirs.
    if url.address == nil { entry.peerSANs = [url.host] }
    entry.serverSANs = client.flatMap { $0.address == nil ? [$0.host] : nil } ?? []
    guard let host, let etcd = host.etcd else { return entry }
    checkFlags(etcd, member.name, peer)
    report(LostListeners.findings(etcd.flags, on: HostSpec(name: member.name, address: address, ports: ports)))
    checkArchitecture(of: host, etcd, member.name)
    if let folder = etcd.path("data-dir"), folder != "/var/lib/etcd" { entry.dataFolder = folder }
    entry.extraArguments = extraArguments(of: host, versions).filter { !shared.contains($0) }
    entry.serverSANs += names(on: host, of: member, all).filter { !entry.serverSANs.contains($0) }
    entry.adopted = adopted(host, form, isFirst: all.first?.member.id == member.id)
    return entry
  }

  /// The address in a member's peer URL, or the one that its name stands for.
  private func address(of url: EtcdURL, on host: AdoptableHost?) -> IPAddress? {
    url.address ?? host?.etcd?.address(of: url, listener: "listen-peer-urls")
      ?? hosts.flatMap { $0.etcd?.addresses[url.host] ?? [] }.first { !$0.isLoopback }
  }

  /// Reports a member's settings that it would lose.
  private mutating func checkFlags(_ etcd: RunningEtcd, _ name: String, _ peer: NetworkEndpoint) {
    if let folder = etcd.flags["wal-dir"], !folder.isEmpty {
      add(
        .error, "wal-dir", host: name, "\(name) keeps its log in \(folder), apart from its data",
        why: "Quorate knows only the data folder; without its log, a member would forget what it promised",
        fix: "while this member alone is stopped, move the log to member/wal in its data folder, and start it without "
          + "--wal-dir")
    }
    let peers = EtcdURL.all(in: etcd.flags["listen-peer-urls"]).compactMap(\.address)
    if !peers.isEmpty, !peers.contains(where: { $0 == peer.address || $0.isUnspecified }) {
      add(
        .error, "peer-listener", host: name,
        "\(name) listens on \(peers.map(\.description).joined(separator: ", ")) but the others know it by "
          + "\(peer.address)",
        why: "Quorate makes a member listen on the address that the others know, and this host does not have it",
        fix: "change it to the host's own address: etcdctl member update")
    }
  }

  /// An architecture that etcd runs on only if a variable allows it: none is written, and an image may set it itself.
  private mutating func checkArchitecture(of host: AdoptableHost, _ etcd: RunningEtcd, _ name: String) {
    let variable = EtcdSettings.architectureVariable
    guard let architecture = etcd.unsupportedArchitecture, DNSName.isLabel(architecture),
      !etcd.isStaticPod || host.manifest?.contains(variable) == true
    else { return }
    add(
      .warning, "architecture", host: name,
      "\(name) is started with \(variable)=\(architecture), which Quorate does not write",
      why: "without it, etcd does not start on an architecture that it does not support (arm64: before 3.5)",
      fix: etcd.isStaticPod
        ? "before the first quorate apply, check that etcd's image sets it, as the one from Kubernetes does"
        : "before the first quorate apply, set it in a drop-in: /etc/systemd/system/quorate-etcd.service.d/arch.conf with "
          + "the lines [Service] and Environment=\(variable)=\(architecture)")
  }

  /// The names on a member's server certificate that its clients may use: those of other members, which the guide's
  /// certificates carry for having been made on one host, are not among them.
  private func names(on host: AdoptableHost, of member: EtcdMember, _ all: [Entry]) -> [String] {
    guard let certificate = host.certificate(toolkit) else { return [] }
    var others: Set<String> = ["localhost", "127.0.0.1", "::1", member.name]
    for (other, seen) in all {
      others.formUnion(other.peerURLs.compactMap { NetworkEndpoint(url: $0)?.address.description })
      guard other.id != member.id else { continue }
      others.formUnion(other.peerURLs.compactMap { EtcdURL($0)?.host })
      others.formUnion([other.name, seen?.hostname].compactMap(\.self))
    }
    return (certificate.dnsNames + certificate.addresses.map(\.description)).filter { !others.contains($0) }
  }

  private func adopted(_ host: AdoptableHost, _ form: Form, isFirst: Bool) -> AdoptedMember? {
    guard case .unit(let unit) = form, let etcd = host.etcd, let certificate = etcd.path("peer-cert-file"),
      let key = etcd.path("peer-key-file"), let authority = etcd.path("trusted-ca-file")
    else { return nil }
    return AdoptedMember(
      unit: unit, certificate: certificate, key: key, authority: authority,
      authorityKey: isFirst ? host.authorityKey : nil)
  }

  mutating func adoption(_ list: EtcdMemberList, _ form: Form, _ versions: Versions, _ all: [Entry]) -> Adoption {
    let tokens = Set(
      hosts.compactMap { $0.etcd.map { $0.flags["initial-cluster-token"] ?? AdoptedCluster.defaultToken } })
    if tokens.count > 1 {
      add(
        .warning, "tokens",
        "the members have different tokens: \(tokens.sorted().map { shown($0) }.joined(separator: ", "))",
        why: "only the first start of a cluster reads it, so the cluster works; the first one is used here")
    }
    let first = all.first?.host
    if first?.authorityKey == nil {
      add(
        .warning, "no-ca-key", "no host has the CA's key next to its certificate",
        why: "without it, no certificate can be replaced",
        fix: "set ca.keyAt to operator, and ca.certificate and ca.key to the CA's files on this machine")
    }
    let holders = all.filter { $0.host?.hasApiserverClient == true }.count
    let isPod = form == .staticPod
    let program = (first?.etcd?.program).flatMap { $0.hasPrefix("/") ? $0 : nil }
    let writer = PluginChoice(
      isPod ? "static-pod" : "unit-file",
      settings: .object(isPod ? [:] : program.map { ["etcd": .string($0)] } ?? [:]))
    return Adoption(
      cluster: AdoptedCluster(
        clusterID: list.header.clusterID.description, token: tokens.sorted().first ?? AdoptedCluster.defaultToken),
      etcdVersion: versions.isEtcdOwn ? versions.etcd : nil,
      keyAlgorithm: first?.certificate(toolkit)?.keyAlgorithm ?? .rsa2048, transport: transport,
      serviceManager: isPod ? "systemd-kubelet" : "systemd-etcd", manifestWriter: writer,
      apiserverClient: !isPod
        ? .every : holders == 0 ? .none : holders == 1 && first?.hasApiserverClient == true ? .first : .every,
      hasAuthorityKey: first?.authorityKey != nil)
  }
}
