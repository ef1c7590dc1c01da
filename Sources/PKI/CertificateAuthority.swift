internal import COpenSSL
public import QuorateContracts

/// A CA with its private key. It can create itself, load itself, and sign requests. For issuers that hold their own
/// CA; neither Core nor any leaf ever gets this key.
///
/// The key is in memory that OpenSSL clears when the last reference is gone. Keep a value for one batch only.
public final class CertificateAuthority {
  private let certificate: Certificate
  private let key: PrivateKey
  /// When the CA expires. Nothing it issues may be valid for longer.
  public let notAfter: Instant
  /// When the CA becomes valid.
  public let notBefore: Instant

  private init(certificate: Certificate, key: PrivateKey) throws(PluginError) {
    self.certificate = certificate
    self.key = key
    let parsed = try certificate.parsed()
    notBefore = parsed.notBefore
    notAfter = parsed.notAfter
  }

  /// Creates a CA the way kubeadm does (client-go `cert.NewSelfSignedCACert`): key usages digitalSignature,
  /// keyEncipherment and keyCertSign, CA:TRUE without a path length limit, and a subject key identifier.
  ///
  /// - Throws: ``PluginError`` if the profile cannot be carried out.
  public static func make(_ profile: AuthorityProfile) throws(PluginError) -> CertificateAuthority {
    guard profile.notBefore < profile.notAfter else {
      throw OpenSSLLibrary.refusal("the CA would expire (\(profile.notAfter.text)) before it becomes valid")
    }
    let key = try PrivateKey(profile.keyAlgorithm)
    let template = CertificateTemplate(
      serial: CertificateTemplate.randomSerial(),
      subject: SubjectName(commonName: profile.commonName, organization: nil),
      dnsNames: profile.commonNameIsSAN ? [profile.commonName] : [], notBefore: profile.notBefore,
      notAfter: profile.notAfter, isAuthority: true)
    return try CertificateAuthority(
      certificate: try template.sign(publicKey: key.publicKey, issuer: nil, key: key), key: key)
  }

  /// Loads an existing CA.
  ///
  /// - Throws: ``PluginError`` if the key is missing or belongs to another certificate, or if the certificate is not a
  ///   CA.
  public convenience init(_ material: AuthorityMaterial) throws(PluginError) {
    guard let secret = material.key else {
      throw OpenSSLLibrary.refusal(
        "the CA's certificate is there, but not its private key, so nothing can be issued",
        fix: "set ca.key to its file, or choose an issuer that has this CA")
    }
    try self.init(signingBy: try PrivateKey(pem: secret), certificate: material.certificate)
    guard key.isConsistent else { throw OpenSSLLibrary.refusal("the CA's private key is damaged") }
  }

  /// A CA whose key is elsewhere, for example in an HSM. OpenSSL has a handle that can sign but does not contain the
  /// private key.
  ///
  /// - Parameters:
  ///   - certificate: The CA's certificate, PEM or DER.
  ///   - handle: The key, an `EVP_PKEY`. This value keeps its own reference to it.
  /// - Throws: ``PluginError`` if the key belongs to another certificate or does not sign, or if the certificate is
  ///   not a CA.
  public convenience init(certificate: [UInt8], handle: OpaquePointer) throws(PluginError) {
    try self.init(signingBy: PrivateKey(referringTo: handle), certificate: certificate)
    try key.checkSigning()
  }

  private init(signingBy key: PrivateKey, certificate: [UInt8]) throws(PluginError) {
    self.key = key
    self.certificate = try Certificate.first(in: certificate)
    let parsed = try self.certificate.parsed()
    notBefore = parsed.notBefore
    notAfter = parsed.notAfter
    guard try self.certificate.publicKeyFingerprint() == key.publicKeyFingerprint() else {
      throw OpenSSLLibrary.refusal(
        "the CA's private key does not match its certificate (\(try self.certificate.subject().text))",
        fix: "use the key that the certificate was made with, or the certificate that belongs to the key")
    }
    guard self.certificate.maySignCertificates else {
      throw OpenSSLLibrary.refusal(
        "the certificate of \(try self.certificate.subject().text) is not a CA certificate",
        fix: "a CA certificate says CA:TRUE, and its key usage, if there is one, has keyCertSign")
    }
    let kind = key.publicKey.kind
    guard kind.securityBits >= 112 else {
      throw OpenSSLLibrary.refusal(
        "the CA's key is \(kind.text), which is too small",
        fix: "use RSA with 2048 bits or more, or ECDSA P-256 or P-384")
    }
  }

  /// The CA's certificate, PEM.
  public func certificatePEM() throws(PluginError) -> [UInt8] { Array(PEMBlock.text(try certificate.der()).utf8) }

  /// The CA's private key as kubeadm writes it: PEM, PKCS #1 or SEC 1.
  public func keyPEM() throws(PluginError) -> SecretBytes { try key.pem() }

  /// Signs a certificate with kubeadm's profile for a leaf: key usages digitalSignature and keyEncipherment for every
  /// type of key, CA:FALSE, the CA's key identifier, and the names in the profile's order.
  ///
  /// - Returns: The certificate, DER.
  /// - Throws: ``PluginError`` if the request is not signed by its own key, does not match its profile, or would
  ///   outlive the CA.
  public func sign(_ request: IssueRequest) throws(PluginError) -> [UInt8] {
    let publicKey = try SigningRequest.check(request, authorityNotAfter: notAfter)
    let profile = request.profile
    let template = CertificateTemplate(
      serial: CertificateTemplate.randomSerial(),
      subject: SubjectName(commonName: profile.commonName, organization: profile.organization),
      dnsNames: profile.dnsNames, addresses: profile.addresses, notBefore: request.notBefore,
      notAfter: request.notAfter, isAuthority: false, isServer: profile.isServer, isClient: profile.isClient)
    return try template.sign(publicKey: publicKey, issuer: certificate, key: key).der()
  }
}
