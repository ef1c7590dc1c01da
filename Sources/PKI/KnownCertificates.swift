internal import QuorateContracts
internal import Synchronization

/// Certificates that were already parsed. A run reads the same ones many times: the CA's on every host and for every pair, and all
/// of them again after a change. OpenSSL 3 spends most of that time finding a decoder for the public key.
final class KnownCertificates: Sendable {
  private struct State {
    var parsed: [[UInt8]: ParsedCertificate] = [:]
    /// The CAs of the last call, and the text that they were read from.
    var authorities: [Certificate] = []
    var authorityText: [UInt8] = []
  }

  private static let most = 128
  private let state = Mutex(State())

  /// What a certificate says.
  func parsed(_ text: [UInt8]) throws(PluginError) -> ParsedCertificate {
    if let known = state.withLock({ $0.parsed[text] }) { return known }
    let parsed = try Certificate.first(in: text).parsed()
    guard Self.isPublic(text), text.count <= 16_384 else { return parsed }
    state.withLock { state in
      if state.parsed.count >= Self.most { state.parsed = [:] }
      state.parsed[text] = parsed
    }
    return parsed
  }

  /// Whether a CA issued a certificate, directly or through the intermediates that follow it in the same text. If the
  /// text has several CAs, any of them counts.
  func isIssued(_ certificate: [UInt8], by authority: [UInt8]) -> Bool {
    state.withLock { state in
      // No text is kept of a CA that came with its key, so an empty one matches nothing.
      if authority.isEmpty || state.authorityText != authority {
        state.authorities = (try? Certificate.all(in: authority)) ?? []
        state.authorityText = Self.isPublic(authority) ? authority : []
      }
      guard let certificates = try? Certificate.all(in: certificate) else { return false }
      return state.authorities.contains { Self.isIssued(certificates, by: $0) }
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
