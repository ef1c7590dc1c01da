package import QuorateCore

/// Compares two snapshots in files of this machine, at the same time and within bounded memory.
///
/// Each is read twice: once to check that it is complete and where its keys are, and once for the keys.
package struct SnapshotComparing: Sendable {
  /// What was found.
  package struct Compared {
    package var difference: SnapshotDifference
    package var before: SnapshotContents
    package var after: SnapshotContents
  }

  private let through: [String]?
  private let keys: ObjectKeys
  private let filter: ObjectFilter
  private let digest = ValueDigest()

  /// - Parameter through: A program that decrypts them, if they are encrypted; nil: none.
  package init(through: [String]?, keys: ObjectKeys, filter: ObjectFilter) {
    (self.through, self.keys, self.filter) = (through, keys, filter)
  }

  /// - Throws: ``RunFailure`` if one of them is not complete, or cannot be read.
  package func compare(_ before: String, _ after: String) async throws(RunFailure) -> Compared {
    async let earlier = read(before)
    async let later = read(after)
    let (first, second) = await (earlier, later)
    let (from, to) = (try first.get(), try second.get())
    let difference = try await DetachedThread.run { () throws(RunFailure) in
      try SnapshotDifference(from: from.keys, to: to.keys, keys: keys, in: SnapshotInput.scratchFolder)
    }
    return Compared(difference: difference, before: from.contents, after: to.contents)
  }

  private func read(_ path: String) async -> Result<(keys: CollectedKeys, contents: SnapshotContents), RunFailure> {
    do throws(RunFailure) {
      let input = SnapshotInput(path: path, through: try SnapshotForm(of: path) == .plain ? nil : through)
      let checked = try await input.check(against: nil)
      var accepts: (@Sendable (UnsafeRawBufferPointer) -> Bool)?
      if !filter.isEmpty { accepts = { key in keys.object(key).map { filter.accepts($0) } ?? false } }
      return .success(
        (try await input.collectKeys(checked.pages, digest: digest, accepting: accepts), checked.contents))
    } catch { return .failure(error) }
  }
}
