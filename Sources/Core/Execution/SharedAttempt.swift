internal import Synchronization

/// An attempt that every host's steps need, and that is made once for all of them.
final class SharedAttempt: Sendable {
  private let task = Mutex<Task<PlanExecution.Attempt, Never>?>(nil)

  /// The outcome of the attempt that is under way or settled; if there is none, the body makes one.
  func outcome(_ body: @escaping @Sendable () async -> PlanExecution.Attempt) async -> PlanExecution.Attempt {
    let attempt = task.withLock { task in
      let attempt = task ?? Task(operation: body)
      task = attempt
      return attempt
    }
    let outcome = await withTaskCancellationHandler(operation: { await attempt.value }, onCancel: { attempt.cancel() })
    if case .again = outcome { task.withLock { if $0 == attempt { $0 = nil } } }
    return outcome
  }
}
