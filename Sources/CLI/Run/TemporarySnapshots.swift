internal import QuorateBackups
internal import QuorateConfiguration
internal import QuorateCore

/// Snapshots that are on this machine only while a command reads them. They are removed even if the command is killed.
struct TemporarySnapshots {
  private var folders: [TrialFolder] = []

  /// The path of a snapshot on this machine. One with the address of a store is fetched.
  mutating func path(
    of name: String, configuration: (spec: ClusterSpec, loaded: LoadedConfiguration)?
  ) async throws(RunFailure) -> String {
    guard SnapshotPlace.parts(of: name) != nil else { return name }
    let found = try SnapshotInput.find(name, in: nil, through: nil) { configuration }
    guard let stored = found.stored else { return found.path }
    return try await stored.archive.fetch(stored.name, into: try newFolder())
  }

  /// Takes a snapshot of a cluster, and returns its path.
  ///
  /// - Throws: The exit status, after the reason was printed.
  mutating func take(by driver: RunDriver) async throws -> String {
    do {
      let saving = try SnapshotSaving(driver, to: try newFolder() + "/now.db")
      return try await driver.save(by: saving).address
    } catch { throw driver.console.end(driver.fail(error, now: "nothing was changed on any host")) }
  }

  /// Removes all of them.
  mutating func remove() async {
    while let folder = folders.popLast() { await folder.remove() }
  }

  private mutating func newFolder() throws(RunFailure) -> String {
    let folder = try TrialFolder(in: try SnapshotPlace.workFolder())
    folders.append(folder)
    return folder.path
  }
}
