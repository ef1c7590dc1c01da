import Glibc
import QuorateTesting
import Testing

@testable import QuorateCore

@Suite struct TCPSocketsTests {
  private func sockets(_ output: String, status: Int32 = 0) -> TCPSockets? {
    TCPSockets(ProbeAnswers([TCPSockets.probe.key: .command(status: status, output: Array(output.utf8))]))
  }

  @Test func `Every way in which ss writes an address is read`() throws {
    let found = try #require(
      sockets(
        """
        State  Recv-Q Send-Q        Local Address:Port         Peer Address:Port Process
        LISTEN 0      4096               10.0.0.6:2379              0.0.0.0:*
        LISTEN 0      4096          127.0.0.53%lo:53                0.0.0.0:*
        LISTEN 0      4096                      *:10250                   *:*
        LISTEN 0      128                    [::]:22                   [::]:*
        LISTEN 0      128          [fe80::1]%eth0:80                   [::]:*
        LISTEN 0      128      [::ffff:127.0.0.1]:81                      *:*
        LISTEN 0      128                     ::1:25                     :::*
        LISTEN 0      128                    name:25                     :::*
        ESTAB  0      0                 [fd00::1]:2380            [fd00::2]:50000
        ESTAB  0      0         [::ffff:10.0.0.6]:2380    [::ffff:10.0.0.7]:50001
        ESTAB  0      0                  10.0.0.6:2380
        """))
    #expect(
      found.listeners.map(\.description) == [
        "10.0.0.6:2379", "127.0.0.53:53", "[::]:10250", "[::]:22", "[fe80::1]:80", "127.0.0.1:81", "[::1]:25",
      ])
    #expect(
      found.connections.map { "\($0.local) \($0.remote)" } == [
        "[fd00::1]:2380 [fd00::2]:50000", "10.0.0.6:2380 10.0.0.7:50001",
      ])
  }

  @Test func `A host that gave no list is not taken for one where nothing listens`() {
    #expect(sockets("", status: 124) == nil)
    #expect(TCPSockets(ProbeAnswers()) == nil)
    #expect(sockets("State Recv-Q Send-Q Local Address:Port Peer Address:Port\n")?.listeners == [])
  }

  @Test func `The kernel's table of IPv4 counts if there is none of IPv6`() {
    let table = "  sl  local_address rem_address   st\n   0: 0100007F:094B 00000000:0000 0A 00000000:00000000\n"
    #expect(sockets(table, status: 1)?.listeners.map(\.description) == ["127.0.0.1:2379"])
  }

  @Test(arguments: [true, false])
  func `A host reports a listener and a connection to it, with ss and without`(hasSS: Bool) async throws {
    let (listener, client) = (
      socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0),
      socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    )
    defer { for descriptor in [listener, client] { close(descriptor) } }
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = in_addr_t(0x7F00_0001).bigEndian
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    let isConnected = withUnsafeMutablePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(listener, $0, length) == 0 && listen(listener, 1) == 0 && getsockname(listener, $0, &length) == 0
          && connect(client, $0, length) == 0
      }
    }
    try #require(isConnected)
    let endpoint = NetworkEndpoint(address: .loopbackV4, port: UInt16(bigEndian: address.sin_port))
    try await TemporaryFolder.with { folder in
      if !hasSS { try await folder.writeProgram("ss", "#!/bin/sh\nexit 127\n") }
      let session = HostSession(
        host: HostSpec(name: "here", address: .loopbackV4), transport: ShellTransport(folder: folder.path),
        opened: OpenReply(connection: ConnectionHandle(id: 1)))
      let seen = try await Survey([TCPSockets.probe]).observe(session, toolkit: AuthoritiesByName(), wallClock: { 0 })
      #expect(seen.listeners.contains(endpoint))
      #expect(TCPSockets(seen.answers)?.connections.contains { $0.remote == endpoint || $0.local == endpoint } == true)
    }
  }
}
