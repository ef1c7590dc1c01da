import CommandTransport
import LoadedPlugins
import QuorateContracts
import QuorateTesting
import SSHTestHost
import Testing

@Suite struct CommandConformanceTests {
  private static let small = TransportConformance.checks.filter { !$0.isLarge }
  private static let here = HostEndpoint(host: "localhost")

  @Test(arguments: TransportConformance.checks)
  func `It keeps the contract of transports`(_ check: TransportConformance.Check) async throws {
    try await TransportConformance(endpoint: Self.here, largeCount: EveryTest.largeCount) {
      try CommandTransport(through: Wrappers.keeping)
    }.run(check)
  }

  @Test(.enabled(if: EveryTest.isAsked && LoadedPlugin.isBuilt("command")), arguments: [false, true], small)
  func `It also keeps it when loaded from its library`(isolated: Bool, _ check: TransportConformance.Check) async throws
  {
    try await TransportConformance(endpoint: Self.here) {
      LoadedPlugin.transport("command", isolated: isolated, ["through": .list(Wrappers.keeping.map { .string($0) })])
    }.run(check)
  }

  @Test(.enabled(if: EveryTest.isAsked && TestHost.hasUsers), arguments: ["csh", "asked"], small)
  func `It also keeps it through ssh, with another login shell or with a password for sudo`(
    _ user: String, _ check: TransportConformance.Check
  ) async throws {
    let server = try await TestHost.shared.server()
    try await TransportConformance(endpoint: server.endpoint) {
      try CommandTransport(
        through: Wrappers.ssh(server, user: user), sudo: user == "asked", password: TestHost.password)
    }.run(check)
  }

  @Test(.enabled(if: TestHost.isAvailable), arguments: TransportConformance.lossChecks)
  func `It notices a broken connection`(_ check: TransportConformance.Check) async throws {
    let server = try await TestHost.shared.server()
    let relay = try await Relay(to: server)
    defer { relay.stop() }
    try await TransportConformance(endpoint: relay.endpoint, cut: { relay.cut() }) {
      try CommandTransport(through: Wrappers.ssh(server, port: relay.port))
    }.run(check)
  }
}
