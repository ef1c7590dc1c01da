internal import QuorateCore
internal import Synchronization

/// Calls a listener each time that the user asks to stop, until the function that it returns is called.
package typealias InterruptionSource = @Sendable (_ listener: @escaping @Sendable () -> Void) -> @Sendable () -> Void

/// Protects work from being cut off. The first request to stop lets the current step finish, and the second one cancels
/// it. The cancellation of the caller's task counts as a first request.
package final class Interruption: Sendable {
  private struct State {
    var received = 0
    /// How many requests it takes to cancel.
    var needed = 2
    var cancel: (@Sendable () -> Void)?
    var stopListening: (@Sendable () -> Void)?
  }

  let stop = StopSignal()
  private let state = Mutex(State())
  private let onStop: @Sendable () -> Void

  /// Listens until ``end()``.
  ///
  /// - Parameter onStop: Called for a request that cancels nothing yet.
  init(_ source: InterruptionSource?, listensOnce: Bool = false, onStop: @escaping @Sendable () -> Void = {}) {
    self.onStop = onStop
    let stopListening = source? { [self] in
      receive()
      if listensOnce { end() }
    }
    state.withLock { $0.stopListening = stopListening }
  }

  func end() { state.withLock { $0.stopListening.take() }?() }

  /// Runs work in a task of its own, which a number of requests cancels.
  func run<Value: Sendable, Failure>(
    cancelledAfter needed: Int, _ work: @escaping @Sendable () async throws(Failure) -> Value
  ) async throws(Failure) -> Value {
    let task = Task { () -> Result<Value, Failure> in
      do throws(Failure) { return .success(try await work()) } catch { return .failure(error) }
    }
    let isDue = state.withLock { state in
      (state.needed, state.cancel) = (needed, { task.cancel() })
      return state.received >= needed
    }
    if isDue { task.cancel() }
    return try await withTaskCancellationHandler {
      await task.value
    } onCancel: {
      if !stop.isRequested { receive() }
    }.get()
  }

  /// Runs work that cleans up after itself. The first request cancels it, and nobody listens for a second one.
  package static func cancelling<Value: Sendable, Failure>(
    _ source: InterruptionSource?, _ work: @escaping @Sendable () async throws(Failure) -> Value
  ) async throws(Failure) -> Value {
    let interruption = Interruption(source, listensOnce: true)
    defer { interruption.end() }
    return try await interruption.run(cancelledAfter: 1, work)
  }

  private func receive() {
    stop.request()
    let action = state.withLock { state in
      state.received += 1
      return state.received < state.needed ? onStop : state.cancel
    }
    action?()
  }
}
