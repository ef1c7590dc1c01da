internal import FolderStore
package import QuorateCore

/// Where snapshots are kept: a folder of this machine, or a store elsewhere.
package struct SnapshotPlace: Sendable {
  /// The folder, if it is one of this machine; nil: the store is elsewhere.
  package let folder: String?
  /// The place as a reader knows it: the folder, or the store's address.
  package let address: String
  package var archive: SnapshotArchive
  /// Whether the first snapshot makes the folder, so that it is no error if it is missing.
  private var mayBeMissing = false

  /// Takes a folder of this machine, by the path that the user knows it by.
  package init(folder: String, mayBeMissing: Bool = false) {
    (self.folder, address, self.mayBeMissing) = (folder, folder, mayBeMissing)
    archive = SnapshotArchive(FolderStore(folder))
  }

  /// Takes a store that is not on this machine.
  package init(elsewhere store: any SnapshotStore, address: String) {
    (folder, self.address) = (nil, address)
    archive = SnapshotArchive(store)
  }

  /// What is there under a cluster's name.
  ///
  /// - Parameter count: How many of the latest snapshots and trials to look at; nil: all.
  package func contents(of cluster: String, latest count: Int? = nil) async throws(RunFailure)
    -> SnapshotArchive.Contents
  {
    if mayBeMissing, let folder, SnapshotFolder.isMissing(folder) { return .empty(at: archive.now()) }
    return try await archive.contents(of: cluster, latest: count)
  }

  /// All snapshots under a cluster's name, the latest first, with what each is. No host is asked.
  package func snapshots(of spec: ClusterSpec) async throws(RunFailure) -> [ListedSnapshot] {
    let contents = try await contents(of: spec.name)
    return contents.snapshots(of: contents.series(of: spec))
  }

  /// The snapshot of a cluster that is to be proven next: the latest one whose date is not in doubt, if there is one.
  ///
  /// - Throws: ``RunFailure`` if the cluster has none.
  package func latest(of spec: ClusterSpec) async throws(RunFailure) -> SnapshotInput {
    let all = try await snapshots(of: spec).filter(\.exists)
    let own = all.filter { $0.entry != nil && !$0.standing.isForeign }
    guard let snapshot = own.first(where: { $0.entry?.record.isDatedAfter(archive.now()) == false }) ?? own.first else {
      throw RunFailure(
        code: "snapshot.none", what: "there is no snapshot of \(spec.name) to prove",
        why: "none of this cluster is in \(address)",
        fix: all.isEmpty ? "take one: quorate snapshot save" : "name one of those that are there: quorate snapshot list"
      )
    }
    return input(snapshot.name, address: snapshot.address)
  }

  /// One of its snapshots, for reading.
  func input(_ name: String, address: String) -> SnapshotInput {
    SnapshotInput(path: address, stored: folder == nil ? .init(name, in: self) : nil)
  }
}
