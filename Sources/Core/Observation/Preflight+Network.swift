/// What a host's addresses and ports say against its member, found before anything is stopped or founded.
extension Preflight {
  func networkFindings(_ host: HostSpec, _ seen: ObservedHost) -> [Finding] {
    let network = HostNetwork(seen.answers)
    // With another `address` the host may well speak from it.
    let address = network.flatMap { missingAddress(host, seen, $0) ?? otherSource(host, $0) }
    return [address].compactMap(\.self) + takenPorts(host, seen)
      + [changedClientPort(host, seen)].compactMap(\.self)
  }

  /// etcd listens on the host's `address`, so one that only others use for the host (a cloud's public address) will not do.
  private func missingAddress(_ host: HostSpec, _ seen: ObservedHost, _ network: HostNetwork) -> Finding? {
    guard !host.address.isLoopback, !network.addresses.contains(host.address),
      // An address that is routed to the host and bound anyway.
      !seen.listeners.contains(where: { $0.address == host.address })
    else { return nil }
    let own = network.addresses.filter { !$0.isLoopback && !$0.isLinkLocal }.map(\.description).sorted()
    return Finding(
      .error, code: "host.address-missing", host: host.name,
      what: "\(host.name) does not have the address \(host.address)",
      why: "etcd must listen on it; the host has \(own.isEmpty ? "none" : own.prefix(6).joined(separator: ", "))",
      fix: "set `address` to the one of these at which the other members reach the host; if you log in at another one, "
        + "add `ssh: {host: \(host.endpoint.host)}`")
  }

  /// A member refuses a peer whose certificate does not name the address that it comes from (etcd
  /// `client/pkg/transport/listener_tls.go`, `checkCertSAN`).
  private func otherSource(_ host: HostSpec, _ network: HostNetwork) -> Finding? {
    let flags = ["peer-skip-client-san-verification", "experimental-peer-skip-client-san-verification"]
    guard
      !(spec.extraArguments + host.extraArguments).contains(where: { flags.contains($0.name) && $0.value == "true" })
    else { return nil }
    let named = [host.address, .loopbackV4, .loopbackV6] + host.peerSANs.compactMap(IPAddress.init)
    var peers: [IPAddress: [String]] = [:]
    for peer in spec.hosts where peer.name != host.name {
      guard let source = network.sources[peer.address], !named.contains(source), !source.isLoopback else { continue }
      peers[source, default: []].append(peer.name)
    }
    guard !peers.isEmpty else { return nil }
    let sources = peers.sorted { $0.key.description < $1.key.description }
    let ways = sources.map { "\($0.value.joined(separator: ", ")) from \($0.key)" }.joined(separator: " and ")
    let names = host.peerSANs + sources.map(\.key.description)
    let isRunning = identity.phase == .existing && !joining.contains(host.name)
    return Finding(
      isRunning ? .warning : .error, code: "host.peer-source", host: host.name,
      what: "\(host.name) reaches \(ways), not from its `address` \(host.address)",
      why: "members refuse a peer whose certificate does not name the address that it comes from",
      fix: "add \(sources.count == 1 ? "it" : "them") to the host's entry: "
        + "`peerSANs: [\(names.map(\.inYAMLList).joined(separator: ", "))]`")
  }

  /// Ports that the member does not listen on yet, and another program does.
  private func takenPorts(_ host: HostSpec, _ seen: ObservedHost) -> [Finding] {
    let own = Self.ownPorts(host, seen)
    guard !own.isEmpty || seen.record(host.layout) == nil && !seen.hasData(host.layout) else { return [] }
    let ports = [("client", host.ports.client), ("peer", host.ports.peer), ("metrics", host.ports.metrics)]
    return ports.compactMap { use, port in
      let address = use == "metrics" ? host.address.loopback : host.address
      guard seen.listens(on: NetworkEndpoint(address: address, port: port)), !own.values.contains(port) else {
        return nil
      }
      return Finding(
        .error, code: "host.port-taken", host: host.name, what: "port \(port), the \(use) port, is taken on \(address)",
        why: "another program listens there",
        fix: "stop that program (ss -ltnp shows it), or set ports.\(use) of this host")
    }
  }

  /// Clients keep using the old port.
  private func changedClientPort(_ host: HostSpec, _ seen: ObservedHost) -> Finding? {
    guard seen.record(host.layout)?.isFounded == true, let old = Self.ownPorts(host, seen)["client"],
      old != host.ports.client
    else { return nil }
    return Finding(
      .warning, code: "member.client-port", host: host.name,
      what: "the client port of \(host.name) changes from \(old) to \(host.ports.client)",
      why: "clients that know the old one can no longer reach this member",
      fix: "give them the new endpoints afterwards: quorate export kubeadm prints them for a kube-apiserver")
  }

  /// The ports in the member's manifest, by their use; empty if none can be read.
  private static func ownPorts(_ host: HostSpec, _ seen: ObservedHost) -> [String: UInt16] {
    let layout = host.layout
    for path in [layout.memberUnit, layout.staticPodManifest] {
      guard let text = seen.answers.file(path).text else { continue }
      let flags = MemberManifest(text).flags
      let listeners = ["client": "advertise-client-urls", "peer": "listen-peer-urls", "metrics": "listen-metrics-urls"]
      let ports = listeners.compactMapValues { flag in
        flags[flag]?.split(separator: ",").first.flatMap { NetworkEndpoint(url: String($0)) }?.port
      }
      if !ports.isEmpty { return ports }
    }
    return [:]
  }
}

extension IPAddress {
  /// Whether it means something on its own link alone (RFC 3927, RFC 4291 section 2.5.6).
  fileprivate var isLinkLocal: Bool {
    isV6 ? bytes[0] == 0xFE && bytes[1] & 0xC0 == 0x80 : bytes[0] == 169 && bytes[1] == 254
  }
}

extension String {
  /// An address or a DNS name as written in a YAML list, where `*` and `:` have other meanings.
  fileprivate var inYAMLList: String { contains("*") || contains(":") ? "\"\(self)\"" : self }
}
