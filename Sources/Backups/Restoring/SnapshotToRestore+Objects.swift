package import QuorateCore

extension SnapshotToRestore {
  /// Reads single objects from it.
  ///
  /// - Throws: ``RunFailure`` if it has none of these objects.
  package func select(_ selection: ObjectSelection) async throws(RunFailure) -> SelectedObjects {
    let objects = try await ObjectCollector.select(selection) { collector throws(RunFailure) in
      try await input.pass { descriptor in
        var collector = collector
        return input.read(checked.pages, from: descriptor) { collector.add($0) }.map { collector }
      }
    }
    guard objects.isEmpty else { return objects }
    throw RunFailure(
      code: "restore.nothing-selected", what: "\(input.path) has no objects for \(selection.text)",
      why: objects.wasDeleted
        ? "they were deleted before the snapshot was taken" : "no object and no key in it has such a name",
      fix: objects.wasDeleted
        ? "use an earlier snapshot: quorate snapshot list"
        : "name KIND/NAMESPACE/NAME, with the kind as kubectl has it, or a key of etcd, which begins with a slash")
  }
}
