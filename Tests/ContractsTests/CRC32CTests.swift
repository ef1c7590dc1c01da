import Testing

@testable import QuorateEtcdAPI

@Suite struct CRC32CTests {
  /// RFC 3720, appendix B.4.
  @Test func `The checksums match iSCSI's examples`() {
    let sum = { (bytes: [UInt8]) in bytes.withUnsafeBytes { CRC32C.adding($0) } }
    #expect(sum(Array(repeating: 0, count: 32)) == 0x8A91_36AA)
    #expect(sum(Array(repeating: 0xFF, count: 32)) == 0x62A8_AB43)
    #expect(sum(Array(0..<32)) == 0x46DD_794E)
    #expect(sum(Array("123456789".utf8)) == 0xE306_9283)
  }

  @Test func `The checksums of parts combine into that of the whole`() {
    let bytes = (0..<5000).map { UInt8(truncatingIfNeeded: $0 &* 31 ^ $0 >> 3) }
    let whole = bytes.withUnsafeBytes { CRC32C.adding($0) }
    for cut in [0, 1, 7, 8, 9, 1024, 4999, 5000] {
      let first = bytes[..<cut].withUnsafeBytes { CRC32C.adding($0) }
      let second = bytes[cut...].withUnsafeBytes { CRC32C.adding($0) }
      #expect(CRC32C.joining(first, second, count: bytes.count - cut) == whole)
      #expect(bytes[cut...].withUnsafeBytes { CRC32C.adding($0, to: first) } == whole)
    }
  }
}
