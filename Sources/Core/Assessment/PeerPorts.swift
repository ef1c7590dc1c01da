/// Finds the members that a firewall keeps apart, by connecting from each host to the peer ports of the others.
struct PeerPorts {
  let assessment: ClusterAssessment

  /// A connection from one host to the peer port of another.
  private struct Link: Hashable {
    var from: HostSpec
    var to: HostSpec
  }

  private static let id = "core.peer-ports"

  /// Connects to each address and port among the arguments, all at once. Prints both, the status, and the error.
  private static let connectText =
    #"while [ $# -gt 1 ]; do { o=$(timeout 3 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$1" "$2" 2>&1); "#
    + #"echo "$1 $2 $? ${o##*: }"; } & shift 2; done; wait"#

  /// The closed ports between these hosts and all others, before their members start. Nothing listens yet, so a refused
  /// connection counts as open: it has reached the host.
  func closed(beforeStarting names: Set<String>) async -> [Finding] { await closed(links(of: names)) }

  /// The closed ports between these hosts and all others, among the members that run.
  func closed(around names: Set<String>) async -> [Finding] {
    let links = links(of: names)
    let seen = await look(Dictionary(links.map { ($0.to.name, [TCPSockets.probe]) }) { first, _ in first })
    return await closed(links.filter { seen[$0.to.name]?.listens(on: $0.to.peerEndpoint) == true })
  }

  /// The client ports of hosts that are closed to nodes, before these hosts' members start.
  func closedClientPorts(of hosts: [HostSpec], to nodes: [HostSpec]) async -> [Finding] {
    let links = hosts.flatMap { host in
      var listener = host
      listener.ports.peer = host.ports.client
      return nodes.map { Link(from: $0, to: listener) }
    }
    return await closed(links, between: "from the control-plane nodes to the members")
  }

  private func links(of names: Set<String>) -> [Link] {
    let hosts = assessment.settings.spec.hosts.filter { assessment.sessions[$0.name] != nil }
    return hosts.flatMap { from in
      hosts.filter { $0 != from && (names.contains(from.name) || names.contains($0.name)) }.map {
        Link(from: from, to: $0)
      }
    }
  }

  /// A link must fail twice: a packet may be lost, and a member may be restarting.
  private func closed(_ links: [Link], between ends: String = "between all members, in both directions") async
    -> [Finding]
  {
    let first = await faults(links)
    let faults = await faults(links.filter { first[$0] != nil })
    return assessment.settings.spec.hosts.compactMap { host in
      let own = links.filter { $0.from == host && faults[$0] != nil }
      guard !own.isEmpty else { return nil }
      let ports = Set(own.map(\.to.ports.peer)).sorted()
      let peers = ports.map { port in
        "\(own.filter { $0.to.ports.peer == port }.map(\.to.name).joined(separator: ", ")) on \(port)"
      }
      return Finding(
        .error, code: .hostPeerPort, host: host.name,
        what: "\(host.name) cannot reach \(peers.joined(separator: " or "))",
        why: own.map { "\($0.to.peerEndpoint) \(faults[$0] ?? "")" }.joined(separator: "; "),
        fix: "allow TCP port \(ports.map { "\($0)" }.joined(separator: " and ")) \(ends) "
          + "(security group, firewall), then run the same command again")
    }
  }

  /// Why links fail. A link that could not be tried is not among them.
  private func faults(_ links: [Link]) async -> [Link: String] {
    var probes = Dictionary(links.map { ($0.to.name, [TCPSockets.probe]) }) { first, _ in first }
    for (name, own) in Dictionary(grouping: links, by: \.from.name) {
      let peers = own.flatMap { ["\($0.to.address)", "\($0.to.ports.peer)"] }
      probes[name, default: []].append(
        .command(id: Self.id, HostCommand(["sh", "-c", Self.connectText, "quorate"] + peers, timeoutSeconds: 10)))
    }
    let seen = await look(probes)
    var faults: [Link: String] = [:]
    for link in links {
      let start = "\(link.to.address) \(link.to.ports.peer) "
      let lines = seen[link.from.name]?.answers.output(Self.id)?.split(separator: "\n") ?? []
      guard let line = lines.first(where: { $0.hasPrefix(start) }) else { continue }
      faults[link] = Self.fault(
        line.dropFirst(start.count), isListening: seen[link.to.name]?.listens(on: link.to.peerEndpoint) == true)
    }
    return faults
  }

  /// What the status and the error of one attempt mean; nil if they do not prove that the port is closed.
  static func fault(_ answer: Substring, isListening: Bool) -> String? {
    if answer.hasPrefix("124") { return "times out" }
    if answer.hasSuffix("Connection refused") {
      return isListening ? "refuses the connection, although the member listens there" : nil
    }
    let errors = ["No route to host", "Network is unreachable", "Permission denied", "Operation not permitted"]
    return errors.first { answer.hasSuffix($0) }.map { "fails with \"\($0)\"" }
  }

  private func look(_ probes: [String: [Probe]]) async -> [String: ObservedHost] {
    var observed: [String: ObservedHost] = [:]
    for case (let host, .success(let seen)) in await assessment.look(probes) { observed[host.name] = seen }
    return observed
  }
}
