internal import Glibc

/// System calls on blocking descriptors, retried after signals and short transfers. A failure leaves its reason in `errno`.
package enum FileDescriptors {
  /// Writes all bytes; false on an error.
  package static func write(all bytes: UnsafeRawBufferPointer, to descriptor: Int32) -> Bool {
    var written = 0
    while written < bytes.count {
      let count = Glibc.write(descriptor, bytes.baseAddress?.advanced(by: written), bytes.count - written)
      if count < 0 && errno == EINTR { continue }
      guard count > 0 else { return false }
      written += count
    }
    return true
  }

  /// Fills a buffer from an offset in a file.
  ///
  /// - Returns: The number of bytes, which is smaller only at the end of the file; nil on an error.
  package static func fill(_ buffer: UnsafeMutableRawBufferPointer, from file: Int32, at offset: Int = 0) -> Int? {
    var filled = 0
    while filled < buffer.count {
      let count = pread(file, buffer.baseAddress?.advanced(by: filled), buffer.count - filled, off_t(offset + filled))
      if count < 0 && errno == EINTR { continue }
      guard count > 0 else { return count == 0 ? filled : nil }
      filled += count
    }
    return filled
  }

  /// Reads up to `count` bytes from an offset in a file; nil on an error.
  package static func read(_ count: Int, from file: Int32, at offset: Int = 0) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: count)
    guard let filled = bytes.withUnsafeMutableBytes({ fill($0, from: file, at: offset) }) else { return nil }
    bytes.removeLast(count - filled)
    return bytes
  }

  /// Whether an open file is still the one at a path.
  package static func isFile(_ descriptor: Int32, at path: String) -> Bool {
    var (own, named) = (stat(), stat())
    return fstat(descriptor, &own) == 0 && stat(path, &named) == 0 && own.st_ino == named.st_ino
      && own.st_dev == named.st_dev
  }

  /// The type of a stream socket that child processes do not inherit.
  package static let streamSocket = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue)

  /// Two connected stream sockets; nil if no descriptors are left.
  package static func socketPair() -> (Int32, Int32)? {
    var ends: [Int32] = [-1, -1]
    return socketpair(AF_UNIX, streamSocket, 0, &ends) == 0 ? (ends[0], ends[1]) : nil
  }

  /// Connects a Unix socket to a path; false on an error, or if the path is too long.
  package static func connect(_ socket: Int32, to path: String) -> Bool {
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    guard path.utf8.count < MemoryLayout.size(ofValue: address.sun_path) else { return false }
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
    return withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        Glibc.connect(socket, $0, socklen_t(MemoryLayout<sockaddr_un>.size)) == 0
      }
    }
  }
}
