internal import QuorateBackups
public import QuorateCore

/// A snapshot that was just taken, checked and stored.
public struct NewSnapshot: Sendable {
  var saved: SavedSnapshot
  /// The store that it is in, as it can be named; nil: the configuration's.
  var store: String?

  /// Its path, or its address in a store.
  public var address: String { saved.address }
  /// Where it is from, and what it contains.
  public var record: SnapshotRecord { saved.record }

  /// The snapshot, to prove or restore it. Set its `through` if it is encrypted.
  public var reference: SnapshotReference { SnapshotReference(address) }
}

extension ManagedCluster {
  /// Takes a snapshot, checks it, and keeps it. One for a store elsewhere leaves this machine only after it was read back.
  ///
  /// - Parameters:
  ///   - destination: A file or a folder of this machine; nil: the store.
  ///   - named: A folder, or `s3://BUCKET/FOLDER`; nil: the configuration's store, or else the cluster's own folder.
  ///   - host: The host whose member is asked; nil: a healthy follower.
  ///   - through: A program that encrypts it, with its arguments.
  @discardableResult
  public func saveSnapshot(
    to destination: String? = nil, store named: String? = nil, from host: String? = nil, through: [String]? = nil
  ) async throws(ClusterProblem) -> NewSnapshot {
    let now = "no snapshot was taken"
    if let host { try expect(host: host, option: "--from", now: now) }
    return try await call(now: now) { running in
      guard let destination else {
        let place = try snapshotPlace(named, running)
        let folder = try place.folder ?? ThisMachine.snapshotFolder(of: spec.name)
        try SnapshotFolder.make(ThisMachine.absolute(folder))
        let saved = try await take(to: folder.hasSuffix("/") ? folder : folder + "/", from: host, through: through)
        return NewSnapshot(saved: place.folder == nil ? try await send(saved, to: place) : saved, store: named)
      }
      let saved = try await take(to: destination, from: host, through: through)
      return NewSnapshot(saved: saved, store: SnapshotFolder.parts(of: saved.address).folder)
    }
  }

  /// Takes a snapshot into a file of this machine.
  func take(
    to destination: String, from host: String? = nil, through: [String]? = nil, now: String = "no snapshot was taken"
  ) async throws(ClusterProblem) -> SavedSnapshot {
    try await withRun(now: now) { managed in
      var saving = try SnapshotSaving(
        of: spec.name, to: destination, through: through, now: ThisMachine.moment, report: backupReport)
      saving.reportsEachFailure = reportsEachFailure
      let members = try SnapshotMembers(
        of: spec, by: managed.run, try await managed.survey(comparingHashes: true), from: host, report: backupReport)
      return try await saving.save(from: members)
    }
  }

  private func send(_ saved: SavedSnapshot, to place: SnapshotPlace) async throws(ClusterProblem) -> SavedSnapshot {
    let sending = SnapshotSending(to: place, report: backupReport)
    do { return try await Interruption.cancelling(interruptions) { try await sending.send(saved) } } catch {
      throw problem(error, now: "the snapshot was taken, and is on this machine: \(saved.address)", state: .unfinished)
    }
  }
}
