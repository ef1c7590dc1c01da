public import QuorateContracts
import QuorateProcesses

/// The transport `command`: a program on this machine, the wrapper, runs each command on a host. `docker exec`,
/// `kubectl exec` and `tsh ssh` are such programs.
///
/// Each call has its own thread and its own wrapper process. A connection is only what a first probe found out.
public final class CommandTransport: Transport {
  /// The plugin `command`.
  public static let registration = PluginRegistration(
    descriptor: PluginDescriptor(
      id: "command", kind: .transport, version: "1.0.0",
      summary: "Reaches hosts through a program such as docker exec.",
      settings: CommandSettings.schema),
    make: .transport { settings, context throws(PluginError) in
      try CommandTransport(settings: settings, context: context)
    })

  private struct Connection {
    let wrapper: Wrapper
    let passing: Wrapper.Passing
    let user: String
    let elevation: Elevation
    /// How long a probe may take.
    let seconds: Double
  }

  private let settings: CommandSettings
  private let context: PluginContext
  private let connections = BlockingConnections<Connection>()

  /// Creates a transport; nothing is started yet.
  ///
  /// - Parameters:
  ///   - settings: The settings under `with:`, checked against the schema.
  ///   - context: Where relative paths start from, and where sudo's password comes from.
  public init(settings: SettingsValue, context: PluginContext) throws(PluginError) {
    self.settings = try CommandSettings(settings, baseFolder: context.baseFolder)
    self.context = context
  }

  /// Checks that the wrapper runs commands on a host.
  public func open(_ request: OpenRequest) async throws(TransportError) -> OpenReply {
    let wrapper = Wrapper(words: try settings.words(for: request), host: request.name)
    guard let stop = CallStop() else { throw .noDescriptors(host: request.name) }
    let seconds = request.timeoutSeconds ?? settings.connectSeconds ?? 10
    let (passing, user) = try await stop.call(host: request.name) { wrapper.probe(seconds: seconds, stop: stop) }.get()
    // Root does not need sudo.
    let elevation = Elevation(becomesRoot: settings.becomesRoot && user != "root", secrets: context.secrets)
    let connection = Connection(wrapper: wrapper, passing: passing, user: user, elevation: elevation, seconds: seconds)
    return OpenReply(connection: connections.add(connection, name: request.name), user: user)
  }

  /// Runs a command.
  public func run(_ request: RunRequest, on connection: ConnectionHandle) async throws(TransportError) -> RunReply {
    do {
      return try await perform(request, on: connection)
    } catch {
      // A new wrapper might get through again, but the host may have rebooted and lost the run's lock.
      if error.code == .connectionLost { await close(connection) }
      throw error
    }
  }

  /// Runs a command, and keeps the connection whatever happens: a stream's relay may end by killing its own shell.
  private func perform(_ request: RunRequest, on connection: ConnectionHandle) async throws(TransportError) -> RunReply
  {
    let (found, name) = try connections.find(connection)
    return try await found.elevation.run(request, host: name, user: found.user) {
      attempt async throws(TransportError) in
      try await connections.call(on: connection) { connection, _, stop in
        Self.run(request, attempt, on: connection, stop: stop)
      }
    }
  }

  /// Runs a command once, and tells the wrapper's failures from those of the command and of sudo. Blocks.
  private static func run(
    _ request: RunRequest, _ attempt: Elevation.Attempt, on connection: Connection, stop: CallStop
  ) -> Result<CommandProcess.Ending, TransportError> {
    let (wrapper, mark) = (connection.wrapper, StatusMark(for: request))
    let process = CommandProcess(
      wrapper.words(running: attempt.form, connection.passing), attempt.form, mark.request, password: attempt.password,
      trial: connection.elevation.trial, checksSudo: attempt.checksSudo, sudoTrial: attempt.sudoTrial,
      host: wrapper.host, user: connection.user, stop: stop)
    // Without a terminal, a wrapper that wants to ask something fails instead of waiting.
    let result = process.run(isDetached: true)
    switch result {
    case .success(.reply(let reply)):
      if let own = mark.reply(in: reply, lastErrors: process.lastErrors) { return .success(.reply(own)) }
      let said = String(decoding: process.lastErrors, as: UTF8.self)
      return .failure(wrapper.failure(.connectionLost, reply.status, said: said))
    case .success(.notStarted(_, let status, let said)):
      // sudo is at fault only if the wrapper still works without it.
      if attempt.form != .none, case .success = wrapper.probe(seconds: connection.seconds, stop: stop) { return result }
      return .failure(stop.reason ?? wrapper.failure(.connectionLost, status, said: said))
    default: return result
    }
  }

  /// Opens a stream through a program on the host.
  public func stream(to target: StreamTarget, on connection: ConnectionHandle) async throws(TransportError) -> Int32 {
    let name = try connections.find(connection).name
    let (host, port, address) = target.parts
    let outcome: StreamRelay.Outcome
    do {
      outcome = try await StreamRelay.open(to: host, port: port, host: name) { request async throws(TransportError) in
        try await self.perform(request, on: connection)
      }
    } catch {
      // The relay's own text for a timeout is about sshd.
      throw error.code == .streamTargetUnreachable
        ? .streamUnreachable(host: name, address: address, reason: "no answer") : error
    }
    switch outcome {
    case .connected(let descriptor): return descriptor
    case .unreachable(let said): throw .streamUnreachable(host: name, address: address, reason: said)
    case .noProgram:
      throw TransportError(
        .forwardingRefused, host: name, why: "\(name) has no socat, nc, ncat or bash to connect to \(address) with",
        fix: "install socat on \(name)")
    }
  }

  /// Forgets a connection and ends what runs on it.
  public func close(_ connection: ConnectionHandle) async {
    _ = connections.remove(connection)
  }

  /// Ends everything, and waits until no thread is left.
  public func shutdown() async {
    for handle in connections.handles { await close(handle) }
    await connections.untilIdle()
  }
}
