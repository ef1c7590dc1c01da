import LoadedPlugins
import QuorateContracts
import QuorateTesting
import SSHTestHost
import SSHTransport
import Testing

@Suite(.enabled(if: TestHost.isAvailable)) struct SSHConformanceTests {
  @Test(arguments: TransportConformance.checks)
  func `It keeps the contract of transports`(_ check: TransportConformance.Check) async throws {
    let server = try await TestHost.shared.server()
    try await TransportConformance(endpoint: server.endpoint, largeCount: EveryTest.largeCount) {
      try SSHTransport.forTests(server)
    }.run(check)
  }

  @Test(arguments: TransportConformance.lossChecks)
  func `It notices a broken connection`(_ check: TransportConformance.Check) async throws {
    let server = try await TestHost.shared.server()
    let relay = try await Relay(to: server)
    defer { relay.stop() }
    try await TransportConformance(endpoint: relay.endpoint, cut: { relay.cut() }) {
      try SSHTransport.forTests(server)
    }.run(check)
  }

  @Test(.enabled(if: EveryTest.isAsked), arguments: TransportConformance.checks.filter { !$0.isLarge })
  func `It also works on a host that answers slowly`(_ check: TransportConformance.Check) async throws {
    let server = try await TestHost.shared.server()
    let relay = try await Relay(to: server, milliseconds: 30)
    defer { relay.stop() }
    try await TransportConformance(endpoint: relay.endpoint) { try SSHTransport.forTests(server) }.run(check)
  }

  @Test(
    .enabled(if: TestHost.hasUsers), arguments: ["ro"].andInFull(["noexec"]),
    TransportConformance.checks.filter { !$0.isLarge })
  func `It also works if /tmp cannot be used`(_ mount: String, _ check: TransportConformance.Check) async throws {
    let server = try await TestHost.shared.server(temporary: mount)
    try await TransportConformance(endpoint: server.endpoint) { try SSHTransport.forTests(server) }.run(check)
  }

  /// With socat, and with bash alone.
  @Test(arguments: [nil, "bashonly"], TransportConformance.checks.filter { $0.description.contains("stream") })
  func `If sshd forwards no streams, it opens them through a program on the host`(
    _ path: String?, _ check: TransportConformance.Check
  ) async throws {
    let folder = try await TestHost.shared.folder()
    let server = try await TestHost.shared.server(
      ["AllowTcpForwarding no"] + (path.map { ["SetEnv PATH=\(folder)/\($0)"] } ?? []))
    try await TransportConformance(endpoint: server.endpoint) { try SSHTransport.forTests(server) }.run(check)
  }

  @Test(
    .enabled(if: TestHost.hasUsers),
    arguments: ["csh"].andInFull(["banner", "fish"]), TransportConformance.checks.filter { !$0.isLarge })
  func `It also works with any login shell and its output, and with umask 077`(
    _ user: String, _ check: TransportConformance.Check
  )
    async throws
  {
    let server = try await TestHost.shared.server()
    try await TransportConformance(endpoint: server.endpoint(user: user)) { try SSHTransport.forTests(server) }
      .run(check)
  }

  @Test(
    .enabled(if: TestHost.hasUsers),
    arguments: ["askedfish"].andInFull(["free", "asked", "askedcsh", "askedbanner"]),
    TransportConformance.checks.filter { !$0.isLarge })
  func `It also works as root through sudo, with and without a password`(
    _ user: String, _ check: TransportConformance.Check
  ) async throws {
    let server = try await TestHost.shared.server()
    try await TransportConformance(endpoint: server.endpoint(user: user)) {
      try SSHTransport.forTests(server, ["become": .string("sudo")], secrets: TestSecrets(password: TestHost.password))
    }.run(check)
  }

  @Test(
    .enabled(if: EveryTest.isAsked && LoadedPlugin.isBuilt("ssh")), arguments: [false, true],
    TransportConformance.checks)
  func `It also keeps it when loaded from its library`(isolated: Bool, _ check: TransportConformance.Check) async throws
  {
    let server = try await TestHost.shared.server()
    try await TransportConformance(endpoint: server.endpoint, largeCount: 50_000_000) {
      LoadedPlugin.transport(
        "ssh", isolated: isolated, SSHTransport.settingsForTests, baseFolder: server.folder)
    }.run(check)
  }

  @Test(
    .enabled(if: TestHost.hasUsers && LoadedPlugin.isBuilt("ssh")), arguments: [false, true],
    TransportConformance.checks.filter { !$0.isLarge })
  func `It asks for sudo's password through its library`(isolated: Bool, _ check: TransportConformance.Check)
    async throws
  {
    let server = try await TestHost.shared.server()
    try await TransportConformance(endpoint: server.endpoint(user: "asked")) {
      LoadedPlugin.transport(
        "ssh", isolated: isolated, SSHTransport.settingsForTests.merging(["become": .string("sudo")]) { $1 },
        baseFolder: server.folder, secrets: TestSecrets(password: TestHost.password))
    }.run(check)
  }
}

extension SSHTransport {
  static let settingsForTests: [String: SettingsValue] = [
    "identityFile": .string("id_ed25519"), "knownHosts": .string("known_hosts"), "agent": .boolean(false),
  ]

  /// A transport that knows the test host and its key.
  static func forTests(
    _ server: TestHost.Server, _ settings: [String: SettingsValue] = [:], secrets: TestSecrets = TestSecrets()
  ) throws -> SSHTransport {
    var all = settingsForTests
    all.merge(settings) { $1 }
    return try SSHTransport(
      settings: .object(all), context: PluginContext(baseFolder: server.folder, secrets: secrets))
  }
}
