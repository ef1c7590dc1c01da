import Foundation
import QuorateContracts
import QuoratePluginHost
import QuoratePluginMessages
import Testing

/// External transports that do what is not allowed. What every transport must do is in the tests of the bundled ones.
@Suite struct RemoteTransportTests {
  private func transport(_ plugin: CompiledPlugin) -> RemoteTransport {
    let setup = PluginSetup(kind: .transport, settings: .object([:]), baseFolder: "/")
    return RemoteTransport(
      RemotePlugin(name: "faulty", setup: setup) { () throws(PluginFault) in
        try await ChildCarrier.start(
          library: plugin.library, kind: .transport, hostVersion: "0.1.0", program: CompiledPlugin.quorate
        ) { _ in }
      })
  }

  private let host = OpenRequest(name: "infra0", endpoint: HostEndpoint(host: "10.0.0.6"))

  @Test func `A command ends with its answer, even if the plugin keeps its output open`() async throws {
    let transport = transport(try await CompiledPlugin(test: "transport"))
    let connection = try await transport.open(host).connection
    let reply = try await transport.run(RunRequest(command: FixedCommand(shell: "keep")), on: connection)
    #expect(reply.status == .exited(0) && reply.output == Array("kept".utf8))
    let error = await #expect(throws: TransportError.self) {
      try await transport.run(
        RunRequest(command: FixedCommand(shell: "keep"), output: .collected(limit: 3)), on: connection)
    }
    #expect(error?.code == .outputTooLarge)
    await transport.shutdown()
  }

  @Test func `Two hosts cannot share a connection`() async throws {
    let transport = transport(try await CompiledPlugin(test: "transport"))
    _ = try await transport.open(host)
    let other = OpenRequest(name: "infra1", endpoint: HostEndpoint(host: "10.0.0.7"))
    let error = await #expect(throws: TransportError.self) { try await transport.open(other) }
    #expect(error?.why == "the plugin faulty gave the connection to infra1 the number of the one to infra0")
    await transport.shutdown()
  }

  @Test func `If a transport crashes during a command, the command ends and the transport is not asked again`()
    async throws
  {
    let transport = transport(try await CompiledPlugin(test: "transport"))
    let connection = try await transport.open(host).connection
    let error = await #expect(throws: TransportError.self) {
      try await transport.run(RunRequest(command: FixedCommand(shell: "crash")), on: connection)
    }
    #expect(
      error
        == TransportError(
          .internal, host: "infra0", why: "the plugin faulty crashed (SIGABRT) in transport.run",
          fix: "report this to the plugin's author"))
    let next = await #expect(throws: TransportError.self) { try await transport.open(host) }
    #expect(next?.why.hasPrefix("the plugin faulty is no longer running in transport.open") == true)
    await transport.shutdown()
  }

  /// `local` from its library, which answers and starts programs on Swift's shared pool. The pool's threads may exist
  /// before the plugin does.
  private func local(mayStartPrograms: Bool, mayGainPrivileges: Bool = false) -> RemoteTransport {
    let products = URL(filePath: CompiledPlugin.quorate).deletingLastPathComponent()
    let setup = PluginSetup(kind: .transport, settings: .object([:]), baseFolder: "/")
    return RemoteTransport(
      RemotePlugin(name: "local", setup: setup) { () throws(PluginFault) in
        try await ChildCarrier.start(
          library: products.appending(path: "libquorate-local.so").path, kind: .transport, hostVersion: "0.1.0",
          limits: .init(mayStartPrograms: mayStartPrograms, mayGainPrivileges: mayGainPrivileges),
          program: CompiledPlugin.quorate
        ) { _ in }
      })
  }

  private static let isLocalBuilt: Bool = {
    let chosen = ProcessInfo.processInfo.environment["QUORATE_PLUGIN_LIBRARIES"] ?? ""
    return chosen == "1" || chosen.split(separator: ",").contains("local")
  }()

  @Test(.enabled(if: isLocalBuilt))
  func `A plugin in Swift that may not start programs cannot start them in its tasks either`() async throws {
    let request = RunRequest(command: FixedCommand(shell: "echo started"))
    let allowed = local(mayStartPrograms: true)
    let reply = try await allowed.run(request, on: try await allowed.open(host).connection)
    #expect(reply.output == Array("started\n".utf8))
    await allowed.shutdown()
    let forbidden = local(mayStartPrograms: false)
    let connection = try await forbidden.open(host).connection
    let error = await #expect(throws: TransportError.self) { try await forbidden.run(request, on: connection) }
    #expect(error?.why.contains("Operation not permitted") == true, "\(String(describing: error))")
    await forbidden.shutdown()
  }

  @Test(.enabled(if: isLocalBuilt))
  func `sudo works only in programs of plugins whose manifest allows it`() async throws {
    let request = RunRequest(command: FixedCommand(shell: "grep NoNewPrivs /proc/self/status"))
    for (mayGain, expected) in [(true, "0"), (false, "1")] {
      let transport = local(mayStartPrograms: true, mayGainPrivileges: mayGain)
      let reply = try await transport.run(request, on: try await transport.open(host).connection)
      #expect(String(decoding: reply.output, as: UTF8.self) == "NoNewPrivs:\t\(expected)\n")
      await transport.shutdown()
    }
  }

  @Test(.enabled(if: isLocalBuilt))
  func `A cancelled call to a plugin in Swift ends, and the plugin continues`()
    async throws
  {
    let transport = local(mayStartPrograms: true)
    let connection = try await transport.open(host).connection
    let pipe = Pipe()
    let command = RunRequest(
      command: FixedCommand(shell: "echo started; exec sleep 3600"),
      output: .descriptor(pipe.fileHandleForWriting.fileDescriptor))
    let task = Task { try await transport.run(command, on: connection) }
    let reader = pipe.fileHandleForReading
    #expect(await DetachedThread.value { reader.availableData } == Data("started\n".utf8))
    task.cancel()
    let error = await #expect(throws: TransportError.self) { try await task.value }
    #expect(error?.code == .cancelled)
    let next = try await transport.run(RunRequest(command: FixedCommand(shell: "echo on")), on: connection)
    #expect(next.output == Array("on\n".utf8))
    await transport.shutdown()
  }

  @Test func `A connection that was never opened cannot be used`() async throws {
    let transport = transport(try await CompiledPlugin(test: "transport"))
    let error = await #expect(throws: TransportError.self) {
      try await transport.run(
        RunRequest(command: FixedCommand(shell: "keep")), on: ConnectionHandle(id: 7))
    }
    #expect(error?.code == .connectionLost)
    // Nothing was started, so there is nothing to end.
    await transport.shutdown()
  }
}
