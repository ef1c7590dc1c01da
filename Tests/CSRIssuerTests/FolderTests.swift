import QuorateContracts
import Testing

@testable import CSRIssuer

/// The folder in which requests are left.
@Suite struct FolderTests {
  private struct NoSecrets: SecretSource {
    func secret(_ request: SecretRequest) async -> SecretBytes? { nil }
  }

  @Test(arguments: [
    ("~/requests", OperatorPath.home + "/requests"), ("./requests", "/srv/prod/requests"),
    ("requests", "/srv/prod/requests"), ("/srv/requests", "/srv/requests"),
  ])
  func `The folder of requests is named like every other path of the operator`(_ text: String, _ path: String) throws {
    guard case .certIssuer(let make) = CSRIssuer.registration.make else {
      Issue.record("no issuer")
      return
    }
    let issuer = try make(
      .object(["folder": .string(text)]), PluginContext(baseFolder: "/srv/prod", secrets: NoSecrets()))
    #expect((issuer as? CSRIssuer)?.folder == path)
  }
}
