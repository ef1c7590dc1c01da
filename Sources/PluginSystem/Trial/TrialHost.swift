internal import Glibc
public import QuorateContracts

/// The host that a transport is tested against. Commands run there, and change nothing.
public struct TrialHost: Sendable {
  /// Its name in the configuration.
  public var name: String
  /// Where it listens.
  public var endpoint: HostEndpoint
  /// This machine's address as the host sees it.
  let address: String

  /// Creates the value from a configured host. Blocks while its name is resolved.
  public init(_ host: HostSpec) {
    name = host.name
    endpoint = host.endpoint
    address = Self.ownAddress(towards: host.endpoint) ?? "127.0.0.1"
  }

  /// The IPv4 address that packets to a host leave from. Nothing is sent.
  private static func ownAddress(towards endpoint: HostEndpoint) -> String? {
    var hints = addrinfo()
    hints.ai_family = AF_INET
    hints.ai_socktype = Int32(SOCK_DGRAM.rawValue)
    var list: UnsafeMutablePointer<addrinfo>?
    guard getaddrinfo(endpoint.host, "\(endpoint.port)", &hints, &list) == 0, let found = list?.pointee else {
      return nil
    }
    defer { freeaddrinfo(list) }
    let descriptor = socket(AF_INET, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    guard connect(descriptor, found.ai_addr, found.ai_addrlen) == 0 else { return nil }
    var own = sockaddr_in()
    var size = socklen_t(MemoryLayout<sockaddr_in>.size)
    let status = withUnsafeMutablePointer(to: &own) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { getsockname(descriptor, $0, &size) }
    }
    var text = [CChar](repeating: 0, count: Int(INET_ADDRSTRLEN))
    guard status == 0, inet_ntop(AF_INET, &own.sin_addr, &text, socklen_t(text.count)) != nil else { return nil }
    return String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}
