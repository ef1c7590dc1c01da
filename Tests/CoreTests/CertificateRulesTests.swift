import Testing

@testable import QuorateCore

/// A plan and `quorate certs check` judge by the same rules.
@Suite struct CertificateRulesTests {
  private static let now = Instant(secondsSinceEpoch: 1_795_399_380)  // 2026-11-23T02:03:00Z
  private static let day: Int64 = 86_400
  private static let year = 365 * day

  private static let profile = CertificateProfile(
    commonName: "infra1", dnsNames: ["infra1", "localhost"], addresses: [.loopbackV4, .loopbackV6], isServer: true,
    isClient: true, keyAlgorithm: .ecdsaP256)

  private static func certificate(endsIn seconds: Int64) -> ParsedCertificate {
    ParsedCertificate(
      serial: "1f", commonName: "infra1", organizations: [], issuer: "CN=etcd-ca", dnsNames: profile.dnsNames,
      addresses: profile.addresses, otherNames: [], keyUsages: ["digitalSignature", "keyEncipherment"],
      keyUsageIsCritical: true, extendedKeyUsages: ["serverAuth", "clientAuth"], isAuthority: false,
      basicConstraintsIsCritical: true, subjectKeyIdentifier: nil, authorityKeyIdentifier: nil,
      notBefore: now.advanced(bySeconds: -300), notAfter: now.advanced(bySeconds: seconds), keyAlgorithm: .ecdsaP256,
      publicKeyFingerprint: "aa", fingerprint: "bb", signatureAlgorithm: "ecdsa-with-SHA256")
  }

  private static func right(endsIn seconds: Int64 = 200 * Self.day) -> CertificateObservation {
    CertificateObservation(
      certificateFile: ObservedFile(kind: .regular, mode: 0o644), keyFile: ObservedFile(kind: .regular, mode: 0o600),
      certificate: certificate(endsIn: seconds), keyFingerprint: "aa", isIssuedByAuthority: true)
  }

  private func plan(_ found: CertificateObservation, authorityEndsIn end: Int64 = 10 * Self.year)
    -> CertificateJudgement
  {
    CertificateJudgement(
      of: found,
      by: .init(
        profile: Self.profile, owner: .root, now: Self.now,
        renewalWindowSeconds: CertificateJudgement.renewalWindow(validitySeconds: Self.year),
        authorityNotAfter: Self.now.advanced(bySeconds: end)))
  }

  private func check(_ found: CertificateObservation) -> CheckedCertificate {
    FoundCertificate(
      holder: .host, host: "infra1", name: "peer", paths: ("/pki/peer.crt", "/pki/peer.key"), observation: found,
      profile: Self.profile, owner: .root
    ).judged(
      by: .init(
        thresholds: .init(validitySeconds: Self.year), now: Self.now,
        authority: Self.certificate(endsIn: 10 * Self.year),
        remedy: { _, _, _ in "" }))
  }

  static let faults: [@Sendable (inout CertificateObservation) -> Void] = [
    { $0 = .absent },
    { found in
      found.keyFile = .absent
      found.keyFingerprint = nil
    },
    { $0.certificate = nil }, { $0.keyFile.kind = .symlink }, { $0.keyFingerprint = "cc" },
    { $0.isIssuedByAuthority = false }, { $0.certificate?.commonName = "infra2" },
    { $0.certificate?.notAfter = now.advanced(bySeconds: -1) },
    { $0.certificate?.notBefore = now.advanced(bySeconds: 1) },
    { $0.certificate?.notAfter = now.advanced(bySeconds: 30 * day - 1) }, { $0.keyFile.mode = 0o400 },
    { $0.certificateFile.mode = 0o600 }, { $0.keyFile.owner = FileOwner(user: "etcd", group: "etcd") },
  ]

  @Test(arguments: faults.indices) func `A check reports exactly what a plan would fix`(_ index: Int) {
    var found = Self.right()
    #expect(plan(found).isRight && check(found).findings.isEmpty)
    Self.faults[index](&found)
    #expect(plan(found).reasons.count == 1, "\(plan(found).reasons)")
    #expect(check(found).findings.count == 1, "\(check(found).findings)")
  }

  @Test func `A certificate is valid in its first and its last second`() {
    let certificate = Self.certificate(endsIn: 60)
    let moments: [(Int64, CertificateValidity)] = [
      (-301, .notYetValid), (-300, .valid), (60, .valid), (61, .expired),
    ]
    for (seconds, validity) in moments {
      #expect(certificate.validity(at: Self.now.advanced(bySeconds: seconds)) == validity, "\(seconds)")
    }
  }

  @Test func `Only a certificate from the cluster's own CA is kept because the CA ends too`() {
    var found = Self.right(endsIn: 10 * Self.day)
    #expect(plan(found, authorityEndsIn: 10 * Self.day).isRight)
    found.isIssuedByAuthority = false
    #expect(
      plan(found, authorityEndsIn: 10 * Self.day).reasons == [
        "issued by another CA (CN=etcd-ca)", "expires 2026-12-03, in 10 days",
      ])
  }

  @Test func `A copy on the operator's machine may have a stricter mode, but not a looser one`() {
    var rules = CertificateRules(
      profile: nil, owner: nil, now: Self.now, renewalWindowSeconds: 0, authorityNotAfter: nil, isCopy: true)
    var found = Self.right()
    found.certificateFile.mode = 0o600
    #expect(rules.faults(in: found).isEmpty)
    found.certificateFile.mode = 0o664
    #expect(rules.faults(in: found) == [.mode(.certificate)])
    rules.isCopy = false
    found.certificateFile.mode = 0o600
    #expect(rules.faults(in: found) == [.mode(.certificate)])
  }
}
