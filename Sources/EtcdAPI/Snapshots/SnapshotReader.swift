internal import Synchronization

/// Inspects a snapshot as it passes, on whichever thread its pieces arrive.
public final class SnapshotReader: Sendable {
  private struct State: Sendable {
    var pages = SnapshotPages()
    var fault: SnapshotFault?

    mutating func take(_ bytes: UnsafeRawBufferPointer) {
      guard fault == nil else { return }
      do throws(SnapshotFault) { try pages.take(bytes) } catch { fault = error }
    }
  }

  private let state = Mutex(State())

  /// Creates a reader.
  public init() {}

  /// Takes the next piece.
  public func take(_ bytes: UnsafeRawBufferPointer) {
    state.withLock { $0.take(bytes) }
  }

  /// The contents of the snapshot.
  ///
  /// - Throws: ``SnapshotFault`` if it was not a snapshot, or not a complete one.
  public func finish() throws(SnapshotFault) -> SnapshotContents {
    try state.withLock { state throws(SnapshotFault) in
      if let fault = state.fault { throw fault }
      return try SnapshotContents(try SnapshotDatabase(state.pages))
    }
  }

  /// Where the revisions of keys are, for ``SnapshotRevisions``.
  ///
  /// - Throws: ``SnapshotFault`` if it was not a snapshot, or not a complete one.
  package func keyPages() throws(SnapshotFault) -> SnapshotKeyPages {
    try state.withLock { state throws(SnapshotFault) in
      if let fault = state.fault { throw fault }
      return try SnapshotKeyPages(state.pages)
    }
  }
}
