internal import COpenSSL
internal import Glibc
internal import QuorateContracts

extension OpenSSLToolkit {
  /// SHA-256 of an open file from its beginning, lowercase hexadecimal; nil if it cannot be read. Blocks until the
  /// file is read. The descriptor's offset does not change. A pipe is read to its end.
  public static func sha256(descriptor: Int32) -> String? {
    let digest = SHA256Digest()
    var chunk = [UInt8](repeating: 0, count: 1 << 18)
    var offset: off_t = 0
    while true {
      var count = pread(descriptor, &chunk, chunk.count, offset)
      if count < 0 && errno == ESPIPE { count = read(descriptor, &chunk, chunk.count) }
      if count < 0 && errno == EINTR { continue }
      guard count >= 0 else { return nil }
      if count == 0 { return digest.finish().map { Hexadecimal.text(of: $0) } }
      chunk[..<count].withUnsafeBytes { digest.add($0) }
      offset += off_t(count)
    }
  }
}

/// A running SHA-256.
package final class SHA256Digest {
  private let context = EVP_MD_CTX_new()
  private var isValid: Bool

  package init() { isValid = EVP_DigestInit_ex(context, EVP_sha256(), nil) == 1 }

  deinit { EVP_MD_CTX_free(context) }

  package func add(_ bytes: UnsafeRawBufferPointer) {
    isValid = isValid && EVP_DigestUpdate(context, bytes.baseAddress, bytes.count) == 1
  }

  /// The 32 bytes of the digest; nil if OpenSSL failed.
  package func finish() -> [UInt8]? {
    var sum = [UInt8](repeating: 0, count: 32)
    return isValid && EVP_DigestFinal_ex(context, &sum, nil) == 1 ? sum : nil
  }
}
