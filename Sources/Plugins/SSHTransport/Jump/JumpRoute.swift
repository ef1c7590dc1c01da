import Glibc
internal import QuorateContracts

/// The route to all hosts of a transport: a chain of jump hosts. Each has one connection, which is made through the
/// previous one when it is first needed, and is shared by all hosts that are reached through it.
actor JumpRoute {
  private struct Opening {
    /// The connection. It can be closed even before it is ready.
    var connection: SSHConnection
    var task: Task<Result<SSHConnection, TransportError>, Never>
  }

  /// The jump hosts, the nearest first; never empty.
  nonisolated let hops: [JumpHost]
  private let settings: SSHSettings
  private let context: PluginContext
  private let knownHosts: KnownHostsFiles
  private let loops: [EventLoop]
  /// The longer route that keeps the connections, if this is a part of one.
  private let parent: JumpRoute?
  private var openings: [Int: Opening] = [:]
  /// Connections that are waiting for an unresponsive host. They still carry the streams that were opened before.
  private var occupied: [(index: Int, opening: Opening)] = []
  /// How many seconds the hosts that are reached through a jump host wait for each other before another connection is
  /// made to it.
  private static let patience = 2.0
  private var isClosed = false

  /// Creates a route; nil if the settings name no jump host.
  init?(settings: SSHSettings, context: PluginContext, knownHosts: KnownHostsFiles, loops: [EventLoop]) {
    guard !settings.jump.isEmpty else { return nil }
    hops = settings.jump
    self.settings = settings
    self.context = context
    self.knownHosts = knownHosts
    self.loops = loops
    parent = nil
  }

  /// The route to one of the jump hosts. It shares its connections with the route to the hosts.
  private init(to index: Int, of route: JumpRoute) {
    hops = Array(route.hops.prefix(index))
    settings = route.settings
    context = route.context
    knownHosts = route.knownHosts
    loops = route.loops
    parent = route
  }

  /// The start of a command that runs on the last jump host: `ssh [-J FIRST,…] LAST `.
  nonisolated var command: String {
    let names = hops.map { hop in
      let user = hop.endpoint.user.map { "\($0)@" } ?? ""
      let host = hop.endpoint.host.contains(":") ? "[\(hop.endpoint.host)]" : hop.endpoint.host
      return (user, host, hop.endpoint.port)
    }
    guard let last = names.last else { return "" }
    let before = names.dropLast().map { $0 + $1 + ($2 == 22 ? "" : ":\($2)") }
    return "ssh " + (before.isEmpty ? "" : "-J \(before.joined(separator: ",")) ")
      + (last.2 == 22 ? "" : "-p \(last.2) ") + "\(last.0)\(last.1) "
  }

  /// Opens a stream from the last jump host.
  ///
  /// - Parameters:
  ///   - endpoint: The destination.
  ///   - name: The name of the host that the errors are about.
  ///   - seconds: How long each jump host that is not connected yet may take.
  /// - Returns: A connected stream socket, which the caller closes.
  func stream(to endpoint: HostEndpoint, name: String, seconds: Double) async -> Result<Int32, TransportError> {
    let hop = hops[hops.count - 1]
    let owner = parent ?? self
    switch await owner.connection(hops.count - 1, seconds) {
    case .failure(var error):
      error.host = name
      return .failure(error)
    case .success(let connection):
      do throws(TransportError) {
        let target = StreamTarget.tcp(host: endpoint.host, port: endpoint.port)
        if let descriptor = try await connection.stream(to: target, patience: Self.patience) {
          return .success(descriptor)
        }
        // A host that is down must not keep the others from being reached.
        await owner.leave(connection, hops.count - 1)
        return await stream(to: endpoint, name: name, seconds: seconds)
      } catch {
        var error = error
        error.host = name
        if error.code == .streamTargetUnreachable {
          error.code = .unreachable
          error.fix =
            "check on \(hop.endpoint.host) whether the host can be reached: nc -z \(endpoint.host) \(endpoint.port)"
        }
        return .failure(error)
      }
    }
  }

  /// The connection to a jump host.
  private func connection(_ index: Int, _ seconds: Double) async -> Result<SSHConnection, TransportError> {
    if let opening = openings[index] {
      let result = await opening.task.value
      guard case .success(let connection) = result, await connection.lost != nil else { return result }
      // The connection existed and is lost. Connect again, unless another caller has already begun to.
      if openings[index]?.connection === opening.connection { openings[index] = nil }
      return await self.connection(index, seconds)
    }
    let hop = hops[index]
    if isClosed {
      return .failure(TransportError(.connectionLost, host: hop.endpoint.host, why: "the transport was shut down"))
    }
    var own = settings
    own.user = hop.endpoint.user ?? settings.user
    own.identityFile = hop.identityFile ?? settings.identityFile
    own.hostKeys = hop.hostKeys
    own.becomesRoot = false
    let connection = SSHConnection(
      loop: loops[index % loops.count],
      request: OpenRequest(name: "jump host \(hop.endpoint.host)", endpoint: hop.endpoint), settings: own,
      context: context, knownHosts: knownHosts, jump: index == 0 ? nil : JumpRoute(to: index, of: self),
      keepsSpare: false)
    let task = Task<Result<SSHConnection, TransportError>, Never> {
      do throws(TransportError) {
        _ = try await connection.open(seconds: seconds)
        return .success(connection)
      } catch {
        await connection.close()
        var error = error
        if !error.why.hasPrefix("on the way") { error.why = "on the way, at \(connection.name): \(error.why)" }
        return .failure(error)
      }
    }
    openings[index] = Opening(connection: connection, task: task)
    let result = await task.value
    // What failed now may succeed for a later caller.
    if case .failure = result, openings[index]?.connection === connection { openings[index] = nil }
    return result
  }

  /// Keeps a connection for the streams that it carries, and makes another one for later callers.
  private func leave(_ connection: SSHConnection, _ index: Int) {
    guard let opening = openings[index], opening.connection === connection else { return }
    openings[index] = nil
    occupied.append((index, opening))
  }

  /// Closes all connections, the farthest first, including those that are still being made.
  func close() async {
    isClosed = true
    let all = occupied + openings.map { (index: $0.key, opening: $0.value) }
    for (_, opening) in all.sorted(by: { $0.index > $1.index }) {
      await opening.connection.close()
      _ = await opening.task.value
    }
    (openings, occupied) = ([:], [])
  }
}

/// The result of asking a ``JumpRoute`` for a stream, for a connection that may have stopped waiting.
final class PendingJumpStream {
  /// The answer, once it is there.
  private(set) var result: Result<Int32, TransportError>?
  private var isAbandoned = false

  /// Gives up waiting.
  func abandon() {
    isAbandoned = true
    if case .success(let descriptor)? = result { close(descriptor) }
    result = nil
  }

  /// Accepts the answer; closes a stream that is no longer wanted.
  func take(_ result: Result<Int32, TransportError>) {
    self.result = result
    if isAbandoned { abandon() }
  }
}
