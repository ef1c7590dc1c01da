internal import COpenSSL
internal import Glibc
public import QuorateContracts

/// The cryptography that Core needs, implemented with OpenSSL 3.
///
/// Keys are generated on their own threads; RSA uses one thread per processor. The other calls take well under a
/// millisecond each. OpenSSL clears every block of memory it frees, in the whole process (``wipesFreedMemory``).
public struct OpenSSLToolkit: CertificateToolkit {
  private let clock: @Sendable () -> Instant
  private let known = CertificateCache()

  /// Creates a toolkit that uses the system clock.
  public init() { self.init(clock: { Instant(secondsSinceEpoch: Int64(time(nil))) }) }

  /// Creates a toolkit.
  ///
  /// - Parameter clock: The current time, for ``verify(chain:against:authority:)``.
  public init(clock: @escaping @Sendable () -> Instant) {
    self.clock = clock
  }

  /// Whether OpenSSL clears every block of memory it frees. False if it had already allocated memory before this
  /// program's own code was loaded. It then still clears most blocks that held a key, but not all.
  public static var wipesFreedMemory: Bool { OpenSSLLibrary.wipesFreedMemory }

  /// SHA-256 of any bytes, lowercase hexadecimal. Used as a file's fingerprint.
  public static func sha256(_ bytes: [UInt8]) -> String { bytes.withUnsafeBytes { OpenSSLLibrary.sha256($0) } }

  /// SHA-256 of a secret, lowercase hexadecimal. It may be shown in place of the secret.
  public static func sha256(_ secret: SecretBytes) -> String { secret.withBytes { OpenSSLLibrary.sha256($0) } }

  /// HMAC with SHA-256 (RFC 2104).
  ///
  /// - Returns: 32 bytes; nil if OpenSSL is out of memory.
  public static func hmacSHA256(of message: [UInt8], key: SecretBytes) -> [UInt8]? {
    var code = [UInt8](repeating: 0, count: Int(EVP_MAX_MD_SIZE))
    var count: UInt32 = 0
    let isMade = key.withBytes { key in
      HMAC(EVP_sha256(), key.baseAddress, Int32(clamping: key.count), message, message.count, &code, &count) != nil
    }
    return isMade ? Array(code.prefix(Int(count))) : nil
  }

  /// Makes a key and a signing request for each profile.
  public func makeKeys(for profiles: [CertificateProfile]) async throws(PluginError) -> [KeyAndRequest] {
    // Making an ECDSA key takes about as long as handing the work to another thread.
    let threads = profiles.contains { $0.keyAlgorithm.isRSA } ? WorkThreads.processors : 1
    let made = try await WorkThreads.map(profiles, threads: threads) { profile -> Result<KeyAndRequest, PluginError> in
      Result { () throws(PluginError) in
        let key = try PrivateKey(profile.keyAlgorithm)
        return KeyAndRequest(key: try key.pem(), csr: try SigningRequest(for: profile, key: key).der())
      }
    }
    var pairs: [KeyAndRequest] = []
    for result in made {
      guard let result else { throw OpenSSLLibrary.refusal("the making of keys was cancelled") }
      pairs.append(try result.get())
    }
    return pairs
  }

  /// Whether a signing request is what the owner of this key would make for a profile.
  public func isRequest(_ csr: [UInt8], for profile: CertificateProfile, madeWith key: SecretBytes) -> Bool {
    do {
      let key = try PrivateKey(pem: key)
      let request = try SigningRequest(der: csr)
      // The signed parts must be equal byte for byte. The signatures themselves differ each time, even with the same
      // key.
      return try key.isConsistent && request.isSignedByItsKey
        && request.signedPart() == SigningRequest(for: profile, key: key).signedPart()
    } catch { return false }
  }

  /// Reads a certificate from PEM (the first in the text) or DER.
  public func parse(certificate: [UInt8]) throws(PluginError) -> ParsedCertificate {
    try known.parsed(certificate)
  }

  /// SHA-256 of the public key that belongs to a private key. Fails if the key's two halves do not match.
  public func publicKeyFingerprint(ofKey key: SecretBytes) throws(PluginError) -> String {
    let key = try PrivateKey(pem: key)
    guard key.isConsistent else { throw OpenSSLLibrary.refusal("the private key is damaged") }
    return try key.publicKeyFingerprint()
  }

  /// Whether a CA issued a certificate, directly or through the intermediates that follow it in the same text. If the
  /// text has several CAs, any of them counts.
  public func isIssued(_ certificate: [UInt8], by authority: [UInt8]) -> Bool {
    known.isIssued(certificate, by: authority)
  }

  /// Checks that a request can be granted unchanged. For issuers that pass it on instead of signing it themselves.
  ///
  /// - Parameters:
  ///   - request: The request.
  ///   - authority: The CA's certificate, PEM.
  /// - Throws: ``PluginError`` with the reason if not: the request is not signed by its own key, does not match its
  ///   profile, or would outlive the CA.
  public func check(_ request: IssueRequest, authority: [UInt8]) throws(PluginError) {
    _ = try SigningRequest.check(request, authorityNotAfter: try parse(certificate: authority).notAfter)
  }

  /// A signing request as a PEM file.
  public func pem(signingRequest csr: [UInt8]) throws(PluginError) -> [UInt8] {
    Array(PEMBlock.text(csr, label: "CERTIFICATE REQUEST").utf8)
  }

  /// The certificates in a file, each as DER. The file is PEM (at most 16, in order) or DER (one).
  ///
  /// - Throws: ``PluginError`` if there is none, or one cannot be read.
  public func certificates(in file: [UInt8]) throws(PluginError) -> [[UInt8]] {
    var found: [[UInt8]] = []
    for certificate in try Certificate.all(in: file) { found.append(try certificate.der()) }
    return found
  }

  /// Checks what an issuer returned and formats it as a file: the certificate, then any intermediates, without the CA.
  public func verify(
    chain: [[UInt8]], against request: IssueRequest, authority: [UInt8]
  ) throws(PluginError) -> [UInt8] {
    guard chain.count <= 8 else {
      throw OpenSSLLibrary.refusal(
        "the issuer's answer to \(request.id) has \(chain.count) certificates; 8 is the most")
    }
    var certificates: [Certificate] = []
    for bytes in chain { certificates.append(try Certificate(der: bytes)) }
    guard let leaf = certificates.first else {
      throw OpenSSLLibrary.refusal("the issuer's answer to \(request.id) has no certificate")
    }
    let authority = try Certificate.first(in: authority)
    let verification = CertificateVerification(
      leaf: leaf, intermediates: Array(certificates.dropFirst()), request: request, authority: authority, now: clock())
    let faults = try verification.faults()
    guard faults.isEmpty else {
      throw OpenSSLLibrary.refusal(
        "the certificate issued for \(request.id) is not what was asked for: \(faults.joined(separator: "; "))",
        fix: "correct what the issuer puts into its certificates")
    }
    let own = try authority.der()
    var text: [UInt8] = []
    for certificate in certificates {
      let bytes = try certificate.der()
      if bytes != own { text += PEMBlock.text(bytes).utf8 }
    }
    return text
  }
}
