import LoadedPlugins
import LocalTransport
import QuorateContracts
import QuorateTesting
import Testing

@Suite struct LocalConformanceTests {
  @Test(arguments: TransportConformance.checks)
  func `It keeps the contract of transports`(_ check: TransportConformance.Check) async throws {
    try await TransportConformance(endpoint: HostEndpoint(host: "localhost"), largeCount: EveryTest.largeCount) {
      LocalTransport(settings: .object([:]), context: PluginContext(baseFolder: "/", secrets: NoSecrets()))
    }.run(check)
  }

  @Test(.enabled(if: LoadedPlugin.isBuilt("local")), arguments: [false, true], TransportConformance.checks)
  func `It also keeps it when loaded from its library`(isolated: Bool, _ check: TransportConformance.Check) async throws
  {
    try await TransportConformance(endpoint: HostEndpoint(host: "localhost"), largeCount: 50_000_000) {
      LoadedPlugin.transport("local", isolated: isolated)
    }.run(check)
  }
}

struct NoSecrets: SecretSource {
  func secret(_ request: SecretRequest) async -> SecretBytes? { nil }
}
