import Glibc
package import QuorateContracts
import Synchronization

/// The open connections of a transport whose calls block, each on its own thread, and the calls in progress.
package final class BlockingConnections<Connection: Sendable>: Sendable {
  private struct Entry {
    var name: String
    var connection: Connection
    var calls: [UInt64: CallStop] = [:]
  }

  private struct State {
    var entries: [UInt64: Entry] = [:]
    var nextID: UInt64 = 1
    var callCount = 0
    var idle: [CheckedContinuation<Void, Never>] = []
  }

  private let state = Mutex(State())

  /// Creates an empty table.
  package init() {}

  /// Adds a connection.
  ///
  /// - Parameter name: The host's name, for errors.
  /// - Returns: The handle to find it by.
  package func add(_ connection: Connection, name: String) -> ConnectionHandle {
    state.withLock { state in
      defer { state.nextID += 1 }
      state.entries[state.nextID] = Entry(name: name, connection: connection)
      return ConnectionHandle(id: state.nextID)
    }
  }

  /// The connection for a handle, and its host's name.
  package func find(_ handle: ConnectionHandle) throws(TransportError) -> (connection: Connection, name: String) {
    guard let entry = state.withLock({ $0.entries[handle.id] }) else {
      throw .unknownHandle
    }
    return (entry.connection, entry.name)
  }

  /// All handles.
  package var handles: [ConnectionHandle] { state.withLock { $0.entries.keys.map { ConnectionHandle(id: $0) } } }

  /// How many calls are in progress.
  package var callCount: Int { state.withLock { $0.callCount } }

  /// Removes a connection and ends its calls.
  ///
  /// - Returns: The connection; nil if it was not open.
  package func remove(_ handle: ConnectionHandle) -> Connection? {
    guard let entry = state.withLock({ $0.entries.removeValue(forKey: handle.id) }) else { return nil }
    for stop in entry.calls.values { stop.raise(.closed(host: entry.name)) }
    return entry.connection
  }

  /// Waits until no call is in progress.
  package func untilIdle() async {
    await withCheckedContinuation { continuation in
      let isIdle = state.withLock { state in
        if state.callCount > 0 { state.idle.append(continuation) }
        return state.callCount == 0
      }
      if isIdle { continuation.resume() }
    }
  }

  /// Runs a blocking body on its own thread, until the connection is closed or the task is cancelled.
  ///
  /// - Parameter body: Called on that thread. It must end soon after the signal is raised.
  package func call<Value: Sendable>(
    on handle: ConnectionHandle,
    _ body: @escaping @Sendable (Connection, _ name: String, CallStop) -> Result<Value, TransportError>
  ) async throws(TransportError) -> Value {
    guard let stop = CallStop() else { throw .noDescriptors(host: "") }
    let (id, entry) = state.withLock { state -> (UInt64, Entry?) in
      let id = state.nextID
      state.nextID += 1
      guard let entry = state.entries[handle.id] else { return (id, nil) }
      state.entries[handle.id]?.calls[id] = stop
      state.callCount += 1
      return (id, entry)
    }
    guard let entry else { throw .unknownHandle }
    let (connection, name) = (entry.connection, entry.name)
    let result = await stop.call(host: name) { body(connection, name, stop) }
    let idle = state.withLock { state in
      state.entries[handle.id]?.calls[id] = nil
      state.callCount -= 1
      guard state.callCount == 0 else { return [CheckedContinuation<Void, Never>]() }
      defer { state.idle = [] }
      return state.idle
    }
    for continuation in idle { continuation.resume() }
    return try result.get()
  }
}

extension CallStop {
  /// Runs a blocking body on its own thread, and raises the signal if the task is cancelled.
  package func call<Value: Sendable>(
    host: String, _ body: @escaping @Sendable () -> Result<Value, TransportError>
  ) async -> Result<Value, TransportError> {
    await DetachedThread.value(of: body, onCancel: { raise(.cancelled(host: host)) })
      ?? .failure(.noThreads(host: host))
  }
}
