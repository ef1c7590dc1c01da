internal import QuorateCore

/// Reads single objects from a snapshot in a file on this machine. An encrypted one is decrypted each time that it is
/// read, and is never on the disk in plain text.
struct SnapshotObjects {
  let path: String
  /// A program that decrypts it; nil: none.
  let through: [String]?

  /// - Throws: ``RunFailure`` if the snapshot is not complete, or has none of these objects.
  func select(
    _ selection: ObjectSelection
  ) async throws(RunFailure) -> (checked: SnapshotChecking.Checked, objects: SelectedObjects) {
    let reader = SnapshotReader()
    var checking = SnapshotChecking(path: path, through: through)
    checking.reader = reader
    let checked = try await checking.check()
    let pages: SnapshotKeyPages
    do throws(SnapshotFault) { pages = try reader.keyPages() } catch { throw SnapshotComparing.damaged(path, error) }
    let objects = try await ObjectCollector.select(selection) { collector throws(RunFailure) in
      try await read(pages, from: checking, into: collector)
    }
    guard !objects.isEmpty else { throw nothing(selection, objects) }
    return (checked, objects)
  }

  /// Passes every revision of the snapshot to a collector.
  private func read(
    _ pages: SnapshotKeyPages, from checking: SnapshotChecking, into collector: ObjectCollector
  ) async throws(RunFailure) -> ObjectCollector {
    let stream = try await checking.source.open()
    let result = await DetachedThread.value { [path] () -> Result<ObjectCollector, RunFailure> in
      var collector = collector
      if let fault = pages.read(from: stream.descriptor, { collector.add($0) }) {
        return .failure(SnapshotComparing.damaged(path, fault))
      }
      return .success(collector)
    }
    // If the program failed, that is why something is missing.
    if let failure = await stream.close() { throw failure }
    guard let result else {
      throw RunFailure(code: "run.internal", what: "no thread can be started", why: "the system allows no more")
    }
    return try result.get()
  }

  private func nothing(_ selection: ObjectSelection, _ objects: SelectedObjects) -> RunFailure {
    RunFailure(
      code: "restore.nothing-selected", what: "\(path) has no objects for \(selection.text)",
      why: objects.wasDeleted
        ? "they were deleted before the snapshot was taken" : "no object and no key in it has such a name",
      fix: objects.wasDeleted
        ? "use an earlier snapshot: quorate snapshot list"
        : "name KIND/NAMESPACE/NAME, with the kind as kubectl has it, or a key of etcd, which begins with a slash")
  }
}
