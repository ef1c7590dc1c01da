import Glibc
public import QuorateContracts
import QuorateProcesses

/// The transport `local`: commands run on this machine.
///
/// Each command has its own thread while it runs, its own process group, and only its three descriptors. A connection
/// is only a name for commands that belong together.
public final class LocalTransport: Transport {
  /// The plugin `local`.
  public static let registration = PluginRegistration(
    descriptor: PluginDescriptor(
      id: "local", kind: .transport, version: "1.0.0", summary: "Runs everything on this machine.",
      settings: SchemaObject([
        SchemaKey(
          "become", .oneOf(["none", "sudo"]), default: "none",
          "How commands become root. `sudo` needs a password only if sudo asks for one (--ask-become-pass, "
            + "--become-pass-fd).")
      ])
    ).with(.runsOnThisMachine),
    make: .transport { settings, context throws(PluginError) in
      LocalTransport(settings: settings, context: context)
    })

  private let elevation: Elevation
  private let connections = BlockingConnections<Void>()

  /// Creates a transport.
  ///
  /// - Parameters:
  ///   - settings: The settings under `with:`, checked against the schema.
  ///   - context: Where sudo's password comes from.
  public init(settings: SettingsValue, context: PluginContext) {
    // Root does not need sudo.
    elevation = Elevation(
      becomesRoot: settings["become"].string == "sudo" && geteuid() != 0, secrets: context.secrets)
  }

  /// Returns a handle for the other calls.
  public func open(_ request: OpenRequest) async throws(TransportError) -> OpenReply {
    OpenReply(connection: connections.add((), name: request.name), user: Self.user)
  }

  /// Runs a command.
  public func run(_ request: RunRequest, on connection: ConnectionHandle) async throws(TransportError) -> RunReply {
    let name = try connections.find(connection).name
    let trial = elevation.trial
    return try await elevation.run(request, host: name, user: Self.user) {
      attempt async throws(TransportError) in
      try await connections.call(on: connection) { _, name, stop in
        CommandProcess(
          attempt.form.words, attempt.form, request, password: attempt.password, trial: trial,
          checksSudo: attempt.checksSudo, sudoTrial: attempt.sudoTrial, host: name, user: Self.user, stop: stop
        ).run()
      }
    }
  }

  /// Connects to an address.
  public func stream(to target: StreamTarget, on connection: ConnectionHandle) async throws(TransportError) -> Int32 {
    try await connections.call(on: connection) { _, name, stop in
      LocalStream.connect(to: target, name: name, stop: stop)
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

  /// How many calls are in progress.
  var callCount: Int { connections.callCount }

  private static var user: String { UserAccount(geteuid())?.name ?? "\(geteuid())" }
}
