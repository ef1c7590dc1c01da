import QuorateContracts
import QuorateTesting
import Testing

@testable import QuoratePKI

/// Input from hosts, files and issuers may be anything. It must never cause a crash or a hang, or put unprintable
/// characters into a message.
@Suite struct HostileInputTests {
  private let toolkit = TestAuthority.toolkit

  /// Makes one to four changes: a byte, a bit, a cut, a repetition or an insertion.
  private func mutated(_ bytes: [UInt8], with generator: inout RepeatableNumbers) -> [UInt8] {
    var bytes = bytes
    for _ in 0..<Int.random(in: 1...4, using: &generator) where !bytes.isEmpty {
      let index = Int.random(in: 0..<bytes.count, using: &generator)
      switch Int.random(in: 0..<7, using: &generator) {
      case 0: bytes[index] = UInt8.random(in: 0...255, using: &generator)
      case 1: bytes[index] ^= 1 << UInt8.random(in: 0..<8, using: &generator)
      case 2: bytes.removeSubrange(index..<min(bytes.count, index + Int.random(in: 1...8, using: &generator)))
      case 3: bytes.insert(UInt8.random(in: 0...255, using: &generator), at: index)
      case 4: bytes = Array(bytes.prefix(index))
      case 5:
        let end = min(bytes.count, index + Int.random(in: 1...40, using: &generator))
        bytes.insert(contentsOf: bytes[index..<end], at: index)
      // Values at which the meaning of DER's lengths and tags changes.
      default: bytes[index] = [0, 0x7f, 0x80, 0x81, 0x82, 0x84, 0xff, 0x30, 0x03].randomElement(using: &generator) ?? 0
      }
    }
    return bytes
  }

  @Test(.timeLimit(.minutes(10)), arguments: [UInt64(1), 2, 3])
  func `Mutated certificates are read or refused`(_ seed: UInt64) async throws {
    var generator = RepeatableNumbers(seed: seed)
    let authority = try TestAuthority()
    let (request, _) = try await TestAuthority.sharedRequest(.ecdsaP256)
    let leaf = try authority.authority.sign(request)
    let root = authority.material.certificate
    let kubeadm = try GoldenCertificate("etcd_ca").rebuilt(issuer: nil)
    let seeds = [leaf, root, kubeadm, PEM.encode("CERTIFICATE", leaf) + root]
    var taken = 0
    for round in 0..<EveryTest.inputs(1000) {
      let bytes = mutated(seeds[round % seeds.count], with: &generator)
      if let parsed = try? toolkit.parse(certificate: bytes) {
        taken += 1
        for text in [parsed.commonName ?? "", parsed.issuer] + parsed.dnsNames + parsed.otherNames
          + parsed.organizations
        {
          #expect(text.unicodeScalars.allSatisfy { $0.properties.generalCategory != .control })
        }
        _ = request.profile.differences(from: parsed)
      }
      _ = toolkit.isIssued(bytes, by: root)
      _ = toolkit.isIssued(leaf, by: bytes)
      // Nothing but the certificate itself may be accepted in its place.
      if bytes != leaf, let written = try? toolkit.verify(chain: [bytes], against: request, authority: root) {
        #expect(try Certificate.first(in: written).der() == leaf)
      }
    }
    // Some mutations change only values. If none were accepted, the test would prove nothing.
    #expect(taken > EveryTest.inputs(10))
  }

  @Test(.timeLimit(.minutes(10)), arguments: [KeyAlgorithm.ecdsaP256, .rsa2048])
  func `Mutated private keys are read or refused`(_ algorithm: KeyAlgorithm) async throws {
    var generator = RepeatableNumbers(seed: 4)
    let (_, key) = try await TestAuthority.sharedRequest(algorithm)
    let own = try toolkit.publicKeyFingerprint(ofKey: key)
    let content = try #require(key.bytes.withUnsafeBytes { PEM.blocks(in: $0, limit: 1) }.first).content.bytes
    let label = algorithm.isRSA ? "RSA PRIVATE KEY" : "EC PRIVATE KEY"
    for round in 0..<EveryTest.inputs(2000) {
      var bytes = mutated(round % 2 == 0 ? key.bytes : content, with: &generator)
      if round % 2 == 1 && !bytes.isEmpty { bytes = PEM.encode(label, bytes) }
      if let fingerprint = try? toolkit.publicKeyFingerprint(ofKey: SecretBytes(bytes)) {
        // An accepted key has two matching halves. It is mostly the same key with a harmless change.
        #expect(fingerprint.utf8.count == own.utf8.count)
      }
    }
  }

  @Test(.timeLimit(.minutes(10))) func `Mutated signing requests are never signed`() async throws {
    var generator = RepeatableNumbers(seed: 5)
    let authority = try TestAuthority().authority
    let (request, _) = try await TestAuthority.sharedRequest(.ecdsaP256)
    for _ in 0..<EveryTest.inputs(3000) {
      var changed = request
      changed.csr = mutated(request.csr, with: &generator)
      if changed.csr == request.csr { continue }
      #expect(throws: PluginError.self) { try authority.sign(changed) }
    }
  }

  @Test(.timeLimit(.minutes(10))) func `Random bytes and endless PEM are refused`() throws {
    var generator = RepeatableNumbers(seed: 6)
    for _ in 0..<EveryTest.inputs(500) {
      let count = Int.random(in: 0..<400, using: &generator)
      let bytes = (0..<count).map { _ in UInt8.random(in: 0...255, using: &generator) }
      #expect(throws: PluginError.self) { try toolkit.parse(certificate: bytes) }
      #expect(throws: PluginError.self) { try toolkit.publicKeyFingerprint(ofKey: SecretBytes(bytes)) }
    }
    let headers = Array(String(repeating: "-----BEGIN CERTIFICATE-----\n", count: 9000).utf8)
    #expect(throws: PluginError.self) { try toolkit.parse(certificate: headers) }
    let large = [UInt8](repeating: 0x30, count: Certificate.limit + 1)
    let error = #expect(throws: PluginError.self) { try toolkit.parse(certificate: large) }
    #expect(error?.why == "the certificate is larger than \(Certificate.limit) bytes")
  }

  @Test func `Text from a certificate cannot disturb a terminal`() {
    #expect(readableText("infra1\0.evil".utf8) == "infra1\\x00.evil")
    #expect(readableText("\u{1b}[2J\r\n".utf8) == "\\x1b[2J\\x0d\\x0a")
    #expect(readableText("a\u{202e}b".utf8) == "a\\u{202e}b")
    #expect(readableText("C:\\x00".utf8) == "C:\\\\x00")
    #expect(readableText("Müller".utf8) == "Müller")
  }
}
