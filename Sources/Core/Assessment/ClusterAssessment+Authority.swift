extension ClusterAssessment {
  /// The CA's certificate on this machine, if the configuration names its file; nil if it does not, or the file is
  /// yet to be made.
  ///
  /// - Throws: ``RunFailure`` when it cannot be read.
  func broughtCertificate() throws(RunFailure) -> [UInt8]? {
    guard let path = settings.spec.authority.certificateFile else { return nil }
    let files = OperatorFiles()
    // With the key kept by the operator, the first run makes both files.
    if settings.spec.authority.keyAt == .operator, !files.exists(path) { return nil }
    return try files.read(path)
  }
}

/// The CA of an issuer that keeps the key, if the configuration does not name its certificate.
extension ClusterAssessment {
  /// Whether only the issuer knows which CA the configuration means.
  private var isLeftToIssuer: Bool {
    settings.spec.authority.keyAt == .issuer && settings.spec.authority.certificateFile == nil
  }

  /// The CA that a rotation leads to; nil if the configuration names it, or if the issuer makes one when asked.
  func issuersAuthority() async throws(PluginError) -> [UInt8]? {
    guard isLeftToIssuer else { return nil }
    let reply = try await askIssuer(existing: nil)
    return reply.isNew ? nil : reply.material.certificate
  }

  /// Checks that the issuer can sign for the cluster.
  ///
  /// - Parameter trusted: The CAs that the hosts trust, PEM.
  /// - Returns: Why it cannot, or why that is unknown; nil: it can.
  func issuerFinding(trusting trusted: [UInt8]?) async -> Finding? {
    guard isLeftToIssuer, let trusted else { return nil }
    let (name, toolkit) = (settings.spec.issuer.plugin, settings.toolkit)
    do throws(PluginError) {
      let named = try toolkit.parse(certificate: try await askIssuer(existing: trusted).material.certificate)
      let own = try toolkit.parse(certificate: trusted)
      guard named.publicKeyFingerprint != own.publicKeyFingerprint else { return nil }
      return Finding(
        .error, code: .caForeign, what: "the issuer \(name) has another CA than the cluster: this is a change of CA",
        why: "it cannot sign for the cluster. Its CA has the SHA-256 \(named.fingerprint.prefix(16))…, the cluster's "
          + "\(own.fingerprint.prefix(16))…",
        fix: "move the cluster to it: quorate certs rotate-ca. To do anything else first, set `issuer` and `ca` back")
    } catch {
      return Finding(
        .warning, code: "issuer.unknown", what: "it is unknown whether the issuer \(name) can sign for the cluster",
        why: error.why, fix: error.fix)
    }
  }

  private func askIssuer(existing: [UInt8]?) async throws(PluginError) -> AuthorityReply {
    let (spec, now) = (settings.spec, Instant(secondsSinceEpoch: Int64(settings.wallClock())))
    let profile = AuthorityProfile(
      commonName: "etcd-ca", commonNameIsSAN: true, keyAlgorithm: spec.certificates.keyAlgorithm, notBefore: now,
      notAfter: now.advanced(bySeconds: spec.authority.validitySeconds))
    return try await settings.plugins.issuer.authority(
      AuthorityRequest(existing: existing.map { AuthorityMaterial(certificate: $0) }, profile: profile))
  }
}
