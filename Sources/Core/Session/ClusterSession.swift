import Synchronization

/// A run's way to its hosts: an open connection to each, and the locks that keep other runs out. It knows no plan.
final class ClusterSession: Sendable {
  private struct State {
    var sessions: [String: HostSession] = [:]
    var locks: [String: HostLock] = [:]
  }

  private let state: Mutex<State>
  private let transport: any Transport
  private let connectSeconds: Double?
  private let holder: String

  /// Makes a value; it connects to nothing yet.
  ///
  /// - Parameters:
  ///   - transport: Reaches the hosts.
  ///   - connectSeconds: How long one attempt to connect may take; nil: what the transport's own setting says.
  ///   - holder: The holder to record in the locks.
  ///   - sessions: Connections that are open already.
  init(transport: any Transport, connectSeconds: Double?, holder: String, sessions: [String: HostSession] = [:]) {
    state = Mutex(State(sessions: sessions))
    self.transport = transport
    self.connectSeconds = connectSeconds
    self.holder = holder
  }

  // MARK: connections

  /// The open connections, by host name.
  var sessions: [String: HostSession] { state.withLock { $0.sessions } }

  /// Connects to hosts, all at once.
  ///
  /// - Returns: A failure for each host that could not be reached.
  func connect(to hosts: [HostSpec]) async -> [RunFailure] {
    let opened = await Self.open(transport, to: hosts, timeoutSeconds: connectSeconds)
    state.withLock { state in
      for case .success(let session) in opened { state.sessions[session.host.name] = session }
    }
    return opened.failures()
  }

  /// Opens connections that are the caller's to close.
  static func open(
    _ transport: any Transport, to hosts: [HostSpec], timeoutSeconds timeout: Double?
  ) async -> [Result<HostSession, RunFailure>] {
    await forEachHost(hosts) { host -> Result<HostSession, RunFailure> in
      do {
        let request = OpenRequest(name: host.name, endpoint: host.endpoint, timeoutSeconds: timeout)
        return .success(HostSession(host: host, transport: transport, opened: try await transport.open(request)))
      } catch { return .failure(RunFailure(error, doing: "connect to", host: host)) }
    }
  }

  /// Closes the connections to some hosts.
  func disconnect(_ hosts: [HostSpec]) async {
    for host in hosts {
      guard let session = state.withLock({ $0.sessions.removeValue(forKey: host.name) }) else { continue }
      await session.transport.close(session.opened.connection)
    }
  }

  /// Gives the locks back and closes every connection.
  func close() async {
    await unlock()
    for session in sessions.values { await session.transport.close(session.opened.connection) }
    state.withLock { $0.sessions = [:] }
    await transport.shutdown()
  }

  // MARK: locks

  /// Whether this run holds the hosts' locks.
  var isLocked: Bool { state.withLock { !$0.locks.isEmpty } }

  /// Whether this run holds the lock of a host's machine, under any name.
  func holdsLock(of host: HostSpec) -> Bool {
    state.withLock { state in
      state.locks.keys.compactMap { state.sessions[$0]?.host }.contains {
        $0.address == host.address && $0.root == host.root
      }
    }
  }

  /// Whether a host's lock was last held by a run that did not end properly.
  var followsEndedRun: Bool { state.withLock { $0.locks.values.contains(where: \.followsEndedRun) } }

  /// Takes the lock on every host: first on the one whose name comes first, so that only one of two operators wins,
  /// then on the others.
  ///
  /// - Parameters:
  ///   - hosts: Which ones, by name; nil: all that are connected.
  ///   - leavesOut: Whether to continue without a host that cannot be asked for its lock.
  ///   - awaiting: Called with the host and the former holder when the work of an ended run is waited for.
  /// - Returns: A failure for each host that is left out; nothing may be changed there.
  /// - Throws: ``RunFailure`` with the code `run.locked` that names the holder. Every lock is given back then.
  func lock(
    _ hosts: [String]?, leavingOut leavesOut: Bool, awaiting: @escaping @Sendable (HostSpec, String) -> Void
  ) async throws(RunFailure) -> [RunFailure] {
    let (sessions, holder) = (sessions, holder)
    let ordered = sessions.values.filter { hosts?.contains($0.host.name) != false }
      .sorted { $0.host.name < $1.host.name }
    var taken: [String: HostLock] = [:]
    var failures: [RunFailure] = []
    var leftOut: [RunFailure] = []
    for group in [ordered.prefix(1), ordered.dropFirst()] where failures.isEmpty {
      let results = await forEachHost(group.map(\.host)) { host -> Result<HostLock, RunFailure> in
        guard let session = sessions[host.name] else { return .failure(RunFailure.notConnected(host)) }
        do {
          return .success(try await HostLock.take(session, holder: holder) { awaiting(host, $0) })
        } catch let held as HostLock.Held {
          return .failure(held.failure(on: host))
        } catch { return .failure(RunFailure(error, doing: "take the lock on", host: host)) }
      }
      for case (let session, .success(let lock)) in zip(group, results) { taken[session.host.name] = lock }
      let isOwn = { (failure: RunFailure) in leavesOut && failure.subject != .lock }
      leftOut += results.failures().filter(isOwn)
      failures += results.failures().filter { !isOwn($0) }
    }
    state.withLock { $0.locks.merge(taken) { $1 } }
    if let first = failures.first {
      await unlock()
      throw first
    }
    return leftOut
  }

  /// Gives one host's lock back.
  func unlock(_ host: String) async { await state.withLock { $0.locks.removeValue(forKey: host) }?.release() }

  private func unlock() async {
    let held = state.withLock { state in
      defer { state.locks = [:] }
      return state.locks.values
    }
    await withTaskGroup(of: Void.self) { group in
      for lock in held { group.addTask { await lock.release() } }
    }
  }
}
