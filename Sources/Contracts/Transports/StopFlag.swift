internal import Synchronization

/// Tells a blocking call that it was cancelled.
package final class StopFlag: Sendable {
  private let value = Atomic(false)

  /// Creates a flag that is not set.
  package init() {}

  /// Whether the call should end.
  package var isSet: Bool { value.load(ordering: .acquiring) }

  /// Asks the call to end.
  package func set() { value.store(true, ordering: .releasing) }
}
