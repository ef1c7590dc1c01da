import Foundation
import OpenSSLIssuer
import QuorateContracts
import QuoratePluginHost
import QuorateTesting
import QuoratePKI
import Testing

/// Issuers that return something other than what was requested. What a run does in that case is tested in
/// `Tests/EndToEnd`.
@Suite struct WrongCertificateTests {
  // The CA that one of them makes is valid from now on.
  private static let now = Instant(secondsSinceEpoch: Int64(Date().timeIntervalSince1970))

  @Test(arguments: [
    ("wrong-key", ["its public key is not the request's"]),
    ("extra-name", ["elsewhere.example"]),
    ("is-authority", ["CA:TRUE"]),
    ("outlives-authority", ["longer than its CA (", "longer than asked ("]),
    ("wrong-chain", ["not issued by this cluster's CA (CN=etcd-ca) but by CN=other-ca"]),
  ])
  func `Each wrong certificate is reported with exactly its own fault`(
    _ name: String, _ faults: [String]
  ) async throws {
    let toolkit = OpenSSLToolkit(clock: { Self.now })
    let plugin = try await CompiledPlugin(
      "Tests/PluginHostTests/Plugins/\(name).c", libraries: ["-lcrypto"])
    let issuer = CompiledPlugin.issuer("c-issuer") { () throws(PluginFault) in try await plugin.inChild() }
    let authority = try await OpenSSLIssuer().authority(
      AuthorityRequest(
        existing: nil,
        profile: AuthorityProfile(
          commonName: "etcd-ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256,
          notBefore: Self.now.advanced(bySeconds: -600), notAfter: Self.now.advanced(bySeconds: 87_600 * 3600)))
    ).material
    let profile = CertificateProfile(
      commonName: "infra0", dnsNames: ["infra0", "localhost"], addresses: [.loopbackV4], isServer: true, isClient: true,
      keyAlgorithm: .ecdsaP256)
    let pair = try #require(try await toolkit.makeKeys(for: [profile]).first)
    let request = IssueRequest(
      id: "infra0/server", csr: pair.csr, profile: profile, notBefore: Self.now.advanced(bySeconds: -300),
      notAfter: Self.now.advanced(bySeconds: 8_760 * 3600))
    let replies = try await issuer.issue(IssueBatch(authority: authority, requests: [request]))
    guard case .issued(let chain)? = replies.first?.answer else { throw Unexpected() }
    let error = try #require(
      #expect(throws: PluginError.self) {
        _ = try toolkit.verify(chain: chain, against: request, authority: authority.certificate)
      })
    let start = "the certificate issued for infra0/server is not what was asked for: "
    #expect(error.why.hasPrefix(start), "\(error.why)")
    let told = error.why.dropFirst(start.count).split(separator: "; ")
    #expect(told.count == faults.count, "\(error.why)")
    for fault in faults { #expect(told.contains { $0.contains(fault) }, "\(error.why)") }
  }

  private struct Unexpected: Error {}
}
