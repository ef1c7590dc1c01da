internal import COpenSSL
internal import Glibc
internal import QuorateContracts

extension OpenSSLToolkit {
  /// SHA-256 of an open file from its beginning, lowercase hexadecimal; nil if it cannot be read. Blocks until the
  /// file is read. The descriptor's offset does not change. A pipe is read to its end.
  public static func sha256(descriptor: Int32) -> String? {
    let context = EVP_MD_CTX_new()
    defer { EVP_MD_CTX_free(context) }
    guard EVP_DigestInit_ex(context, EVP_sha256(), nil) == 1 else { return nil }
    var chunk = [UInt8](repeating: 0, count: 1 << 18)
    var offset: off_t = 0
    while true {
      var count = pread(descriptor, &chunk, chunk.count, offset)
      if count < 0 && errno == ESPIPE { count = read(descriptor, &chunk, chunk.count) }
      if count < 0 && errno == EINTR { continue }
      guard count >= 0 else { return nil }
      if count == 0 { break }
      guard EVP_DigestUpdate(context, chunk, count) == 1 else { return nil }
      offset += off_t(count)
    }
    var sum = [UInt8](repeating: 0, count: 32)
    guard EVP_DigestFinal_ex(context, &sum, nil) == 1 else { return nil }
    return Hexadecimal.text(of: sum)
  }
}
