public import QuorateContracts
internal import QuoratePKI

/// The issuer `openssl`: signs with its own CA. It gets the CA's key with each batch and never keeps it.
///
/// Certificates follow kubeadm's profile; see ``QuoratePKI/CertificateAuthority``. A request that cannot be granted
/// unchanged is refused on its own. If the CA cannot be used, the whole batch fails.
public struct OpenSSLIssuer: CertIssuer {
  /// Its name, its settings and how it is created.
  public static let registration = PluginRegistration(
    descriptor: PluginDescriptor(
      id: "openssl", kind: .certIssuer, version: "1.0.0",
      summary: "Issues from its own CA, created in memory with OpenSSL or given as certificate and key.",
      settings: SchemaObject([
        SchemaKey(
          "keyAlgorithm", .oneOf(KeyAlgorithm.allCases.map(\.rawValue)), default: KeyAlgorithm.ecdsaP256.rawValue,
          "Algorithm and size of every key, a new CA's included, with kubeadm's names. RSA keys take noticeably longer "
            + "to create."
        ),
        SchemaKey(
          "validity", .duration, default: "8760h",
          "How long a member's certificates are valid. It may not exceed what is left of the CA's validity."),
      ])),
    make: .certIssuer { (_, _) throws(PluginError) in OpenSSLIssuer() })

  /// Creates an issuer. Its settings are applied by the configuration: they arrive in each request's profile.
  public init() {}

  /// Returns the CA, and creates one only if there is none.
  public func authority(_ request: AuthorityRequest) async throws(PluginError) -> AuthorityReply {
    if let existing = request.existing {
      // Reading it also checks it. This fails if the certificate is not a CA, or if the key is missing or belongs to
      // another certificate.
      _ = try CertificateAuthority(existing)
      return AuthorityReply(material: AuthorityMaterial(certificate: existing.certificate), isNew: false)
    }
    let profile = request.profile
    let made = try await WorkThreads.run { () throws(PluginError) in
      let authority = try CertificateAuthority.make(profile)
      return AuthorityMaterial(certificate: try authority.certificatePEM(), key: try authority.keyPEM())
    }
    return AuthorityReply(material: made, isNew: true)
  }

  /// Signs a batch with the CA's key, which comes with the batch.
  public func issue(_ batch: IssueBatch) async throws(PluginError) -> [IssueReply] {
    try await WorkThreads.run { () throws(PluginError) in
      let authority = try CertificateAuthority(batch.authority)
      return batch.requests.map { request in
        do throws(PluginError) {
          return IssueReply(id: request.id, answer: .issued(chain: [try authority.sign(request)]))
        } catch {
          return IssueReply(id: request.id, answer: .refused(why: error.why, retryable: false))
        }
      }
    }
  }
}
