import LoadedPlugins
import OpenSSHTransport
import QuorateContracts
import QuorateTesting
import SSHTestHost
import Testing

@Suite(.enabled(if: TestHost.isAvailable)) struct OpenSSHConformanceTests {
  @Test(arguments: TransportConformance.checks)
  func `It keeps the contract of transports`(_ check: TransportConformance.Check) async throws {
    let server = try await TestHost.shared.server()
    try await TransportConformance(endpoint: server.endpoint, largeCount: EveryTest.largeCount) {
      try OpenSSHTransport.forTests(server)
    }.run(check)
  }

  @Test(arguments: TransportConformance.lossChecks)
  func `It notices a broken connection`(_ check: TransportConformance.Check) async throws {
    let server = try await TestHost.shared.server()
    let relay = try await Relay(to: server)
    defer { relay.stop() }
    try await TransportConformance(endpoint: relay.endpoint, cut: { relay.cut() }) {
      try OpenSSHTransport.forTests(server)
    }.run(check)
  }

  @Test(.enabled(if: EveryTest.isAsked), arguments: TransportConformance.checks.filter { !$0.isLarge })
  func `It also works on a host that answers slowly`(_ check: TransportConformance.Check) async throws {
    let server = try await TestHost.shared.server()
    let relay = try await Relay(to: server, milliseconds: 30)
    defer { relay.stop() }
    try await TransportConformance(endpoint: relay.endpoint) { try OpenSSHTransport.forTests(server) }.run(check)
  }

  @Test(
    .enabled(if: TestHost.hasUsers),
    arguments: ["csh"].andInFull(["banner", "fish"]), TransportConformance.checks.filter { !$0.isLarge })
  func `It also works with any login shell and its output, and with umask 077`(
    _ user: String, _ check: TransportConformance.Check
  ) async throws {
    let server = try await TestHost.shared.server()
    try await TransportConformance(endpoint: server.endpoint(user: user)) { try OpenSSHTransport.forTests(server) }
      .run(check)
  }

  @Test(
    .enabled(if: TestHost.hasUsers), arguments: ["ro"].andInFull(["noexec"]),
    TransportConformance.checks.filter { !$0.isLarge })
  func `It also works if /tmp cannot be used`(_ mount: String, _ check: TransportConformance.Check) async throws {
    let server = try await TestHost.shared.server(temporary: mount)
    try await TransportConformance(endpoint: server.endpoint) { try OpenSSHTransport.forTests(server) }.run(check)
  }

  @Test(
    .enabled(if: TestHost.hasUsers), arguments: ["asked"].andInFull(["free", "askedfish", "askedcsh"]),
    TransportConformance.checks.filter { !$0.isLarge })
  func `It also works as root through sudo, with and without a password`(
    _ user: String, _ check: TransportConformance.Check
  ) async throws {
    let server = try await TestHost.shared.server()
    try await TransportConformance(endpoint: server.endpoint(user: user)) {
      try OpenSSHTransport.forTests(
        server, ["become": .string("sudo")], secrets: TestSecrets(password: TestHost.password))
    }.run(check)
  }

  @Test(arguments: TransportConformance.checks.filter { $0.description.contains("stream") })
  func `If sshd forwards no streams, it opens them through a program on the host`(_ check: TransportConformance.Check)
    async throws
  {
    let server = try await TestHost.shared.server(["AllowTcpForwarding no"])
    try await TransportConformance(endpoint: server.endpoint) { try OpenSSHTransport.forTests(server) }.run(check)
  }

  @Test(
    .enabled(if: EveryTest.isAsked && LoadedPlugin.isBuilt("openssh")), arguments: [false, true],
    TransportConformance.checks)
  func `It also keeps it when loaded from its library`(isolated: Bool, _ check: TransportConformance.Check) async throws
  {
    let server = try await TestHost.shared.server()
    try await TransportConformance(endpoint: server.endpoint, largeCount: 50_000_000) {
      LoadedPlugin.transport(
        "openssh", isolated: isolated, OpenSSHTransport.settingsForTests, baseFolder: server.folder)
    }.run(check)
  }

  @Test(
    .enabled(if: TestHost.hasUsers && LoadedPlugin.isBuilt("openssh")), arguments: [false, true],
    TransportConformance.checks.filter { !$0.isLarge })
  func `It asks for sudo's password through its library`(isolated: Bool, _ check: TransportConformance.Check)
    async throws
  {
    let server = try await TestHost.shared.server()
    try await TransportConformance(endpoint: server.endpoint(user: "asked")) {
      LoadedPlugin.transport(
        "openssh", isolated: isolated, OpenSSHTransport.settingsForTests.merging(["become": .string("sudo")]) { $1 },
        baseFolder: server.folder, secrets: TestSecrets(password: TestHost.password))
    }.run(check)
  }
}

extension OpenSSHTransport {
  static let settingsForTests: [String: SettingsValue] = [
    "identityFile": .string("id_ed25519"), "configFile": .string("none"),
    "knownHosts": .string("known_hosts"), "options": .list([.string("IdentityAgent=none")]),
  ]

  /// A transport that knows the test host and its key.
  static func forTests(
    _ server: TestHost.Server, _ settings: [String: SettingsValue] = [:], options: [String] = [],
    secrets: TestSecrets = TestSecrets()
  ) throws -> OpenSSHTransport {
    var all = settingsForTests
    all["options"] = .list((["IdentityAgent=none"] + options).map { .string($0) })
    all.merge(settings) { $1 }
    return try OpenSSHTransport(
      settings: .object(all), context: PluginContext(baseFolder: server.folder, secrets: secrets))
  }
}
