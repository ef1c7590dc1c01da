/// A host's addresses, and its source address towards each other member.
///
/// Asked in the survey's one command: of iproute2 at once, of another `ip` one by one, or of the kernel if the host has none.
struct HostNetwork: Sendable, Hashable {
  /// The addresses of its interfaces.
  var addresses: Set<IPAddress> = []
  /// The address that a connection to a peer comes from, by the peer's address.
  var sources: [IPAddress: IPAddress] = [:]

  private static let id = "core.network"

  /// The question for a host; none if all members are on loopback, where every address is there and is its own source.
  static func probes(for host: HostSpec, among hosts: [HostSpec]) -> [Probe] {
    let peers = hosts.filter { $0.name != host.name }.map(\.address)
    return (peers + [host.address]).allSatisfy(\.isLoopback) ? [] : [probe(peers: peers)]
  }

  /// The question. The texts are constants, the port and the peers are arguments.
  ///
  /// - Parameter port: Any port of the peers. Nothing is sent to it.
  static func probe(peers: [IPAddress], port: UInt16 = MemberPorts().peer) -> Probe {
    .command(
      id: id,
      HostCommand(
        [
          "sh", "-c",
          #"PATH=$PATH:/usr/sbin:/sbin; t=$1 q=$2; shift 2; "#
            + #"ask() { echo address show; for p; do echo "route get $p"; done; }; "#
            + #"o=$(ask "$@" 2>/dev/null | ip -force -o -batch - 2>/dev/null); "#
            + #"if [ -n "$o" ]; then echo "$o"; elif ip -o address show 2>/dev/null; "#
            + #"then for p; do echo "to $p"; ip -o route get "$p"; done; else "#
            + #"sed -n '/|--/h;/\/32 host LOCAL/{g;s/.*-- /- inet /p}' /proc/net/fib_trie; "#
            + #"sed 's/ .*//;s/..../&:/g;s/:$//;s/^/- inet6 /' /proc/net/if_inet6; bash -c "$t" "$q" "$@"; fi; :"#,
          "sh", socketText, "\(port)",
        ] + peers.map(\.description), timeoutSeconds: 5))
  }

  /// Prints the kernel's lines about datagram sockets that are connected to the peers. Connecting one sends nothing, and
  /// gives it the address that the host would speak from (udp(7)).
  private static let socketText =
    #"for p; do { exec {f}<>"/dev/udp/$p/$0"; } 2>/dev/null; done; printf -v end ':%04X 01 ' "$0"; "#
    + #"grep -hF -- "$end" /proc/net/udp /proc/net/udp6; :"#

  /// Reads the answer; nil if the host did not give it.
  init?(_ answers: ProbeAnswers) {
    guard let output = answers.output(Self.id) else { return nil }
    var peer: IPAddress?
    for line in output.split(whereSeparator: \.isNewline) {
      let words = line.split(separator: " ", omittingEmptySubsequences: true)
      if words.first == "to", words.count == 2 {
        peer = IPAddress(String(words[1]))
      } else if let mark = words.firstIndex(of: "src"), mark + 1 < words.count {
        // The line begins with the peer's address, or with the kind of route and then the address.
        guard let peer = peer ?? words.prefix(2).lazy.compactMap({ IPAddress(String($0)) }).first else { continue }
        sources[peer] = IPAddress(String(words[mark + 1]))
      } else if peer == nil, let mark = words.firstIndex(where: { $0 == "inet" || $0 == "inet6" }),
        mark + 1 < words.count, let address = IPAddress(String(words[mark + 1].prefix { $0 != "/" }))
      {
        addresses.insert(address)
      }
    }
    for (local, remote) in SocketTable.connections(in: output) { sources[remote.address] = local.address }
    if addresses.isEmpty { return nil }
  }
}
