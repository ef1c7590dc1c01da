internal import QuorateContracts
internal import Synchronization

/// Certificates that were already parsed. A run reads the same ones many times: the CA's on every host and for every pair, and all
/// of them again after a change. OpenSSL 3 spends most of that time finding a decoder for the public key.
final class CertificateCache: Sendable {
  private struct State {
    private var read: [[UInt8]: [Certificate]] = [:]
    private var parsed: [[UInt8]: ParsedCertificate] = [:]

    /// The certificates in a text.
    mutating func certificates(in text: [UInt8]) throws(PluginError) -> [Certificate] {
      if let known = read[text] { return known }
      let certificates = try Certificate.all(in: text)
      guard CertificateCache.isPublic(text), text.count <= 16_384 else { return certificates }
      if read.count >= CertificateCache.most { self = State() }
      read[text] = certificates
      return certificates
    }

    /// What the first certificate in a text says.
    mutating func first(in text: [UInt8]) throws(PluginError) -> ParsedCertificate {
      if let known = parsed[text] { return known }
      // There is at least one, or reading has failed.
      let first = try certificates(in: text)[0].parsed()
      if read[text] != nil { parsed[text] = first }
      return first
    }
  }

  private static let most = 128
  private let state = Mutex(State())

  /// What a certificate says.
  func parsed(_ text: [UInt8]) throws(PluginError) -> ParsedCertificate {
    try state.withLock { (state) throws(PluginError) in try state.first(in: text) }
  }

  /// Whether a CA issued a certificate, directly or through the intermediates that follow it in the same text. If the
  /// text has several CAs, any of them counts.
  func isIssued(_ certificate: [UInt8], by authority: [UInt8]) -> Bool {
    state.withLock { state in
      guard let authorities = try? state.certificates(in: authority),
        let certificates = try? state.certificates(in: certificate)
      else { return false }
      return authorities.contains { Self.isIssued(certificates, by: $0) }
    }
  }

  /// Whether a text has only certificates. A file may also have the key, which must not stay in memory.
  private static func isPublic(_ text: [UInt8]) -> Bool {
    text.withUnsafeBytes { PEM.blocks(in: $0, limit: 32) }.allSatisfy { $0.label == "CERTIFICATE" }
  }

  private static func isIssued(_ certificates: [Certificate], by authority: Certificate) -> Bool {
    guard var link = certificates.first, authority.maySignCertificates else { return false }
    for next in certificates.dropFirst() {
      if link.isSigned(by: authority) { return true }
      guard next.maySignCertificates, link.isSigned(by: next) else { return false }
      link = next
    }
    return link.isSigned(by: authority)
  }
}
