internal import QuoratePluginKit

/// Reaches hosts by a program that runs a command there and passes on its input, its outputs and its status. What
/// comes before `sh` is a setting, with `{host}` for where the configuration says that the host is: `[docker, exec,
/// -i, "{host}"]`, `[kubectl, exec, -i, "{host}", --]`. Without it the commands run on this machine.
///
/// Every command is a process of its own; there is no connection behind a connection.
final class SwiftTransport: Transport {
  private let through: [String]
  private let calls = OpenCalls()

  init(through: [String]) { self.through = through }

  func open(_ request: OpenRequest) async throws(TransportError) -> OpenReply {
    OpenReply(connection: calls.open(request))
  }

  func run(_ request: RunRequest, on connection: ConnectionHandle) async throws(TransportError) -> RunReply {
    let seconds = request.timeoutSeconds
    return try await calls.perform(on: connection, timeoutSeconds: seconds) { [through] host, call in
      let words = through.map { $0.replacing("{host}", with: host.endpoint.host) }
      return CommandProcess(words + ["sh", "-c", request.command.text], request, host: host.name, call).run()
    }
  }

  /// Connects to what this machine reaches. If hosts have a network of their own, this has to go through them too.
  func stream(to target: StreamTarget, on connection: ConnectionHandle) async throws(TransportError) -> Int32 {
    try await calls.perform(on: connection, timeoutSeconds: 30) { host, call in
      guard case .tcp(let address, let port) = target else {
        return .failure(TransportError(.unsupported, host: host.name, why: "streams go to TCP addresses only"))
      }
      return TCPStream.connect(address, port, host: host.name, call)
    }
  }

  func close(_ connection: ConnectionHandle) async { calls.close(connection) }

  func shutdown() async { calls.closeAll() }
}

/// What Quorate loads.
@_cdecl("quorate_plugin") public func entry() -> UnsafeRawPointer {
  exportedTransport("swift-transport", version: "1.0.0", summary: "Reaches hosts by a program of this machine.") {
    settings, _ throws(PluginError) in
    SwiftTransport(through: settings["through"].list?.compactMap(\.string) ?? [])
  }
}
