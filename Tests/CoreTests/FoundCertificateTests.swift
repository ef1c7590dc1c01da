import Testing

@testable import QuorateCore

@Suite struct FoundCertificateTests {
  private static let now = Instant(secondsSinceEpoch: 1_795_399_380)  // 2026-11-23T02:03:00Z
  private static let day: Int64 = 86_400

  private static func certificate(endsIn seconds: Int64, of name: String = "infra1") -> ParsedCertificate {
    ParsedCertificate(
      serial: "1f", commonName: name, organizations: [], issuer: "CN=etcd-ca", dnsNames: [name, "localhost"],
      addresses: [IPAddress("10.0.0.7") ?? .loopbackV4, .loopbackV4, .loopbackV6], otherNames: [],
      keyUsages: ["digitalSignature", "keyEncipherment"], keyUsageIsCritical: true,
      extendedKeyUsages: ["serverAuth", "clientAuth"], isAuthority: false, basicConstraintsIsCritical: true,
      subjectKeyIdentifier: nil, authorityKeyIdentifier: nil, notBefore: now.advanced(bySeconds: -300),
      notAfter: now.advanced(bySeconds: seconds), keyAlgorithm: .ecdsaP256, publicKeyFingerprint: "aa",
      fingerprint: "bb", signatureAlgorithm: "ecdsa-with-SHA256")
  }

  private static func right() -> FoundCertificate {
    FoundCertificate(
      holder: .host, host: "infra1", name: "peer", paths: ("/pki/peer.crt", "/pki/peer.key"),
      observation: CertificateObservation(
        certificateFile: ObservedFile(kind: .regular, mode: 0o644),
        keyFile: ObservedFile(kind: .regular, mode: 0o600), certificate: certificate(endsIn: 200 * day),
        keyFingerprint: "aa", isIssuedByAuthority: true),
      owner: .root)
  }

  private static let endpoint = NetworkEndpoint(address: .loopbackV4, port: 2380)

  private func judged(_ change: (inout FoundCertificate) -> Void) -> CheckedCertificate {
    var found = Self.right()
    change(&found)
    return found.judged(
      by: .init(
        thresholds: .init(validitySeconds: 365 * Self.day), now: Self.now,
        authority: Self.certificate(endsIn: 3_000 * Self.day, of: "etcd-ca"), remedy: { _, name, _ in "renew \(name)" })
    )
  }

  @Test func `A folder where others could replace the pairs is reported`() {
    let found = judged {
      $0.folders = [
        ("/pki", ObservedFile(kind: .folder, mode: 0o755)), ("/pki/etcd", ObservedFile(kind: .folder, mode: 0o777)),
      ]
    }
    #expect(found.findings.map(\.what) == ["users other than the owner can write in /pki/etcd"])
    #expect(found.level == .critical)
  }

  @Test func `A correct certificate leads to no finding`() {
    let checked = judged { $0.served = .same(Self.endpoint) }
    #expect(checked.findings.isEmpty)
    #expect(checked.level == .right)
    #expect(checked.daysLeft == 200)
  }

  /// A change to a correct certificate, and the resulting findings.
  struct Case: Sendable, CustomTestStringConvertible {
    let code: String
    let level: CertificateLevel
    let change: @Sendable (inout FoundCertificate) -> Void
    var testDescription: String { "\(code), \(level)" }

    init(
      _ code: String, _ level: CertificateLevel, _ change: @escaping @Sendable (inout FoundCertificate) -> Void
    ) {
      self.code = code
      self.level = level
      self.change = change
    }
  }

  static let cases: [Case] = [
    Case("missing", .critical) { $0.observation = .absent },
    Case("missing", .critical) {
      $0.observation.keyFile = .absent
      $0.observation.keyFingerprint = nil
    },
    Case("unreadable", .critical) { $0.observation.certificate = nil },
    Case("unreadable", .critical) { $0.observation.keyFingerprint = nil },
    Case("unreadable", .critical) { $0.observation.keyFile.kind = .folder },
    Case("key", .critical) { $0.observation.keyFingerprint = "ab" },
    Case("issuer", .critical) { $0.observation.isIssuedByAuthority = false },
    Case("expired", .critical) { $0.observation.certificate?.notAfter = now.advanced(bySeconds: -1) },
    Case("not-yet-valid", .critical) { $0.observation.certificate?.notBefore = now.advanced(bySeconds: 60) },
    Case("expires", .critical) { $0.observation.certificate?.notAfter = now.advanced(bySeconds: 7 * day - 1) },
    Case("expires", .warning) { $0.observation.certificate?.notAfter = now.advanced(bySeconds: 30 * day - 1) },
    Case("address", .critical) {
      $0.neededAddresses = [(IPAddress("192.0.2.7") ?? .loopbackV4, "infra0 sees it there")]
    },
    Case("served", .critical) { $0.served = .other(endpoint, serial: "2a") },
    Case("unseen", .warning) { $0.served = .unseen(endpoint, why: "nobody listens there") },
    Case("mode", .critical) { $0.observation.keyFile.mode = 0o640 },
    Case("mode", .warning) { $0.observation.keyFile.mode = 0o400 },
    Case("mode", .warning) { $0.observation.certificateFile.mode = 0o600 },
    Case("owner", .warning) { $0.observation.certificateFile.owner = FileOwner(user: "nobody", group: "nogroup") },
    Case("profile", .warning) {
      $0.profile = CertificateProfile(
        commonName: "infra1", dnsNames: ["infra1", "localhost", "etcd.example.com"],
        addresses: certificate(endsIn: 0).addresses, isServer: true, isClient: true, keyAlgorithm: .ecdsaP256)
    },
  ]

  @Test(arguments: cases) func `A certificate's faults are named, each with its severity`(_ example: Case) throws {
    let checked = judged(example.change)
    let finding = try #require(checked.findings.first)
    #expect(checked.findings.count == 1, "\(checked.findings)")
    #expect(finding.code == "certificate." + example.code)
    #expect(finding.host == "infra1")
    #expect(checked.level == example.level)
  }

  @Test func `A fault that exists now is reported now`() {
    let checked = judged {
      $0.observation.certificate?.notAfter = Self.now.advanced(bySeconds: -Self.day)
      $0.observation.keyFile.mode = 0o644
      $0.served = .other(Self.endpoint, serial: "2a")
    }
    #expect(
      checked.findings.map(\.code) == ["certificate.expired", "certificate.served", "certificate.mode"])
    #expect(checked.daysLeft == -1)
    #expect(checked.findings.first?.fix == "renew peer")
  }

  @Test(arguments: [-1, 20]) func `A certificate that ends with its CA is not promised a renewal`(
    _ days: Int64
  ) {
    var found = Self.right()
    found.observation.certificate = Self.certificate(endsIn: days * Self.day)
    let checked = found.judged(
      by: .init(
        thresholds: .init(validitySeconds: 365 * Self.day), now: Self.now,
        authority: Self.certificate(endsIn: days * Self.day, of: "etcd-ca"), remedy: { _, _, _ in "renew it" }))
    #expect(checked.findings.map(\.fix) == ["quorate certs rotate-ca replaces the CA, and every certificate with it"])
  }

  @Test func `For certificates that last a day, the last hours count, not the last week`() {
    let thresholds = CertificateCheck.Thresholds(validitySeconds: Self.day)
    #expect(thresholds.warningSeconds == 8 * 3600)
    #expect(thresholds.criticalSeconds == 2 * 3600)
    let year = CertificateCheck.Thresholds(validitySeconds: 365 * Self.day)
    #expect(year.warningSeconds == 30 * Self.day)
    #expect(year.criticalSeconds == 7 * Self.day)
  }
}
