import Glibc
import QuorateContracts
import QuorateTesting
import SSHTestHost
@testable import SSHTransport
import Testing

@Suite(.enabled(if: TestHost.isAvailable)) struct JumpTests {
  /// Servers that no other test uses.
  private func servers(_ options: [[String]]) async throws -> [TestHost.Server] {
    var servers: [TestHost.Server] = []
    for (index, own) in options.enumerated() {
      servers.append(try await TestHost.shared.server(["LoginGraceTime \(90 + index)"] + own))
    }
    return servers
  }

  private func jump(_ servers: [TestHost.Server]) -> SettingsValue {
    .list(servers.map { .string("\(TestHost.plainUser)@127.0.0.1:\($0.port)") })
  }

  private func attempt(
    _ last: TestHost.Server, _ settings: [String: SettingsValue], seconds: Double = 60
  ) async throws -> TransportError? {
    let transport = try SSHTransport.forTests(last, settings)
    defer { Task { await transport.shutdown() } }
    do throws(TransportError) {
      let opened = try await transport.open(
        OpenRequest(name: "infra0", endpoint: last.endpoint, timeoutSeconds: seconds))
      let reply = try await transport.run(
        RunRequest(command: FixedCommand(shell: "cat"), input: [.bytes(Array("there".utf8))]), on: opened.connection)
      #expect(reply.output == Array("there".utf8))
      return nil
    } catch {
      return error
    }
  }

  @Test(arguments: TransportConformance.checks.filter { EveryTest.isAsked || !$0.isLarge })
  func `It keeps the contract of transports through two jump hosts`(_ check: TransportConformance.Check) async throws {
    let chain = try await servers([[], [], []])
    try await TransportConformance(endpoint: chain[2].endpoint, largeCount: 50_000_000) {
      try SSHTransport.forTests(chain[2], ["jump": jump(Array(chain[..<2]))])
    }.run(check)
  }

  @Test(.enabled(if: EveryTest.isAsked), arguments: TransportConformance.checks.filter { !$0.isLarge })
  func `It also works through jump hosts that forward only with a program`(_ check: TransportConformance.Check)
    async throws
  {
    let chain = try await servers([["AllowTcpForwarding no"], ["AllowTcpForwarding no"], ["AllowTcpForwarding no"]])
    try await TransportConformance(endpoint: chain[2].endpoint) {
      try SSHTransport.forTests(chain[2], ["jump": jump(Array(chain[..<2]))])
    }.run(check)
  }

  @Test(arguments: TransportConformance.lossChecks)
  func `A connection that breaks before the jump host is noticed`(_ check: TransportConformance.Check) async throws {
    let chain = try await servers([[], []])
    let relay = try await Relay(to: chain[0])
    defer { relay.stop() }
    try await TransportConformance(endpoint: chain[1].endpoint, cut: { relay.cut() }) {
      try SSHTransport.forTests(
        chain[1], ["jump": .list([.string("\(TestHost.plainUser)@127.0.0.1:\(relay.port)")])])
    }.run(check)
  }

  @Test func `Three jump hosts in a row work`() async throws {
    let chain = try await servers([[], [], [], []])
    let error = try await attempt(chain[3], ["jump": jump(Array(chain[..<3]))])
    #expect(error == nil, "\(error?.why ?? "")")
  }

  @Test func `One login to a jump host serves all hosts reached through it, and it sees only a key`() async throws {
    let chain = try await servers([[], []])
    let relay = try await Relay(to: chain[0])
    defer { relay.stop() }
    let transport = try SSHTransport.forTests(
      chain[1], ["jump": .list([.string("\(TestHost.plainUser)@127.0.0.1:\(relay.port)")])])
    try await withThrowingTaskGroup(of: Void.self) { group in
      for number in 0..<5 {
        group.addTask {
          let opened = try await transport.open(
            OpenRequest(name: "host\(number)", endpoint: chain[1].endpoint, timeoutSeconds: 60))
          let reply = try await transport.run(
            RunRequest(command: FixedCommand(shell: "cat"), input: [.bytes([UInt8(number)])]), on: opened.connection)
          #expect(reply.output == [UInt8(number)])
        }
      }
      try await group.waitForAll()
    }
    #expect(relay.connections == 1)
    await transport.shutdown()
  }

  @Test func `An unknown host key at the second jump host stops the run, which names it`() async throws {
    let chain = try await servers([[], [], []])
    let folder = try await TemporaryFolder()
    var known = ""
    for server in [chain[0], chain[2]] {
      known += "[127.0.0.1]:\(server.port) \(try await TestHost.publicKey("host_ed25519", folder: server.folder))\n"
    }
    try folder.write("known", known)
    let error = try await attempt(
      chain[2], ["jump": jump(Array(chain[..<2])), "knownHosts": .string(folder.path("known"))])
    #expect(error?.code == .hostKeyRejected)
    #expect(error?.host == "infra0")
    #expect(
      error?.why.hasPrefix(
        "on the way, at jump host 127.0.0.1: the host key of 127.0.0.1 port \(chain[1].port) is unknown") == true,
      "\(error?.why ?? "")")
    #expect(
      error?.fix.contains("ssh -p \(chain[0].port) \(TestHost.plainUser)@127.0.0.1 ssh-keyscan -p \(chain[1].port)")
        == true,
      "\(error?.fix ?? "")")
  }

  @Test func `A jump host can have its own key, user and pinned host keys`() async throws {
    let chain = try await servers([[], []])
    let shown = await LocalProgram.run(["ssh-keygen", "-lf", "\(chain[0].folder)/host_ed25519.pub"])
    let fingerprint = try #require(shown.text.split(separator: " ").dropFirst().first.map(String.init))
    func hop(_ changes: [String: SettingsValue]) -> SettingsValue {
      var values: [String: SettingsValue] = [
        "host": .string("127.0.0.1"), "port": .integer(Int(chain[0].port)), "user": .string(TestHost.plainUser),
        "identityFile": .string("id_ecdsa_256"), "hostKeys": .list([.string(fingerprint)]),
      ]
      values.merge(changes) { $1 }
      return .list([.object(values)])
    }
    let right = try await attempt(chain[1], ["jump": hop([:])])
    #expect(right == nil, "\(right?.why ?? "")")
    let otherKey = String(fingerprint.dropLast(3)) + "AAA"
    let pinned = try await attempt(chain[1], ["jump": hop(["hostKeys": .list([.string(otherKey)])])])
    #expect(pinned?.code == .hostKeyRejected && pinned?.why.contains("at jump host 127.0.0.1") == true)
    let stranger = try await attempt(chain[1], ["jump": hop(["identityFile": .string("stranger")])])
    #expect(
      stranger?.code == .authenticationFailed && stranger?.why.contains("/stranger") == true, "\(stranger?.why ?? "")")
  }

  @Test func `A host unreachable from the jump host and a missing jump host are told apart`() async throws {
    let chain = try await servers([[]])
    let closed = try TestSignal.listener()
    close(closed.descriptor)
    let transport = try SSHTransport.forTests(chain[0], ["jump": jump(chain)])
    do throws(TransportError) {
      _ = try await transport.open(
        OpenRequest(
          name: "infra0", endpoint: HostEndpoint(host: "127.0.0.1", port: closed.port), timeoutSeconds: 60))
      Issue.record("it was opened")
    } catch {
      #expect(error.code == .unreachable && error.host == "infra0")
      #expect(error.why == "jump host 127.0.0.1 cannot connect to 127.0.0.1:\(closed.port)", "\(error.why)")
    }
    await transport.shutdown()
    let missing = try await attempt(chain[0], ["jump": .list([.string("127.0.0.1:\(closed.port)")])])
    #expect(missing?.code == .unreachable)
    #expect(
      missing?.why.hasPrefix("on the way, at jump host 127.0.0.1: cannot connect to") == true, "\(missing?.why ?? "")")
  }

  @Test func `A silent host does not block the others that are reached through the same jump host`() async throws {
    let chain = try await servers([[], []])
    let silent = try SilentPort()
    defer { silent.close() }
    let transport = try SSHTransport.forTests(chain[1], ["jump": jump([chain[0]])])
    let dead = Task {
      try await transport.open(
        OpenRequest(
          name: "infra0", endpoint: HostEndpoint(host: "127.0.0.1", port: silent.port), timeoutSeconds: 600))
    }
    // From now on, the jump host waits for an answer.
    while await !silent.isAskedFor {}
    let opened = try await transport.open(
      OpenRequest(name: "infra1", endpoint: chain[1].endpoint, timeoutSeconds: 60))
    let reply = try await transport.run(
      RunRequest(command: FixedCommand(shell: "echo there")), on: opened.connection)
    #expect(reply.output == Array("there\n".utf8))
    dead.cancel()
    _ = await dead.result
    await transport.shutdown()
  }

  @Test func `If nothing can relay, the error names the setting`() async throws {
    let folder = try await TestHost.shared.folder()
    let jumpHost = try await TestHost.shared.server(["AllowTcpForwarding no", "SetEnv PATH=\(folder)/bare"])
    let last = try await TestHost.shared.server()
    let behind = try await attempt(last, ["jump": jump([jumpHost])])
    #expect(behind?.code == .forwardingRefused, "\(behind?.why ?? "")")
    #expect(
      behind?.why.contains("the host has no socat, nc, ncat or bash to relay through") == true, "\(behind?.why ?? "")")
    #expect(behind?.fix.contains("AllowTcpForwarding local") == true)
  }

  @Test func `Waiting for a jump host can be cancelled`() async throws {
    let silent = try TestSignal.listener()
    defer { close(silent.descriptor) }
    let server = try await TestHost.shared.server()
    let transport = try SSHTransport.forTests(
      server, ["jump": .list([.string("127.0.0.1:\(silent.port)")]), "connectTimeout": .integer(600)])
    let opening = Task {
      try await transport.open(OpenRequest(name: "infra0", endpoint: server.endpoint, timeoutSeconds: 600))
    }
    opening.cancel()
    await #expect { _ = try await opening.value } throws: { ($0 as? TransportError)?.code == .cancelled }
    await transport.shutdown()
  }

  @Test func `Jump hosts can be written in short form`() {
    for (text, endpoint) in [
      ("bastion", HostEndpoint(host: "bastion")),
      ("ops@bastion:2222", HostEndpoint(host: "bastion", port: 2222, user: "ops")),
      ("[fd00::1]:22", HostEndpoint(host: "fd00::1")), ("fd00::1", HostEndpoint(host: "fd00::1")),
      ("ops@[fd00::1]", HostEndpoint(host: "fd00::1", user: "ops")),
    ] { #expect(JumpHost.endpoint(text) == endpoint, "\(text)") }
    for text in [
      "", "-oProxyCommand=x", "ops@", "@bastion", "a b", "bastion:", "bastion:0", "bastion:65536", "[::1", "a;b",
      "-x@b",
    ] {
      #expect(JumpHost.endpoint(text) == nil, "\(text)")
    }
    Mutations(seed: 9).run(Array("ops@[fd00::1]:2222".utf8), rounds: 5000) {
      _ = JumpHost.endpoint(String(decoding: $0, as: UTF8.self))
    }
  }

  @Test func `Invalid jump hosts are refused with their place`() {
    let context = PluginContext(baseFolder: "/", secrets: TestSecrets())
    for (value, setting) in [
      (SettingsValue.string("a b"), "jump[0]"), (.object(["host": .string("-x")]), "jump[0].host"),
      (.object(["host": .string("a"), "user": .string("-x")]), "jump[0].user"),
      (.object(["host": .string("a"), "hostKeys": .list([.string("MD5:0")])]), "jump[0].hostKeys[0]"),
    ] {
      #expect { _ = try SSHTransport(settings: .object(["jump": .list([value])]), context: context) } throws: {
        ($0 as? PluginError)?.setting == setting
      }
    }
  }
}

/// A port of this machine that answers no one: it listens, but its queue is full.
private struct SilentPort {
  let port: UInt16
  private let descriptors: [Int32]

  init() throws {
    let listener = try TestSignal.listener()
    port = listener.port
    listen(listener.descriptor, 0)
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = UInt32(INADDR_LOOPBACK).bigEndian
    var descriptors = [listener.descriptor]
    // One more than the queue has room for. It waits for a place.
    for _ in 0..<2 {
      let client = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_NONBLOCK.rawValue), 0)
      _ = withUnsafePointer(to: &address) {
        $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
          connect(client, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
        }
      }
      descriptors.append(client)
    }
    self.descriptors = descriptors
  }

  /// Whether anyone else is waiting for an answer, besides the connection that waits for a place (proc(5): state 02
  /// is SYN_SENT).
  var isAskedFor: Bool {
    get async {
      let waiting = "0100007F:\(String(port, radix: 16, uppercase: true)) 02 "
      return await LocalProgram.run(["grep", "--count", waiting, "/proc/net/tcp"]).text != "1\n"
    }
  }

  func close() { for descriptor in descriptors { Glibc.close(descriptor) } }
}
