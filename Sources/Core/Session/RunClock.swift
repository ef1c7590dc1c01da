/// The clock of a run's waits and timeouts. Tests replace it with one that they can move.
package struct RunClock: Sendable {
  private let read: @Sendable () -> ContinuousClock.Instant
  /// Waits; throws if the task is cancelled.
  package let sleep: @Sendable (Duration) async throws -> Void

  package init(
    now: @escaping @Sendable () -> ContinuousClock.Instant, sleep: @escaping @Sendable (Duration) async throws -> Void
  ) {
    (read, self.sleep) = (now, sleep)
  }

  /// This machine's monotonic clock.
  package static let system = RunClock(now: { .now }, sleep: { try await Task.sleep(for: $0) })

  package var now: ContinuousClock.Instant { read() }

  /// Waits before a retry.
  ///
  /// - Returns: False if the deadline has passed, or the task is cancelled.
  @discardableResult
  package func pause(_ time: Duration, before deadline: ContinuousClock.Instant? = nil) async -> Bool {
    if let deadline, now >= deadline { return false }
    return (try? await sleep(time)) != nil
  }
}
