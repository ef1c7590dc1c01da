import Foundation
import OpenSSLIssuer
import QuorateContracts
import QuoratePKI
import QuorateTesting
import Testing

/// The issuer `pkcs11`, with a real SoftHSM 2.
@Suite struct PKCS11IssuerTests {
  private let toolkit: OpenSSLToolkit
  /// A little later than the real time: requested certificates begin five minutes earlier, and the tokens' CAs begin
  /// now.
  private let now: Instant

  init() {
    let now = Instant(secondsSinceEpoch: Int64(Date().timeIntervalSince1970) + 600)
    self.now = now
    toolkit = OpenSSLToolkit(clock: { now })
  }

  private func profile() -> AuthorityProfile {
    AuthorityProfile(
      commonName: "etcd-ca", commonNameIsSAN: true, keyAlgorithm: .ecdsaP256, notBefore: now,
      notAfter: now.advanced(bySeconds: 3600))
  }

  private func refusal(_ issuer: any CertIssuer, _ existing: AuthorityMaterial?) async throws -> PluginError {
    try #require(
      await #expect(throws: PluginError.self) {
        try await issuer.authority(AuthorityRequest(existing: existing, profile: profile()))
      })
  }

  @Test(arguments: ["EC:prime256v1", "EC:secp384r1", "rsa:2048"])
  func `It keeps the contract of issuers in its own process`(_ keyType: String) async throws {
    let token = try await SoftToken(keyType: keyType)
    let suite = CertIssuerConformance(token.issuer(), toolkit: toolkit, now: now, existing: try token.authority)
    #expect(try await suite.violations() == [])
  }

  @Test func `It keeps the contract of issuers in this process`() async throws {
    let token = try await SoftToken()
    let suite = CertIssuerConformance(
      token.issuer(isolated: false), toolkit: toolkit, now: now, existing: try token.authority)
    #expect(try await suite.violations() == [])
  }

  @Test func `A CA whose certificate is next to its key need not be given`() async throws {
    let token = try await SoftToken()
    let missing = try await refusal(token.issuer(), nil)
    #expect(
      missing.why == "there is no CA certificate: the configuration names none, and the token has none for the key")
    try await token.storeCertificate()
    let issuer = token.issuer()
    let reply = try await issuer.authority(AuthorityRequest(existing: nil, profile: profile()))
    #expect(!reply.isNew && reply.material.key == nil)
    #expect(
      try toolkit.parse(certificate: reply.material.certificate)
        == toolkit.parse(certificate: token.authority.certificate))
    let suite = CertIssuerConformance(issuer, toolkit: toolkit, now: now)
    #expect(try await suite.violations() == [])
  }

  @Test func `A key that can be exported from the token is refused, unless that is accepted`() async throws {
    let token = try await SoftToken("--extractable")
    let error = try await refusal(token.issuer(), try token.authority)
    #expect(
      error.why
        == "the key `etcd-ca` can be copied out of the HSM (its CKA_EXTRACTABLE is not false)")
    #expect(error.fix.contains("allowExtractable: true") && error.setting == "key")
    let accepted = token.issuer(["allowExtractable": .boolean(true)])
    _ = try await accepted.authority(AuthorityRequest(existing: try token.authority, profile: profile()))
  }

  @Test func `A wrong PIN is tried once, reported by its source, and never shown`() async throws {
    let token = try await SoftToken()
    try token.folder.write("00001111\n", to: "pin")
    let issuer = token.issuer()
    let first = try await refusal(issuer, try token.authority)
    #expect(first.why == "the token `etcd` rejected the PIN; it was tried once, and is not tried again")
    #expect(first.setting == "pinFile")
    let second = try await refusal(issuer, try token.authority)
    #expect(second.why == "the token `etcd` was not tried again: the PIN was wrong before")
    #expect(!"\(first)\(second)".contains("00001111"))
  }

  @Test func `A PIN that others can read is refused, and one may come from a secret instead`() async throws {
    let token = try await SoftToken()
    try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: token.folder.path + "/pin")
    let open = try await refusal(token.issuer(), try token.authority)
    #expect(open.why.hasSuffix("/pin: other users can read or write the file: its mode is 0644"), "\(open.why)")
    #expect(open.fix.hasPrefix("chmod 600 ") && open.setting == "pinFile")
    let pin = SettingsValue.secret(SecretSetting(source: "", bytes: SecretBytes(Array(token.pin.utf8))))
    _ = try await token.issuer(["pinFile": nil, "pin": pin]).authority(
      AuthorityRequest(existing: try token.authority, profile: profile()))
    let both = try await refusal(token.issuer(["pin": pin]), try token.authority)
    #expect(both.why == "both `pin` and `pinFile` are set")
    let none = try await refusal(token.issuer(["pinFile": nil]), try token.authority)
    #expect(none.why == "the token `etcd` needs a PIN, and none was given")
  }

  @Test func `Each fault of the module, the token or the key's URI has its own error`() async throws {
    let token = try await SoftToken()
    let faults: [(changes: [String: SettingsValue?], why: String)] = [
      (["module": .string("/nonexistent.so")], "the PKCS #11 module cannot be loaded: /nonexistent.so: "),
      (["module": .string("/lib/x86_64-linux-gnu/libz.so.1")], "is not a PKCS #11 module: it has no C_GetFunctionList"),
      (
        ["key": .string("pkcs11:token=elsewhere;object=etcd-ca")],
        "no token matches the key's URI; the module shows these: etcd"
      ),
      (
        ["key": .string("pkcs11:token=etcd;object=other")],
        "the token `etcd` has no private key that matches the key's URI"
      ),
      (["key": .string("pkcs11:token=etcd;id=%0a%1c")], "the token `etcd` has no private key"),
      (["key": .string("pkcs11:token=etcd")], "the key's URI names no key: it has neither `object` nor `id`"),
      (["key": .string("pkcs11:object=a?pin-value=1")], "the key's URI has attributes after `?`"),
    ]
    for (changes, why) in faults {
      let error = try await refusal(token.issuer(changes), try token.authority)
      #expect(error.why.contains(why), "\(error.why)")
      #expect(!error.fix.isEmpty)
    }
    let byID = token.issuer(["key": .string("pkcs11:token=etcd;id=%0a%1b")])
    _ = try await byID.authority(AuthorityRequest(existing: try token.authority, profile: profile()))
  }

  @Test func `A certificate for another key is refused before anything is signed`() async throws {
    let token = try await SoftToken()
    let other = try await OpenSSLIssuer().authority(AuthorityRequest(existing: nil, profile: profile())).material
    let error = try await refusal(token.issuer(), AuthorityMaterial(certificate: other.certificate))
    #expect(error.why == "the CA's private key does not match its certificate (CN=etcd-ca)")
  }

  @Test func `While the token signs, the PIN is in no command line and no environment`() async throws {
    let token = try await SoftToken(pin: "9371504862")
    let issuer = token.issuer()
    _ = try await issuer.authority(AuthorityRequest(existing: try token.authority, profile: profile()))
    // The plugin's process is running and has logged in. This is what every process of this machine can see of it:
    let shown = await LocalProgram.run(["sh", "-c", "cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ 2>/dev/null"])
    #expect(shown.output.count > 0)
    #expect(shown.output.firstRange(of: Array(token.pin.utf8)) == nil)
    _ = try await issuer.authority(AuthorityRequest(existing: try token.authority, profile: profile()))
  }
}
