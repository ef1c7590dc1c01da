internal import QuoratePlan

/// What must hold among the hosts: their number, and that each is a machine of its own.
extension SpecAssembly {
  mutating func check(_ hosts: [HostDraft], allowEven: Bool, isListed: Bool) {
    // One `- ` too many makes two entries of a host, each without a key that it needs, which is reported at its place.
    let isSplit = zip(hosts, hosts.dropFirst()).contains { $0.address == nil && $1.name == nil && $1.address != nil }
    if isListed, !isSplit { checkNumber(hosts.count, allowEven: allowEven) }
    let alike = checkAddresses(hosts)
    checkListeners(hosts, except: alike)
    checkMachines(hosts, except: alike)
    checkReach(hosts)
  }

  private mutating func checkNumber(_ count: Int, allowEven: Bool) {
    let place = place("spec.hosts")
    if let added, added.isApart || count.isMultiple(of: 2) && !allowEven {
      let isEven = count.isMultiple(of: 2) && !allowEven
      findings.add(
        Finding(
          isEven ? .error : .warning, code: isEven ? FindingCode.configHostsEven.rawValue : "config.hosts.added",
          position: added.position,
          what: isEven
            ? "the cluster has an even number of members: \(count)" : "\(added.sentence), which makes \(count) members",
          why: isEven
            ? added.sentence : "an environment's host changes the one with the same name, but these names are new",
          fix: "if they should be the only hosts, write `replace: [hosts]` in the environment"
            + (isEven ? "; otherwise add or remove a host" : "")))
      if isEven { return }
    }
    switch count {
    case 0:
      findings.error(
        "hosts.none", at: place, "`spec.hosts` is empty", why: "a cluster has at least one member",
        fix: "name the hosts: `- {name: infra0, address: 10.0.0.6}`, one per line")
    case 1:
      findings.warning(
        "hosts.single", at: place, "the cluster has one member",
        why: "if its host fails, the cluster is lost; three members survive the loss of one",
        fix: "use three hosts for anything that must last")
    case _ where count.isMultiple(of: 2) && !allowEven:
      findings.error(
        FindingCode.configHostsEven.name, at: place, "the cluster has an even number of members: \(count)",
        why: count == 2
          ? "if either of the two fails, the cluster stops, so it is less safe than a single member"
          : "\(count) members survive the loss of \((count - 1) / 2), as \(count - 1) do, and more must agree",
        fix: "add or remove a host, or set `spec.allowEvenMembers: true`")
    case 2:
      findings.warning(
        FindingCode.configHostsEven.name, at: place, "the cluster has two members",
        why: "if either fails, the cluster stops",
        fix: "use three hosts for anything that must last")
    case 8...:
      findings.warning(
        "hosts.many", at: place, "the cluster has \(count) members",
        why: "every write waits for a majority of them; etcd's documentation advises at most seven",
        fix: "use three, five or seven hosts")
    default: break
    }
  }

  /// Hosts whose address and ports are all the same as an earlier one's: one mistake, reported once.
  private mutating func checkAddresses(_ hosts: [HostDraft]) -> Set<Int> {
    struct Listener: Hashable {
      var address: IPAddress
      var ports: MemberPorts
    }
    var first: [Listener: HostDraft] = [:]
    var alike: Set<Int> = []
    for host in hosts where host.portsAreKnown {
      guard let address = host.address else { continue }
      let listener = Listener(address: address, ports: host.ports)
      guard let other = first[listener] else {
        first[listener] = host
        continue
      }
      alike.insert(host.index)
      findings.error(
        "hosts.repeated-endpoint", at: place("\(host.path).address"),
        "hosts \(other.title) and \(host.title) have the same address and ports: "
          + "\(NetworkEndpoint(address: address, port: host.ports.client))",
        why: "the other one is in line \(place("\(other.path).address")?.line ?? 0)",
        fix: "correct the address, or give members on one machine their own ports and `root`")
    }
    return alike
  }

  /// Ports that two members on one machine both want.
  private mutating func checkListeners(_ hosts: [HostDraft], except alike: Set<Int>) {
    enum Machine: Hashable {
      case address(IPAddress)
      /// The login address; members with their own addresses share its loopback address.
      case login(String, UInt16)
    }
    struct Socket: Hashable {
      var machine: Machine
      var endpoint: NetworkEndpoint
    }
    var taken: [Socket: (host: HostDraft, use: String)] = [:]
    for host in hosts where !alike.contains(host.index) && host.portsAreKnown {
      guard let address = host.address else { continue }
      let machine = Machine.address(address.isLoopback ? .loopbackV4 : address)
      var uses = [
        (machine, "client", address, host.ports.client), (machine, "client", address.loopback, host.ports.client),
        (machine, "peer", address, host.ports.peer), (machine, "metrics", address.loopback, host.ports.metrics),
      ]
      // Without its own root, the finding is only that it is the same machine.
      if let login = login(of: host), host.root != nil {
        let machine = Machine.login(login.host, login.port)
        uses += [
          (machine, "client", address.loopback, host.ports.client),
          (machine, "metrics", address.loopback, host.ports.metrics),
        ]
      }
      var told: Set<String> = []
      for (machine, use, listening, port) in uses {
        let socket = Socket(machine: machine, endpoint: NetworkEndpoint(address: listening, port: port))
        guard let other = taken[socket], other.host.index != host.index else {
          if taken[socket] == nil { taken[socket] = (host, use) }
          continue
        }
        guard told.insert(use).inserted else { continue }
        findings.error(
          "hosts.port-conflict", at: place("\(host.path).ports.\(use)"),
          "the \(use) port of host \(host.title) is taken: "
            + "\(socket.endpoint) is the \(other.use) port of \(other.host.title)",
          why: machine == .address(address.isLoopback ? .loopbackV4 : address)
            ? "both have \(address.isLoopback ? "a loopback address" : "the address \(address)"): one machine"
            : "both are on one machine, and each member listens on its loopback address besides its own",
          fix: "give \(host.title) other `ports`, or correct its address")
      }
    }
  }

  /// Where the transport logs in to reach a host; nil if the transport does not say.
  private func login(of host: HostDraft) -> (host: String, port: UInt16)? {
    if let name = value["spec"]["transport"]["plugin"].string {
      let transports = schema.plugins(of: .transport)
      if transports.plugin(name, has: .runsOnThisMachine) { return ("", 0) }
      guard transports.plugin(name, has: .logsInAtEndpoint) else { return nil }
    }
    return host.endpoint.map { (IPAddress($0.host)?.description ?? $0.host.lowercased(), $0.port) }
  }

  /// Entries that log in to one machine and would write the same files there.
  private mutating func checkMachines(_ hosts: [HostDraft], except alike: Set<Int>) {
    struct Tree: Hashable {
      var host: String
      var port: UInt16
      var root: String
    }
    var first: [Tree: HostDraft] = [:]
    for host in hosts where !alike.contains(host.index) {
      guard let endpoint = host.endpoint else { continue }
      let name = IPAddress(endpoint.host)?.description ?? endpoint.host.lowercased()
      let tree = Tree(host: name, port: endpoint.port, root: host.root ?? "/")
      guard let other = first[tree] else {
        first[tree] = host
        continue
      }
      let login = IPAddress(endpoint.host).map { NetworkEndpoint(address: $0, port: endpoint.port).description }
      findings.error(
        "hosts.one-machine", at: place(host.path),
        "hosts \(other.title) and \(host.title) are one machine: both log in at "
          + "\(login ?? "\(endpoint.host):\(endpoint.port)"), with the same root",
        why: "they would write the same files", fix: "correct `ssh`, or give each a `root` of its own")
    }
  }

  /// Addresses that the others cannot reach.
  private mutating func checkReach(_ hosts: [HostDraft]) {
    let addressed = hosts.filter { $0.address != nil }
    let local = addressed.filter { $0.address?.isLoopback == true }
    if local.count != addressed.count {
      for host in local {
        guard let address = host.address else { continue }
        findings.error(
          "hosts.loopback", at: place("\(host.path).address"),
          "host \(host.title) has the loopback address \(address), but other hosts do not",
          why: "on another machine it means that machine", fix: "write the address that the other members reach")
      }
    }
    guard let first = addressed.first, let family = first.address?.isV6 else { return }
    if let other = addressed.first(where: { $0.address?.isV6 != family }) {
      findings.warning(
        "hosts.families", at: place("\(other.path).address"),
        "the members' addresses mix IPv4 and IPv6: \(first.title) and \(other.title) differ",
        why: "every member must reach every other one, so each host needs an address of both families",
        fix: "use one address family for all")
    }
  }
}
