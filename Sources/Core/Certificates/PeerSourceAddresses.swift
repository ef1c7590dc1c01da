/// The source addresses of the members' peer connections. Behind address translation, or
/// on a host with several addresses, that may be another one than the member advertises; a member refuses a peer whose
/// address is not in its certificate (etcd `client/pkg/transport/listener_tls.go`, `checkCertSAN`).
struct PeerSourceAddresses {
  /// One member's address as another one sees it.
  struct Source: Hashable {
    var address: IPAddress
    /// The host that sees it.
    var by: String
  }

  /// The addresses at which others see each host's member, sorted.
  private(set) var byHost: [String: [Source]] = [:]

  /// Matches the two ends of each connection: one host's remote end is the other's local end. If only the port
  /// matches, the address was translated on the way.
  init(hosts: [HostSpec], observed: [String: ObservedHost]) {
    let connections = observed.mapValues { TCPSockets($0.answers)?.connections ?? [] }
    for from in hosts {
      var seen: Set<Source> = []
      for to in hosts where to.name != from.name {
        let outgoing = (connections[from.name] ?? []).filter { $0.remote == to.peerEndpoint }.map(\.local)
        let incoming = (connections[to.name] ?? []).filter { $0.local == to.peerEndpoint }.map(\.remote)
        for end in outgoing {
          if incoming.contains(end) {
            seen.insert(Source(address: end.address, by: to.name))
          } else {
            let same = incoming.filter { $0.port == end.port }
            if same.count == 1 { seen.insert(Source(address: same[0].address, by: to.name)) }
          }
        }
      }
      byHost[from.name] = seen.sorted { ("\($0.address)", $0.by) < ("\($1.address)", $1.by) }
    }
  }
}
