internal import QuorateBundle

/// A control-plane node as the command line names it: `[USER@]ADDRESS[:PORT]`.
struct NodeAddress {
  let host: HostSpec

  init?(_ text: String) {
    var rest = text[...]
    var user: String?
    if let at = rest.lastIndex(of: "@") {
      user = String(rest[..<at])
      rest = rest[rest.index(after: at)...]
      guard let user, !user.isEmpty, !user.hasPrefix("-"), user.allSatisfy({ $0.isASCII && $0 > " " }) else {
        return nil
      }
    }
    var port: UInt16 = 22
    var name = String(rest)
    if rest.hasPrefix("[") {
      guard let end = rest.firstIndex(of: "]") else { return nil }
      name = String(rest[rest.index(after: rest.startIndex)..<end])
      rest = rest[rest.index(after: end)...]
      guard IPAddress(name)?.isV6 == true, rest.isEmpty || rest.hasPrefix(":") else { return nil }
      if !rest.isEmpty {
        guard let number = UInt16(rest.dropFirst()), number > 0 else { return nil }
        port = number
      }
    } else if IPAddress(name) == nil, let colon = rest.lastIndex(of: ":") {
      guard let number = UInt16(rest[rest.index(after: colon)...]), number > 0 else { return nil }
      (name, port) = (String(rest[..<colon]), number)
    }
    let address = IPAddress(name)
    guard address != nil || DNSName.isSubdomain(name.lowercased()) else { return nil }
    host = HostSpec(
      name: text, address: address ?? .loopbackV4, endpoint: HostEndpoint(host: name, port: port, user: user))
  }
}
