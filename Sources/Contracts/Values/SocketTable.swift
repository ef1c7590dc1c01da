internal import Glibc

/// Linux's tables of TCP sockets, `/proc/net/tcp` and `tcp6` (proc(5)).
package enum SocketTable {
  /// The local addresses and ports of the sockets that listen. Lines that do not fit are skipped.
  package static func listeners(in text: String) -> [NetworkEndpoint] {
    sockets(in: text, state: "0A").compactMap { endpoint($0.local) }
  }

  /// Both ends of the established connections. Lines with another form are skipped.
  package static func connections(in text: String) -> [(local: NetworkEndpoint, remote: NetworkEndpoint)] {
    sockets(in: text, state: "01").compactMap { ends in
      guard let local = endpoint(ends.local), let remote = endpoint(ends.remote) else { return nil }
      return (local, remote)
    }
  }

  /// Both ends, as the table writes them, of the sockets in a state. A busy host has thousands of lines, most of them of other
  /// states: libc finds those that count. No other column looks like a state: two capital hexadecimal digits between blanks.
  private static func sockets(in text: String, state: String) -> [(local: Substring, remote: Substring)] {
    var found: [(local: Substring, remote: Substring)] = []
    text.withCString { table in
      var rest = table
      while let hit = strstr(rest, " \(state) ") {
        let end = UnsafePointer(hit)
        var start = end
        while start > rest, start[-1] != CChar(UInt8(ascii: "\n")) { start -= 1 }
        let line = UnsafeRawBufferPointer(start: start, count: end - start)
        // The number of the line, and both ends.
        let fields = String(decoding: line, as: UTF8.self).split(separator: " ")
        if fields.count == 3 { found.append((fields[1], fields[2])) }
        rest = end + 1
      }
    }
    return found
  }

  private static func endpoint(_ field: Substring) -> NetworkEndpoint? {
    let parts = field.split(separator: ":")
    guard parts.count == 2, let port = UInt16(parts[1], radix: 16), let address = address(parts[0]) else { return nil }
    return NetworkEndpoint(address: address, port: port)
  }

  /// Words of four bytes, each in the host's byte order; every host here is little-endian or shows itself so.
  private static func address(_ hex: Substring) -> IPAddress? {
    let digits = Array(hex.utf8)
    guard digits.count == 8 || digits.count == 32 else { return nil }
    var bytes: [UInt8] = []
    for start in stride(from: 0, to: digits.count, by: 8) {
      guard let word = UInt32(String(decoding: digits[start..<(start + 8)], as: UTF8.self), radix: 16) else {
        return nil
      }
      for shift in [0, 8, 16, 24] { bytes.append(UInt8(truncatingIfNeeded: word >> UInt32(shift))) }
    }
    return IPAddress(bytes: bytes)?.unmapped
  }
}
