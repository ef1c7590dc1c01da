/// Files that are named after the second in which the snapshot is taken. Each second has room for one.
extension SnapshotFile {
  /// The path for a snapshot of a date.
  package typealias Naming = @Sendable (Instant) throws(RunFailure) -> String

  /// Creates the partial file for a snapshot that is taken now. If the name is taken, waits for a second that is free.
  ///
  /// - Throws: ``RunFailure`` if it cannot be created, or if the name is taken and does not depend on the date.
  package static func dated(
    _ now: Instant, clock: RunClock = .system, path: @escaping Naming
  ) async throws(RunFailure) -> (file: SnapshotFile, date: Instant) {
    let free = try await DetachedThread.run { () throws(RunFailure) in try firstFree(from: now, path: path) }
    if free.date > now { await clock.pause(.seconds(free.date.secondsSinceEpoch - now.secondsSinceEpoch)) }
    return free
  }

  /// Likewise, without the wait. So the date may be in the future.
  package static func firstFree(
    from now: Instant, path: Naming
  ) throws(RunFailure) -> (file: SnapshotFile, date: Instant) {
    let taken = [FindingCode.snapshotExists, .snapshotBusy].map(\.rawValue)
    var date = now
    while true {
      do throws(RunFailure) { return (try SnapshotFile(try path(date)), date) } catch {
        date = date.advanced(bySeconds: 1)
        guard taken.contains(error.code), try path(date) != path(now) else { throw error }
      }
    }
  }
}
