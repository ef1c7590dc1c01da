import Foundation
import OpenSSLIssuer
import QuorateContracts
import QuoratePKI
import QuorateTesting
import Testing

/// The issuer `cfssl`, with a real `cfssl serve`.
@Suite struct CFSSLIssuerTests {
  private let toolkit = OpenSSLToolkit()
  private let now = Instant(secondsSinceEpoch: Int64(Date().timeIntervalSince1970))

  private func profile() -> AuthorityProfile {
    AuthorityProfile(
      commonName: "etcd-ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256, notBefore: now.advanced(bySeconds: -300),
      notAfter: now.advanced(bySeconds: 3600 * 8760 * 10))
  }

  private func requests(_ count: Int) async throws -> [IssueRequest] {
    let profiles = (0..<count).map { number in
      CertificateProfile(
        commonName: "infra\(number)", organization: number == 1 ? "system:masters" : nil,
        dnsNames: ["infra\(number)", "localhost"], addresses: [.loopbackV4, .loopbackV6], isServer: number != 1,
        isClient: true, keyAlgorithm: .ecdsaP256)
    }
    return zip(profiles, try await toolkit.makeKeys(for: profiles)).map { profile, pair in
      IssueRequest(
        id: "\(profile.commonName)/server", csr: pair.csr, profile: profile, notBefore: now.advanced(bySeconds: -300),
        notAfter: now.advanced(bySeconds: 8_760 * 3600))
    }
  }

  private func answers(
    _ issuer: any CertIssuer, _ authority: AuthorityMaterial, _ requests: [IssueRequest]
  ) async throws -> [IssueAnswer] {
    try await issuer.issue(IssueBatch(authority: authority, requests: requests)).map(\.answer)
  }

  private func refusals(_ answers: [IssueAnswer]) -> [(why: String, retryable: Bool)] {
    answers.compactMap { if case .refused(let why, let retryable) = $0 { (why, retryable) } else { nil } }
  }

  @Test(arguments: [false, true])
  func `It keeps the contract of issuers, and signs nothing twice or against a request`(isolated: Bool) async throws {
    let service = try await SigningService()
    let suite = CertIssuerConformance(
      service.issuer(isolated: isolated), toolkit: toolkit, now: now, existing: try service.authority)
    #expect(try await suite.violations() == [])
    // Forty requests, twice, and one of the five wrong ones.
    #expect(try service.signatures == 81)
  }

  @Test func `The server's CA need not be given, and another one is refused`() async throws {
    let service = try await SigningService()
    let suite = CertIssuerConformance(service.issuer(), toolkit: toolkit, now: now)
    #expect(try await suite.violations() == [])
    let other = try await OpenSSLIssuer().authority(AuthorityRequest(existing: nil, profile: profile())).material
    let error = try #require(
      await #expect(throws: PluginError.self) {
        try await service.issuer().authority(AuthorityRequest(existing: other, profile: profile()))
      })
    #expect(error.why.contains("issues from another CA (company-ca, SHA-256 "), "\(error.why)")
  }

  @Test func `An untrusted server, or one that does not know the key, is named`() async throws {
    let service = try await SigningService()
    let requests = try await requests(2)
    let faults: [(changes: [String: SettingsValue?], why: String, setting: String?)] = [
      (["tlsCA": .string("./ca.crt")], "its TLS certificate is not trusted: ", "tlsCA"),
      (["tlsCA": nil], "its TLS certificate is not trusted: ", "tlsCA"),
      (["url": .string("http://127.0.0.1:\(service.port)")], "does not begin with https://", "url"),
      (["url": .string("https://anna:00ff@127.0.0.1:\(service.port)")], "contains a login", "url"),
      (
        ["authKeyFile": nil, "authKey": .secret(SecretSetting(source: "", bytes: SecretBytes(Array("00ff".utf8))))],
        "rejects the key for authenticated signing", "authKeyFile"
      ),
      (["authKeyFile": .string("./ca.json")], "is not hexadecimal", "authKeyFile"),
      (["clientCertificate": .string("./tls.crt")], "only one of", "clientCertificate"),
    ]
    for (changes, why, setting) in faults {
      let error = try #require(
        await #expect(throws: PluginError.self) {
          try await answers(service.issuer(changes), try service.authority, requests)
        })
      #expect(error.why.contains(why), "\(error.why)")
      #expect(error.setting == setting && !error.fix.isEmpty)
      #expect(!"\(error)".contains(SigningService.key) && !"\(error)".contains("00ff"))
    }
    #expect(try service.signatures == 0)
    try FileManager.default.setAttributes([.posixPermissions: 0o640], ofItemAtPath: service.folder.path + "/auth.key")
    let open = try #require(
      await #expect(throws: PluginError.self) {
        try await answers(service.issuer(), try service.authority, requests)
      })
    #expect(open.why.hasSuffix("/auth.key: other users can read or write the file: its mode is 0640"))
  }

  @Test func `An unsuitable profile is named`() async throws {
    let service = try await SigningService(expiry: "17520h")
    let long = refusals(try await answers(service.issuer(), try service.authority, try await requests(1)))
    #expect(long.count == 1 && long[0].retryable == false)
    #expect(long[0].why.contains("longer than asked"), "\(long[0].why)")
    #expect(long[0].why.contains("the profile `peer` of the cfssl server https://127.0.0.1:"), "\(long[0].why)")
    // If a server lacks a profile, it signs by its default. This server's default is for clients.
    let short = try await SigningService()
    let missing = refusals(
      try await answers(
        short.issuer(["peerProfile": .string("none")]), try short.authority, try await requests(2)))
    #expect(missing.count == 1 && missing[0].retryable == false)
    #expect(missing[0].why.contains("the profile `none`"), "\(missing[0].why)")
  }

  @Test func `A server that asks for a certificate gets one`() async throws {
    let service = try await SigningService("-mutual-tls-ca tls.crt")
    let shown: [String: SettingsValue?] = [
      "clientCertificate": .string("./tls.crt"), "clientKeyFile": .string("./tls.key"),
    ]
    try FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: service.folder.path + "/tls.key")
    let answers = try await answers(service.issuer(shown), try service.authority, try await requests(2))
    #expect(refusals(answers).isEmpty)
    // In TLS 1.3, a server refuses after the handshake. Nothing was signed, but the client cannot know that.
    let refused = refusals(
      try await self.answers(service.issuer(), try service.authority, try await requests(2)))
    #expect(refused.count == 2 && refused.allSatisfy(\.retryable))
    #expect(try service.signatures == 2)
  }

  @Test func `Requests that were not sent are sent later, once for the whole batch`() async throws {
    let service = try await SigningService()
    service.pause()
    let late = refusals(
      try await answers(
        service.issuer(["timeout": .integer(1)]), try service.authority, try await requests(3)))
    service.goOn()
    #expect(late.count == 3 && late.allSatisfy(\.retryable))
    #expect(!late.isEmpty && late.allSatisfy { $0.why.hasSuffix("it did not answer within 1 s") }, "\(late)")
    #expect(try service.signatures == 0)
    let port = Int(LoopbackPorts.free()[0])
    let nobody = refusals(
      try await answers(
        service.issuer(["url": .string("https://127.0.0.1:\(port)")]), try service.authority, try await requests(2)))
    #expect(nobody.count == 2 && nobody.allSatisfy(\.retryable))
    #expect(!nobody.isEmpty && nobody.allSatisfy { $0.why.contains("it cannot be reached: ") }, "\(nobody)")
  }

  @Test func `A server that is busy when asked for its CA is asked again`() async throws {
    let service = try await SigningService()
    try service.folder.write(
      """
      import http.server, json, ssl, sys
      answers = [(503, b""), (200, json.dumps({"success": True, "result": {"certificate": open("ca.crt").read()}}).encode())]
      class Busy(http.server.BaseHTTPRequestHandler):
          def do_POST(self):
              self.rfile.read(int(self.headers["Content-Length"]))
              status, body = answers.pop(0)
              self.send_response(status)
              self.end_headers()
              self.wfile.write(body)
      server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Busy)
      context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
      context.load_cert_chain("tls.crt", "tls.key")
      server.socket = context.wrap_socket(server.socket, server_side=True)
      server.serve_forever()
      """, to: "busy.py")
    let port = Int(LoopbackPorts.free()[0])
    let busy = try await SigningService.start(in: service.folder, port, "python3 busy.py \(port)")
    defer { kill(busy, SIGKILL) }
    let issuer = service.issuer(["url": .string("https://127.0.0.1:\(port)")])
    let reply = try await issuer.authority(AuthorityRequest(existing: nil, profile: profile()))
    #expect(reply.material.certificate == (try service.authority.certificate))
  }

  @Test func `A lost answer and a request that was never sent lead to different errors`() async throws {
    let service = try await SigningService()
    // A server that accepts the request and does not answer. cfssl cannot be made to do this.
    let port = Int(LoopbackPorts.free()[0])
    let silent = try await SigningService.start(
      in: service.folder, port, "openssl s_server -accept 127.0.0.1:\(port) -cert tls.crt -key tls.key -quiet")
    defer { kill(silent, SIGKILL) }
    let lost = refusals(
      try await answers(
        service.issuer(["url": .string("https://127.0.0.1:\(port)"), "timeout": .integer(1)]), try service.authority,
        try await requests(2)))
    #expect(lost.count == 2 && lost.allSatisfy(\.retryable))
    #expect(lost[0].why.hasSuffix("the certificate may have been signed, but the answer was lost"), "\(lost)")
    #expect(!lost[1].why.contains("may have been signed"), "\(lost)")
  }

  @Test func `A cancelled batch ends at once`() async throws {
    let service = try await SigningService()
    service.pause()
    defer { service.goOn() }
    let issuer = service.issuer(isolated: true, ["timeout": .integer(100)])
    let (authority, requests) = (try service.authority, try await requests(1))
    let task = Task { try await issuer.issue(IssueBatch(authority: authority, requests: requests)) }
    task.cancel()
    await #expect(throws: PluginError.self) { try await task.value }
  }
}
