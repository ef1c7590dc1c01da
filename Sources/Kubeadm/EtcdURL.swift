/// A URL that etcd listens on or advertises. Its host is an address or a DNS name.
package struct EtcdURL: Sendable, Hashable {
  /// Whether the scheme is `https`, and not `http`.
  package let isSecure: Bool
  /// The address or the name, without brackets.
  package let host: String
  package let port: UInt16

  /// Reads a URL; nil if it is not one by ``ManagedFlags/isURL(_:)``.
  package init?(_ url: some StringProtocol) {
    let text = url.lowercased().dropLast(url.hasSuffix("/") ? 1 : 0)
    guard ManagedFlags.isURL(text), let mark = text.firstRange(of: "://"), let colon = text.lastIndex(of: ":"),
      let port = UInt16(text[colon...].dropFirst())
    else { return nil }
    isSecure = text.hasPrefix("https")
    host = text[mark.upperBound..<colon].filter { $0 != "[" && $0 != "]" }
    self.port = port
  }

  /// The URLs in a flag's value.
  package static func all(in value: String?) -> [EtcdURL] { (value ?? "").split(separator: ",").compactMap(Self.init) }

  /// The address; nil if the URL has a name other than `localhost`.
  package var address: IPAddress? { host == "localhost" ? .loopbackV4 : IPAddress(host) }

  /// Whether a URL has a DNS name and this port, and so may be another spelling of a member's own.
  package static func hasName(_ url: String, port: UInt16) -> Bool {
    EtcdURL(url).map { $0.isSecure && $0.address == nil && $0.port == port } ?? false
  }
}
