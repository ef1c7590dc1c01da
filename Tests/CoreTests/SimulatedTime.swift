import QuorateCore
import Synchronization

/// Time that passes only when a run waits, and then at once.
final class SimulatedTime: Sendable {
  private let start = ContinuousClock.now
  private let waited = Mutex(Duration.zero)
  private let onWait: @Sendable (Duration) -> Void

  /// - Parameter onWait: What happens during each wait.
  init(onWait: @escaping @Sendable (Duration) -> Void = { _ in }) { self.onWait = onWait }

  var elapsed: Duration { waited.withLock { $0 } }

  var clock: RunClock {
    RunClock(
      now: { self.start + self.elapsed },
      sleep: { time in
        try Task.checkCancellation()
        self.waited.withLock { $0 += time }
        self.onWait(time)
      })
  }
}
