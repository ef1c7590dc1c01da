internal import Glibc
internal import QuorateCore

/// TCP ports of 127.0.0.1.
enum LoopbackPort {
  /// A port that is not in use at this moment; nil: there is none.
  static func free() -> UInt16? {
    let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard listener >= 0 else { return nil }
    defer { close(listener) }
    // The kernel chooses one.
    var place = address(of: 0)
    var size = socklen_t(MemoryLayout<sockaddr_in>.size)
    let isBound = withUnsafeMutablePointer(to: &place) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(listener, $0, size) == 0 && getsockname(listener, $0, &size) == 0
      }
    }
    return isBound ? UInt16(bigEndian: place.sin_port) : nil
  }

  /// Connects to a port.
  ///
  /// - Returns: The socket, which is the caller's.
  /// - Throws: ``TransportError`` if nothing listens there.
  static func connect(to port: UInt16) async throws(TransportError) -> Int32 {
    let result = await DetachedThread.value { () -> Result<Int32, TransportError> in
      let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
      guard descriptor >= 0 else { return .failure(unreachable(port)) }
      var place = address(of: port)
      let isConnected = withUnsafePointer(to: &place) {
        $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
          Glibc.connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
        }
      }
      guard isConnected else {
        let error = unreachable(port)
        close(descriptor)
        return .failure(error)
      }
      return .success(descriptor)
    }
    guard let result else {
      throw TransportError(.internal, host: "", why: "the system allows no more threads")
    }
    return try result.get()
  }

  private static func unreachable(_ port: UInt16) -> TransportError {
    TransportError(.unreachable, host: "", why: "127.0.0.1:\(port) says: \(String(cString: strerror(errno)))")
  }

  private static func address(of port: UInt16) -> sockaddr_in {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = in_addr_t(0x7F00_0001).bigEndian
    return address
  }
}
