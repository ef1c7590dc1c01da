import Synchronization

/// Whether the user asked the run to stop. It stops at a step's end, never within one.
public final class StopSignal: Sendable {
  private struct State {
    var isRequested = false
    var lastID = 0
    var cancellations: [Int: @Sendable () -> Void] = [:]
  }

  private let state = Mutex(State())

  /// Makes a signal that has not been given yet.
  public init() {}

  /// Asks the run to stop.
  public func request() {
    let cancellations = state.withLock { state in
      state.isRequested = true
      defer { state.cancellations = [:] }
      return state.cancellations.values
    }
    for cancel in cancellations { cancel() }
  }

  /// Whether a stop was requested.
  public var isRequested: Bool { state.withLock { $0.isRequested } }

  /// Does something that changes nothing on a host, and cancels it as soon as the run is asked to stop.
  func cancelling<Value: Sendable>(_ body: @escaping @Sendable () async throws -> Value) async throws -> Value {
    try await interrupting { () async -> Result<Value, any Error> in
      do { return .success(try await body()) } catch { return .failure(error) }
    }.get()
  }

  /// Does something that says itself whether it was cancelled, and cancels it as soon as the run is asked to stop.
  func interrupting<Value: Sendable>(_ body: @escaping @Sendable () async -> Value) async -> Value {
    let task = Task { await body() }
    let id = state.withLock { state -> Int? in
      guard !state.isRequested else { return nil }
      state.lastID += 1
      state.cancellations[state.lastID] = { task.cancel() }
      return state.lastID
    }
    if id == nil { task.cancel() }
    defer { if let id { state.withLock { $0.cancellations[id] = nil } } }
    return await withTaskCancellationHandler {
      await task.value
    } onCancel: {
      task.cancel()
    }
  }
}
