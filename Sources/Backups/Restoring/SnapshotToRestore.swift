package import QuorateCore

/// A snapshot that is on this machine, is whole, and is to be restored.
package struct SnapshotToRestore: Sendable {
  /// What the user allows.
  package struct Permissions: Sendable {
    /// Whether it may be another cluster's data.
    package var otherCluster: Bool
    /// Whether the file counts, whatever its record says.
    package var ignoringRecord: Bool

    package init(otherCluster: Bool = false, ignoringRecord: Bool = false) {
      (self.otherCluster, self.ignoringRecord) = (otherCluster, ignoringRecord)
    }
  }

  package let input: SnapshotInput
  package let checked: CheckedSnapshot
  /// Whose data it holds. The plan compares that with the hosts.
  package private(set) var origin: SnapshotOrigin

  /// Fetches a snapshot if it is in a store, checks it, and reports what its store knows against it.
  ///
  /// - Parameter folder: Says where the copy of one from a store is kept.
  /// - Throws: ``RunFailure`` if it is not whole, or is of a cluster with another name.
  package init(
    _ named: SnapshotInput, into spec: ClusterSpec, allowing permissions: Permissions = Permissions(),
    folder: () throws(RunFailure) -> String, report: @escaping BackupReport
  ) async throws(RunFailure) {
    let check = { (input: SnapshotInput) async throws(RunFailure) in
      try await input.check(against: permissions.ignoringRecord ? nil : try await input.record())
    }
    if let stored = named.stored {
      (input, checked) = try await SnapshotDownload(
        input: named, stored: stored, folder: try folder(), check: check, report: report
      ).copy()
    } else {
      (input, checked) = (named, try await check(named))
    }
    if let record = checked.record, record.cluster != spec.name, !permissions.otherCluster {
      throw RunFailure(
        code: "restore.other-cluster", what: "the snapshot is of the cluster \(record.cluster), not of \(spec.name)",
        why: "\(SnapshotRecord.path(of: named.path)) says so",
        fix: "name another snapshot; if you do want that cluster's data here, add --allow-other-cluster")
    }
    origin = SnapshotOrigin(checked.contents, checked.record, allowsOtherCluster: permissions.otherCluster)
    if let behind = checked.record?.behindFinding { report(.finding(behind)) }
    await consult(named.home, spec, report)
  }

  /// Asks the snapshot's store what it is, and which cluster was on these hosts. A restore does not depend on an answer.
  private mutating func consult(_ home: SnapshotInput.Stored, _ spec: ClusterSpec, _ report: BackupReport) async {
    let found = await Patience.value(within: 10) { () -> SnapshotArchive.Contents? in
      try? await home.archive.contents(of: spec.name)
    }
    guard let contents = found ?? nil else {
      return report(
        .note(
          "The store cannot be listed. So it is unknown whether this snapshot was ever proven, and, if the hosts are "
            + "blank, whether they had another cluster."))
    }
    let all = contents.snapshots(of: contents.series(of: spec))
    let own = all.filter { !$0.standing.isForeign }.compactMap(\.entry?.record)
    if !own.contains(where: { $0.clusterID == checked.record?.clusterID }) {
      origin.expectedClusterID = own.first?.clusterID
    }
    guard let listed = all.first(where: { $0.name == home.name }), listed.entry != nil else { return }
    switch listed.standing.apartFromOwner {
    case .refuted, .doubtful:
      report(
        .finding(
          Finding(
            .warning, code: "restore.standing",
            what: "the snapshot is whole, but \(listed.standing.apartFromOwner.name)",
            why: listed.standing.apartFromOwner.why ?? "",
            fix: "see whether there is a better one: quorate snapshot list")))
    // It has just been read, and is not damaged.
    case .good, .unproven, .damaged, .foreign: break
    }
  }

  /// The request that restores the whole cluster from it.
  ///
  /// - Parameter bumpRevision: By how much the revision is raised; nil: by the usual amount, if the hosts can.
  package func request(bumpRevision: Int64?) -> PlanRequest {
    var restore = RestoreRequest(
      file: input.path, snapshot: checked.snapshot, contents: checked.contents,
      bumpRevision: bumpRevision.flatMap { $0 > 0 ? $0 : nil })
    (restore.raisesRevision, restore.restartsControlPlane, restore.origin) = (bumpRevision == nil, true, origin)
    return .restore(restore)
  }
}
