internal import QuorateContracts

/// A non-cryptographic hash of Quorate's own texts. A process uses it to report which files it was started with.
package enum TextFingerprint {
  /// FNV-1a of 64 bits, 16 hexadecimal digits.
  package static func of(_ text: String) -> String {
    let hash = text.utf8.reduce(UInt64(0xCBF2_9CE4_8422_2325)) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
    return Hexadecimal.text(of: hash)
  }
}
