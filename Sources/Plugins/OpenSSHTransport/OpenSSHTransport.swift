import Glibc
public import QuorateContracts
import QuorateProcesses
import Synchronization

/// The transport `openssh`: the system's `ssh` client. Each host has one master connection for the whole run, and
/// every command and stream is a channel of it.
///
/// For what libssh2 cannot do: RSA keys with SHA-2, certificates, FIDO keys, everything in ssh_config. Each call has
/// its own thread and its own `ssh` for as long as it runs.
public final class OpenSSHTransport: Transport {
  /// The plugin `openssh`.
  public static let registration = PluginRegistration(
    descriptor: PluginDescriptor(
      id: "openssh", kind: .transport, version: "1.0.0",
      summary: "Reaches hosts over SSH, with the system's ssh client.",
      settings: OpenSSHSettings.schema
    ).with(.logsInAtEndpoint),
    make: .transport { settings, context throws(PluginError) in
      try OpenSSHTransport(settings: settings, context: context)
    })

  private struct State {
    var folder: RuntimeFolder?
    var configuration: String?
    /// The script that passes on ssh's questions; nil if the folder's file system runs no programs.
    var script: String?
    var nextPlace = 1
    var isShutDown = false
  }

  private let settings: OpenSSHSettings
  private let context: PluginContext
  private let connections = BlockingConnections<MasterConnection>()
  private let state = Mutex(State())

  /// Creates a transport; nothing is started yet.
  ///
  /// - Parameters:
  ///   - settings: The settings under `with:`, checked against the schema.
  ///   - context: Where relative paths start from, and where passphrases and sudo's password come from.
  public init(settings: SettingsValue, context: PluginContext) throws(PluginError) {
    self.settings = try OpenSSHSettings(settings, baseFolder: context.baseFolder)
    self.context = context
  }

  /// Connects to a host with its own master connection.
  public func open(_ request: OpenRequest) async throws(TransportError) -> OpenReply {
    let client = try client(for: request)
    guard let stop = CallStop() else { throw .noDescriptors(host: request.name) }
    let seconds = request.timeoutSeconds ?? settings.timeouts.connect ?? 10
    let (becomesRoot, secrets) = (settings.becomesRoot, context.secrets)
    let questions = state.withLock(\.script).flatMap {
      PassphrasePrompts(place: client.socket, script: $0, secrets: secrets)
    }
    let opened = await stop.call(host: request.name) {
      MasterConnection.open(
        client, name: request.name, seconds: seconds, stop: stop, questions: questions
      ) { user in
        // Root does not need sudo.
        Elevation(becomesRoot: becomesRoot && user != "root", secrets: secrets)
      }
    }
    let master = try opened.get()
    let handle = connections.add(master, name: request.name)
    if state.withLock({ $0.isShutDown }) {
      await close(handle)
      throw .closed(host: request.name)
    }
    return OpenReply(connection: handle, user: master.user)
  }

  /// The arguments for a host; makes the runtime folder when there is none yet.
  private func client(for request: OpenRequest) throws(TransportError) -> ClientArguments {
    let client = state.withLock { state -> Result<ClientArguments, TransportError> in
      if state.isShutDown { return .failure(.closed(host: request.name)) }
      if state.folder == nil { state.folder = RuntimeFolder() }
      if state.configuration == nil {
        state.script = state.folder?.write(PassphrasePrompts.script, to: "ask", mode: 0o700)
        if let script = state.script, access(script, X_OK) != 0 { state.script = nil }
        let files: ClientFiles
        switch ClientFiles.place(settings, in: state.folder) {
        case .success(let placed): files = placed
        case .failure(let fault):
          return .failure(TransportError(.unsupported, host: request.name, why: fault.why, fix: fault.fix))
        }
        state.configuration = state.folder?.write(
          ClientArguments.configuration(files, asks: state.script != nil), to: "config")
      }
      guard let folder = state.folder, let configuration = state.configuration else {
        return .failure(
          TransportError(
            .internal, host: request.name, why: "cannot create a folder for ssh's control sockets",
            fix: "make $XDG_RUNTIME_DIR, /tmp or /dev/shm writable"))
      }
      defer { state.nextPlace += 1 }
      return .success(
        ClientArguments(
          settings, endpoint: request.endpoint, configuration: configuration, place: "\(folder.path)/\(state.nextPlace)"
        ))
    }
    return try client.get()
  }

  // MARK: Commands

  /// Runs a command.
  public func run(_ request: RunRequest, on connection: ConnectionHandle) async throws(TransportError) -> RunReply {
    let (master, name) = try connections.find(connection)
    let deadline = request.timeoutSeconds.map { Uptime.after($0) }
    try await takeTurn(master, request, deadline, name)
    defer { master.turns.give() }
    return try await master.elevation.run(request, host: name, user: master.user) {
      way async throws(TransportError) in
      try await self.attempt(request, way, deadline, on: connection)
    }
  }

  private func takeTurn(
    _ master: MasterConnection, _ request: RunRequest, _ deadline: UInt64?, _ name: String, isFirst: Bool = false
  ) async throws(TransportError) {
    // If sshd allows only one session, the run's lock has it, and the other commands would wait until the run ends.
    let most = master.turns.limit == 1 ? 30 : nil as Double?
    switch await master.turns.take(
      seconds: [deadline.map(Uptime.seconds), most].compactMap { $0 }.min(), isFirst: isFirst)
    {
    case .granted: return
    case .cancelled: throw .cancelled(host: name)
    case .closed: throw .closed(host: name)
    case .timedOut where master.turns.limit < SessionSlots.most:
      throw .sessionsTaken(host: name, count: master.turns.limit)
    case .timedOut: throw .timedOut(request, host: name)
    }
  }

  /// Runs the command once in a form. If sshd had no free session, nothing was read, and the command is retried.
  private func attempt(
    _ request: RunRequest, _ way: Elevation.Attempt, _ deadline: UInt64?, on connection: ConnectionHandle
  ) async throws(TransportError) -> CommandProcess.Ending {
    var backoff = 0.01
    while true {
      var limited = request
      limited.timeoutSeconds = deadline.map(Uptime.seconds)
      let (master, name) = try connections.find(connection)
      let ending = try await connections.call(on: connection) { [limited] master, name, stop in
        CommandProcess(
          master.client.run(way.form.lineWithStatus), way.form, limited, password: way.password,
          trial: master.elevation.trial, checksSudo: way.checksSudo, sudoTrial: way.sudoTrial, host: name,
          user: master.user, stop: stop
        ).run().mapError { error in
          // The error names the whole timeout, not what was left of it.
          error.code == .timedOut ? .timedOut(request, host: name) : error
        }
      }
      switch ending {
      case .reply(let reply):
        if reply.status == .exited(255), !master.isAlive { throw master.loss }
        // If a signal ends the command itself, ssh exits with 128 plus its number. So this signal ended the local
        // ssh.
        if case .signalled(let signal) = reply.status {
          throw TransportError(
            .internal, host: name, why: "signal \(signal) ended the ssh that ran a command on \(name)")
        }
        return ending
      case .notStarted(_, .exited(255), let said):
        if !master.isAlive { throw master.loss }
        guard said.contains("Session open refused by peer") else { return ending }
        // sshd frees a session a moment after its channel closes, or once an abandoned command has ended. So only a
        // refusal that persists shows how many sessions it allows.
        if backoff > 0.3, master.turns.sessionWasRefused() {
          context.log("\(name): sshd allows fewer than \(SessionSlots.most) sessions at once (MaxSessions)")
          master.turns.give()
          try await takeTurnBack(master, request, deadline, name)
        } else {
          guard backoff < 2 else {
            throw TransportError(
              .commandNotStarted, host: name, why: "the host does not let \(master.user) open a session",
              fix: "check MaxSessions in the host's sshd_config, and its log")
          }
          try? await Task.sleep(for: .seconds(backoff))
          backoff *= 2
        }
      default: return ending
      }
    }
  }

  /// Waits for another slot after a failed attempt. A slot is held afterwards in any case; the caller releases it.
  private func takeTurnBack(
    _ master: MasterConnection, _ request: RunRequest, _ deadline: UInt64?, _ name: String
  ) async throws(TransportError) {
    do {
      try await takeTurn(master, request, deadline, name, isFirst: true)
    } catch {
      master.turns.takeAnyway()
      throw error
    }
  }

  // MARK: Streams

  /// Opens a stream, through the master or, if sshd does not forward, through a program on the host.
  public func stream(to target: StreamTarget, on connection: ConnectionHandle) async throws(TransportError) -> Int32 {

    let (master, name) = try connections.find(connection)
    let address = target.parts.address
    if !master.forwardingIsRefused {
      let begin = master.logLength
      let outcome = try await connections.call(on: connection) { master, name, stop in
        StreamPump.open(master.client.stream(to: address), name: name, address: address, stop: stop)
      }
      guard case .refused(let said) = outcome else {
        if case .connected(let descriptor) = outcome { return descriptor }
        throw .closed(host: name)
      }
      if !master.isAlive { throw master.loss }
      let words = ClientMessages(master.logText(from: begin))
      guard let reason = words.refusal, reason.contains("prohibited") else {
        throw .streamUnreachable(host: name, address: address, reason: words.refusal ?? ClientMessages(said).lastLine)
      }
      master.forwardingIsRefused = true
    }
    return try await StreamRelay.open(to: target, host: name, log: context.log) {
      request async throws(TransportError) in
      try await self.run(request, on: connection)
    }
  }

  // MARK: Closing

  /// Ends a master connection, with everything on it.
  public func close(_ connection: ConnectionHandle) async {
    guard let master = connections.remove(connection) else { return }
    master.turns.close()
    _ = await DetachedThread.value { master.end() }
  }

  /// Ends every connection, and waits until no thread is left.
  public func shutdown() async {
    state.withLock { $0.isShutDown = true }
    for handle in connections.handles { await close(handle) }
    await connections.untilIdle()
    state.withLock { state in
      state.folder?.remove()
      state.folder = nil
    }
  }

  /// Where the control sockets are; nil before the first connection and after the end.
  var runtimeFolder: String? { state.withLock { $0.folder?.path } }

}
