import Glibc
import Testing

@testable import QuorateCore

/// Problems with a host's addresses and ports are found before anything is stopped.
@Suite struct HostNetworkTests {
  private static let addresses = """
    1: lo    inet 127.0.0.1/8 scope host lo\\       valid_lft forever preferred_lft forever
    2: eth0    inet 10.0.0.1/24 brd 10.0.0.255 scope global eth0\\       valid_lft forever preferred_lft forever
    2: eth0    inet6 fe80::1/64 scope link \\       valid_lft forever preferred_lft forever
    3: eth1    inet 192.168.7.1/24 scope global eth1\\       valid_lft forever preferred_lft forever

    """

  private let inputs = PlannerInputs()

  private func answers(_ network: String?, listening: [String] = [], unit: String? = nil) -> ProbeAnswers {
    var answers = ProbeAnswers()
    if let network {
      answers.byKey[HostNetwork.probe(peers: []).key] = .command(status: 0, output: Array(network.utf8))
    }
    let table = listening.enumerated().map { " \($0): \($1) 00000000:0000 0A 0" }
    answers.byKey["/proc/net/tcp"] = .file(inputs.seen((["head"] + table).joined(separator: "\n")))
    if let unit { answers.byKey["/etc/kubernetes/quorate/member.unit"] = .file(inputs.seen(unit)) }
    return answers
  }

  /// The findings about the host `a`, 10.0.0.1.
  private func findings(
    _ answers: ProbeAnswers, record: MemberRecord? = nil, change: (inout HostSpec) -> Void = { _ in }
  ) -> [Finding] {
    var spec = inputs.input().spec
    change(&spec.hosts[0])
    var answers = answers
    let layout = spec.hosts[0].layout
    if let record {
      answers.byKey[layout.memberRecord] = .file(inputs.seen(String(decoding: record.json, as: UTF8.self)))
      answers.byKey[layout.dataFolder + "/member/"] = .folder(["snap", "wal"])
      answers.byKey[layout.walFolder + "/"] = .folder(["0000000000000000-0000000000000000.wal"])
    }
    let identity = ClusterIdentity(spec: spec, records: record.map { ["a": $0] } ?? [:], newToken: "t")
    return Preflight(spec: spec, observed: ["a": ObservedHost(name: "a", answers: answers)], identity: identity)
      .findings
  }

  private let founded = MemberRecord(
    cluster: "prod", member: "a", token: "t", clusterID: "1", memberID: "2", serviceManager: "s")

  @Test func `An address that the host does not have is an error in the plan`() throws {
    let network = answers(Self.addresses)
    #expect(findings(network).isEmpty)
    let other = try #require(IPAddress("203.0.113.7"))
    let finding = try #require(findings(network) { $0.address = other }.first)
    #expect(finding.severity == .error && finding.code == "host.address-missing")
    #expect(finding.what == "a does not have the address 203.0.113.7")
    #expect(finding.why.hasSuffix("the host has 10.0.0.1, 192.168.7.1"))
    // A host that does not report its addresses, and one that listens at the address anyway.
    #expect(findings(answers(nil)) { $0.address = other }.isEmpty)
    #expect(findings(answers(Self.addresses, listening: ["077100CB:1F90"])) { $0.address = other }.isEmpty)
  }

  @Test func `An address from which peers accept no connection is reported with the SAN that it needs`() throws {
    let routes = """
      to 10.0.0.2
      10.0.0.2 dev eth1 src 192.168.7.1 uid 0 \\    cache
      to 10.0.0.3
      10.0.0.3 dev eth0 src 10.0.0.1 uid 0 \\    cache

      """
    let network = answers(Self.addresses + routes)
    let finding = try #require(findings(network).first)
    #expect(finding.severity == .error && finding.code == "host.peer-source")
    #expect(finding.what == "a reaches b from 192.168.7.1, not from its `address` 10.0.0.1")
    #expect(finding.fix == "add it to the host's entry: `peerSANs: [192.168.7.1]`")
    #expect(findings(network) { $0.peerSANs = ["192.168.7.1"] }.isEmpty)
    #expect(findings(network, record: founded).map(\.severity) == [.warning])
  }

  @Test func `Several addresses that peers would refuse become one line for the configuration, in valid YAML`()
    throws
  {
    let routes = """
      to 10.0.0.2
      10.0.0.2 dev eth1 src 192.168.7.1 uid 0 \\    cache
      to 10.0.0.3
      10.0.0.3 dev eth0 src fd00::7 uid 0 \\    cache

      """
    let finding = try #require(
      findings(answers(Self.addresses + routes)) { $0.peerSANs = ["*.example.com"] }.first)
    #expect(finding.what == "a reaches b from 192.168.7.1 and c from fd00::7, not from its `address` 10.0.0.1")
    #expect(
      finding.fix
        == #"add them to the host's entry: `peerSANs: ["*.example.com", 192.168.7.1, "fd00::7"]`"#)
  }

  @Test func `If a host lacks its address, no other finding about its addresses follows`() throws {
    let routes = "to 10.0.0.2\n10.0.0.2 dev eth0 src 10.0.0.1 uid 0\n"
    let other = try #require(IPAddress("203.0.113.7"))
    let found = findings(answers(Self.addresses + routes)) { $0.address = other }
    #expect(found.map(\.code) == ["host.address-missing"])
  }

  @Test func `Hosts are asked for their network unless all members are on loopback`() {
    let here = ["a", "b"].map { HostSpec(name: $0, address: .loopbackV4) }
    let there = HostSpec(name: "c", address: IPAddress("10.0.0.3") ?? .loopbackV4)
    #expect(HostNetwork.probes(for: here[0], among: here).isEmpty)
    #expect(HostNetwork.probes(for: here[0], among: here + [there]).count == 1)
    #expect(HostNetwork.probes(for: there, among: here).count == 1)
  }

  @Test func `A host without iproute2 still reports its addresses and the one it sends from`() async throws {
    // The test's own peer. Nothing is sent to it.
    let peer = socket(AF_INET, Int32(SOCK_DGRAM.rawValue), 0)
    try #require(peer >= 0)
    defer { close(peer) }
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = in_addr_t(0x7F00_0001).bigEndian
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    let isBound = withUnsafeMutablePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(peer, $0, length) == 0 && getsockname(peer, $0, &length) == 0
      }
    }
    try #require(isBound)
    let port = UInt16(bigEndian: address.sin_port)
    try await TemporaryFolder.with { folder in
      try await folder.writeProgram("ip", "#!/bin/sh\nexit 127\n")
      let session = HostSession(
        host: HostSpec(name: "here", address: .loopbackV4), transport: ShellTransport(folder: folder.path),
        opened: OpenReply(connection: ConnectionHandle(id: 1)))
      let seen = try await Survey([HostNetwork.probe(peers: [.loopbackV4], port: port)]).observe(
        session, toolkit: AuthoritiesByName(), wallClock: { 0 })
      let network = try #require(HostNetwork(seen.answers))
      #expect(network.addresses.contains(.loopbackV4))
      #expect(network.sources == [.loopbackV4: .loopbackV4])
    }
  }

  @Test func `If another program has the new port, that is found before the member is stopped`() throws {
    let unit = """
      argument=--advertise-client-urls=https://10.0.0.1:2379
      argument=--listen-metrics-urls=http://127.0.0.1:2381
      argument=--listen-peer-urls=https://10.0.0.1:2380

      """
    // 2379, 2380 and 2381 belong to the member, 9999 to another program.
    let own = ["0100000A:094B", "0100000A:094C", "0100007F:094D", "00000000:270F"]
    let running = answers(Self.addresses, listening: own, unit: unit)
    #expect(findings(running, record: founded).isEmpty)
    let taken = findings(running, record: founded) { $0.ports.client = 9999 }
    #expect(taken.map(\.code) == ["host.port-taken", "member.client-port"])
    #expect(taken.first?.what == "port 9999, the client port, is taken on 10.0.0.1")
    #expect(findings(running, record: founded) { $0.ports.peer = 9999 }.map(\.code) == ["host.port-taken"])
    let free = findings(running, record: founded) { $0.ports.client = 9998 }
    #expect(free.map(\.severity) == [.warning])
    #expect(free.first?.what == "the client port of a changes from 2379 to 9998")
  }
}
