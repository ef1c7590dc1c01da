public import QuorateEtcdAPI

extension EtcdClient {
  /// Makes a TLS handshake on a separate connection and returns the certificates that the member showed. etcd reads
  /// its files at every handshake, so this is the certificate in use now.
  ///
  /// - Parameter verifying: Whether to fail for a certificate that this client does not trust. Pass false to look at
  ///   one that has expired or was issued by another CA.
  public func servedCertificate(verifying: Bool = true) async throws(EtcdError) -> ServedCertificate {
    let exchange = Exchange(
      call: "TLS handshake", form: .handshake(verifying: verifying), path: "/", body: [],
      timeoutMilliseconds: milliseconds(nil), limit: 0, isRepeatable: true)
    let answer = try await carryOut(exchange)
    let chain = answer.certificates.compactMap(Self.der)
    let serial = answer.certificates.first?.firstField("Serial Number").map { $0.lowercased().drop { $0 == "0" } }
    guard let serial, !serial.isEmpty, chain.count == answer.certificates.count else {
      throw EtcdError(.tlsFailed, member: name, call: exchange.call, why: "it presented no readable certificate")
    }
    return ServedCertificate(chain: chain, serial: String(serial))
  }

  private static func der(_ fields: [String]) -> [UInt8]? {
    guard let pem = fields.firstField("Cert") else { return nil }
    let text = pem.split(whereSeparator: \.isNewline).filter { !$0.hasPrefix("-----") }.joined()
    return Base64.decode(text.utf8)
  }
}

extension [String] {
  fileprivate func firstField(_ name: String) -> Substring? {
    first { $0.hasPrefix(name + ":") }.map { $0.dropFirst(name.count + 1) }
  }
}
