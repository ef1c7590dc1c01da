package import QuorateCore

/// What happens while snapshots are taken, sent, fetched or proven.
package enum BackupEvent: Sendable {
  /// A step begins.
  case step(String)
  /// Something is worth a line.
  case note(String)
  /// Something is wrong, and the work goes on.
  case finding(Finding)
  /// Hosts failed.
  ///
  /// - Parameter now: What became of the work; empty: an error follows that says it.
  case failures([RunFailure], now: String)

  /// A download was bad.
  static func fetchingAgain(after failure: RunFailure) -> BackupEvent {
    .note("The copy fails its check, and is fetched again: \(failure.why)")
  }
}

/// Gets the events, on any thread.
package typealias BackupReport = @Sendable (BackupEvent) -> Void
