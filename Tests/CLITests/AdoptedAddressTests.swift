import QuorateBundle
import Testing

@testable import quorate

/// The hosts that `quorate adopt` is given.
@Suite struct AdoptedAddressTests {
  @Test func `Hosts that share one address get different names, from their ports`() throws {
    let logins = HostSpec.named(try LoginOptions.logins(of: ["root@gw:2201", "root@gw:2202", "root@node3"]))
    #expect(logins.map(\.name) == ["gw port 2201", "gw port 2202", "node3"])
    #expect(logins.map(\.endpoint.host) == ["gw", "gw", "node3"])
  }

  @Test func `A host named twice is refused`() {
    #expect(throws: (any Error).self) { try LoginOptions.logins(of: ["gw:2201", "root@gw:2201"]) }
  }
}
