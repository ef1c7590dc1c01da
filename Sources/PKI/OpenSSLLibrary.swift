internal import CMemoryWiping
internal import COpenSSL
internal import QuorateContracts

/// This process's OpenSSL library: its memory and its errors.
enum OpenSSLLibrary {
  /// The name that errors show.
  static let name = "openssl"

  /// Whether OpenSSL clears every block that it frees. CMemoryWiping sets this up when the program is loaded.
  static var wipesFreedMemory: Bool { quorate_wipes_freed_memory() == 1 }

  /// An error that says what failed and the reason OpenSSL gave. Empties OpenSSL's error queue.
  static func failure(_ what: String, fix: String = "") -> PluginError {
    var reasons: [String] = []
    while reasons.count < 16 {
      let code = ERR_get_error()
      if code == 0 { break }
      guard let text = ERR_reason_error_string(code) else { continue }
      let reason = String(cString: text)
      if !reasons.contains(reason) { reasons.append(reason) }
    }
    ERR_clear_error()
    let why = reasons.isEmpty ? what : "\(what): \(reasons.joined(separator: ", "))"
    return PluginError(plugin: name, why: why, fix: fix)
  }

  /// An error with our own message. Empties OpenSSL's error queue.
  static func refusal(_ why: String, fix: String = "") -> PluginError {
    ERR_clear_error()
    return PluginError(plugin: name, why: why, fix: fix)
  }

  /// The pointer, or an error saying that memory ran out.
  static func allocated<Pointer>(_ pointer: Pointer?) throws(PluginError) -> Pointer {
    guard let pointer else { throw failure("OpenSSL has no memory") }
    return pointer
  }

  /// SHA-256, lowercase hexadecimal.
  static func sha256(_ bytes: UnsafeRawBufferPointer) -> String {
    let digest = SHA256Digest()
    digest.add(bytes)
    return Hexadecimal.text(of: digest.finish() ?? [])
  }
}
