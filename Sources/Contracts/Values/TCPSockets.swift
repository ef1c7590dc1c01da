/// A host's TCP sockets: those that listen, and established connections.
///
/// `ss` asks the kernel for these two states only. Reading `/proc/net/tcp` and `tcp6` takes four times as long, and they
/// also list every connection that ended in the last minute. So they are read only if a host has no `ss` (iproute2).
package struct TCPSockets {
  private static let id = "core.sockets"

  /// The probe. Core and plugins use the same one, so it runs once.
  package static let probe = Probe.command(
    id: id,
    HostCommand(
      ["sh", "-c", "ss -tn state listening state established || exec cat /proc/net/tcp /proc/net/tcp6"],
      timeoutSeconds: 10))

  /// What `ss` printed, or the kernel's tables.
  private let text: String

  /// Reads the answer to ``probe``, or else the kernel's tables if a plugin asked for those as files.
  ///
  /// Nil if the host gave neither. Both forms have a heading even if there is no socket.
  package init?(_ answers: ProbeAnswers) {
    // The status does not count: a kernel without IPv6 has no `tcp6`.
    text =
      answers.command(Self.id).flatMap { $0.output.isEmpty ? nil : $0.output }
      ?? ["/proc/net/tcp", "/proc/net/tcp6"].compactMap { answers.file($0).text }.joined(separator: "\n")
    if text.utf8.allSatisfy({ $0 == UInt8(ascii: "\n") }) { return nil }
  }

  /// The addresses and ports with a listener.
  package var listeners: [NetworkEndpoint] {
    SocketTable.listeners(in: text) + ends(inState: "LISTEN").compactMap { Self.endpoint($0.local) }
  }

  /// Both ends of the established connections.
  package var connections: [(local: NetworkEndpoint, remote: NetworkEndpoint)] {
    SocketTable.connections(in: text)
      + ends(inState: "ESTAB").compactMap { ends in
        guard let local = Self.endpoint(ends.local), let remote = Self.endpoint(ends.remote) else { return nil }
        return (local, remote)
      }
  }

  /// Both ends, as `ss` writes them, of the sockets in a state. They are the only columns with a colon.
  private func ends(inState state: String) -> [(local: String, remote: String)] {
    text.utf8.split(separator: UInt8(ascii: "\n")).compactMap { line in
      guard line.starts(with: state.utf8) else { return nil }
      let ends = line.split(separator: UInt8(ascii: " ")).filter { $0.contains(UInt8(ascii: ":")) }
      guard ends.count >= 2 else { return nil }
      return (String(decoding: ends[0], as: UTF8.self), String(decoding: ends[1], as: UTF8.self))
    }
  }

  /// Reads `10.0.0.6:2379`, `[fd00::1]:2379`, `127.0.0.53%lo:53`, or `*:2379` for a listener on both families. Older
  /// versions of `ss` write no brackets.
  private static func endpoint(_ column: String) -> NetworkEndpoint? {
    guard let colon = column.lastIndex(of: ":"), let port = UInt16(column[column.index(after: colon)...]) else {
      return nil
    }
    let host = String(column[..<colon].drop { $0 == "[" }.prefix { $0 != "]" && $0 != "%" })
    return IPAddress(host == "*" ? "::" : host).map { NetworkEndpoint(address: $0.unmapped, port: port) }
  }
}

extension ProbeAnswers {
  /// The addresses and ports with a listener. A plugin that needs them asks for the files `/proc/net/tcp` and
  /// `/proc/net/tcp6`.
  public var listeners: [NetworkEndpoint] { TCPSockets(self)?.listeners ?? [] }
}
