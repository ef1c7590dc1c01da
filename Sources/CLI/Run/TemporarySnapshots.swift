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
    let found = try StoredSnapshot.find(name, in: nil) { configuration }
    guard let stored = found.stored else { return found.path ?? name }
    return try await stored.archive.fetch(stored.name, into: try newFolder())
  }

  /// Takes a snapshot of a cluster, and returns its path.
  ///
  /// - Throws: The exit status, after the reason was printed.
  mutating func take(by driver: RunDriver) async throws -> String {
    do {
      let saving = SnapshotSaving(driver: driver, path: try newFolder() + "/now.db", through: nil, from: nil)
      let record = try await driver.withConnections { try await saving.save() }
      if !record.isCurrent { SnapshotText(console: driver.console).warnBehind(record) }
      return saving.path
    } catch { throw driver.console.end(driver.fail(error, now: "nothing was changed on any host")) }
  }

  /// Removes all of them.
  mutating func remove() async {
    while let folder = folders.popLast() { await folder.remove() }
  }

  private mutating func newFolder() throws(RunFailure) -> String {
    guard let state = Environment.stateFolder else {
      throw RunFailure(
        code: "snapshot.file", what: "there is no folder for snapshots", why: "HOME is not set", fix: "set HOME")
    }
    let folder = try TrialFolder(in: "\(state)/quorate")
    folders.append(folder)
    return folder.path
  }
}
