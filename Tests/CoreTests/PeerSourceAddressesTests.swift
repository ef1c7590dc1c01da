import Testing

@testable import QuorateCore

@Suite struct PeerSourceAddressesTests {
  private static let heading = "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid\n"

  /// A line of `/proc/net/tcp`: addresses as four bytes, the last one first.
  private static func line(_ local: String, _ remote: String, state: String = "01") -> String {
    "   0: \(local) \(remote) \(state) 00000000:00000000 00:00000000 00000000     0        0 1 1\n"
  }

  private static func host(_ index: Int) -> HostSpec {
    HostSpec(name: "infra\(index)", address: IPAddress(bytes: [10, 0, 0, UInt8(index + 1)]) ?? .loopbackV4)
  }

  private static func sources(_ tables: [String]) -> PeerSourceAddresses {
    let hosts = tables.indices.map(host)
    let observed = zip(hosts, tables).map { host, table in
      (
        host.name,
        ObservedHost(
          name: host.name,
          answers: ProbeAnswers([
            "/proc/net/tcp": .file(ObservedFile(kind: .regular, content: Array((heading + table).utf8)))
          ]))
      )
    }
    return PeerSourceAddresses(hosts: hosts, observed: Dictionary(observed) { $1 })
  }

  // 0100000A is 10.0.0.1, 0200000A is 10.0.0.2, 090000C0 is 192.0.0.9; 094C is 2380.

  @Test func `A member is seen at the address that reaches the others`() {
    let sources = Self.sources([
      Self.line("0100000A:C350", "0200000A:094C"), Self.line("0200000A:094C", "0100000A:C350"),
    ])
    #expect(sources.byHost["infra0"]?.map { "\($0.address) by \($0.by)" } == ["10.0.0.1 by infra1"])
    #expect(sources.byHost["infra1"] == [])
  }

  @Test func `If an address was translated on the way, the other end's view counts`() {
    let sources = Self.sources([
      Self.line("0100000A:C350", "0200000A:094C"), Self.line("0200000A:094C", "090000C0:C350"),
    ])
    #expect(sources.byHost["infra0"]?.map { "\($0.address) by \($0.by)" } == ["192.0.0.9 by infra1"])
  }

  @Test func `If two connections could match, nothing is concluded`() {
    let sources = Self.sources([
      Self.line("0100000A:C350", "0200000A:094C"),
      Self.line("0200000A:094C", "090000C0:C350") + Self.line("0200000A:094C", "080000C0:C350"),
    ])
    #expect(sources.byHost["infra0"] == [])
  }

  @Test func `A socket that only listens, or serves clients, is not a peer`() {
    let sources = Self.sources([
      Self.line("0100000A:C350", "0200000A:094C", state: "06") + Self.line("0100000A:C351", "0200000A:094B"),
      Self.line("0200000A:094C", "00000000:0000", state: "0A") + Self.line("0200000A:094B", "0100000A:C351"),
    ])
    #expect(sources.byHost["infra0"] == [])
  }
}
