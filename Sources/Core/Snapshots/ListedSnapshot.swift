/// A snapshot in a store, with what it is.
package struct ListedSnapshot: Sendable, Hashable {
  /// Its name in the store.
  package var name: String
  /// Its path, or its address in the store.
  package var address: String
  /// Its files and record; nil: it has no record that can be read.
  package var entry: SnapshotArchive.Entry?
  package var standing: SnapshotStanding

  /// Whether the snapshot itself is there, and not only its record.
  package var exists: Bool { entry.map { $0.file != nil } ?? true }
}

extension SnapshotArchive.Contents {
  /// All snapshots that have the cluster's name: the latest first, and those without a record last.
  ///
  /// - Parameter series: Which of them are the cluster's own.
  package func snapshots(of series: SnapshotSeries) -> [ListedSnapshot] {
    zip(entries, SnapshotStanding.of(entries, at: lookedAt)).map { entry, standing in
      ListedSnapshot(
        name: entry.name, address: entry.address, entry: entry,
        standing: series.contains(entry.record)
          ? standing : .foreign(clusterID: entry.record.clusterID, there: standing))
    } + strays
  }
}

extension Finding {
  /// The warning about snapshots that are there and do not count; nil: there are none.
  package static func unusable(_ snapshots: [(address: String, standing: SnapshotStanding)]) -> Finding? {
    guard !snapshots.isEmpty else { return nil }
    let named = snapshots.prefix(3).map { "\($0.address) is \($0.standing.text)" }
    return Finding(
      .warning, code: "backup.unusable",
      what: snapshots.count == 1
        ? "1 snapshot does not count as a backup" : "\(snapshots.count) snapshots do not count as backups",
      why: (named + (snapshots.count > 3 ? ["and \(snapshots.count - 3) more"] : [])).joined(separator: "; "),
      fix: "see what each snapshot is: quorate snapshot list; if the latest is among them, take another one: quorate "
        + "snapshot save")
  }
}
