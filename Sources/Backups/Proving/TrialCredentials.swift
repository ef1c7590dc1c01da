internal import QuorateCore
internal import QuoratePKI

/// Certificates for one trial. Their CA's key never leaves this process, so nothing else can talk to the trial's
/// etcd.
struct TrialCredentials: Sendable {
  /// What etcd shows to clients and members, and the only CA that it trusts: PEM.
  let certificate: [UInt8]
  let key: SecretBytes
  let authority: [UInt8]
  /// What the trial shows to etcd.
  let client: EtcdCredentials

  /// Makes them, good for a day.
  ///
  /// - Throws: ``RunFailure`` if OpenSSL cannot do it.
  static func make(at now: Instant) async throws(RunFailure) -> TrialCredentials {
    do throws(PluginError) { return try await made(at: now) } catch {
      throw .noTrial("no certificates can be made for the trial", why: error.why, fix: error.fix)
    }
  }

  private static func made(at now: Instant) async throws(PluginError) -> TrialCredentials {
    let toolkit = OpenSSLToolkit()
    let profiles = [
      // etcd's gateway shows the server's certificate to etcd itself, as a client.
      CertificateProfile(
        commonName: "trial", addresses: [.loopbackV4], isServer: true, isClient: true, keyAlgorithm: .ecdsaP256),
      // If the snapshot has etcd's authentication switched on, it has the user root, who may read everything.
      CertificateProfile(commonName: "root", isServer: false, isClient: true, keyAlgorithm: .ecdsaP256),
    ]
    let pairs = try await toolkit.makeKeys(for: profiles)
    let (start, end) = (now.advanced(bySeconds: -3600), now.advanced(bySeconds: 86_400))
    let issuer = try CertificateAuthority.make(
      AuthorityProfile(
        commonName: "trial-ca", commonNameIsSAN: false, keyAlgorithm: .ecdsaP256, notBefore: start, notAfter: end))
    let authority = try issuer.certificatePEM()
    var certificates: [[UInt8]] = []
    for (profile, pair) in zip(profiles, pairs) {
      let request = IssueRequest(
        id: profile.commonName, csr: pair.csr, profile: profile, notBefore: start, notAfter: end)
      certificates.append(
        try toolkit.verify(chain: [try issuer.sign(request)], against: request, authority: authority))
    }
    return TrialCredentials(
      certificate: certificates[0], key: pairs[0].key, authority: authority,
      client: EtcdCredentials(certificate: certificates[1], key: pairs[1].key, authority: authority))
  }
}
