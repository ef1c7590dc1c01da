/// A client's certificate and key, and the CAs that it trusts: PEM, only in memory. An empty certificate is not
/// shown, and without CAs no member is trusted, which is enough for a handshake that verifies nothing.
public struct EtcdCredentials: Sendable {
  /// The client's certificate, PEM; more certificates may follow it.
  public var certificate: [UInt8]
  /// Its private key, PEM (PKCS #1, SEC 1 or PKCS #8), without a passphrase.
  public var key: SecretBytes
  /// The CA that the member's certificate must be issued by, PEM; several may follow each other.
  public var authority: [UInt8]

  /// Makes credentials.
  public init(certificate: [UInt8], key: SecretBytes, authority: [UInt8]) {
    self.certificate = certificate
    self.key = key
    self.authority = authority
  }

  /// No client certificate, and no trusted CA.
  public static var none: EtcdCredentials { EtcdCredentials(certificate: [], key: SecretBytes([]), authority: []) }
}
