internal import QuorateBackups
public import QuorateCore
internal import QuorateProvisioning

/// A snapshot that was read to its end, and is whole.
public struct WholeSnapshot: Sendable {
  /// Its size and checksum.
  public var snapshot: EtcdSnapshot
  /// Its revision, hash and members.
  public var contents: SnapshotContents
  /// Its record, which agrees with it; nil: it has none.
  public var record: SnapshotRecord?
  /// How many keys a client finds.
  public var liveKeys: Int64
}

/// A snapshot that an etcd has restored and served.
public struct ProvenSnapshot: Sendable {
  /// Its path, or its address in a store.
  public var address: String
  /// What that etcd answered, and how long it took. It is kept next to the snapshot.
  public var proof: SnapshotProof
}

/// Checks of snapshots. They reach no host.
extension ManagedCluster {
  /// Reads a snapshot, and compares it with its checksum and its record.
  public func checkSnapshot(_ snapshot: SnapshotReference) async throws(ClusterProblem) -> WholeSnapshot {
    try await call(now: "\(snapshot.name) cannot be restored as it is") { running in
      let input = try input(snapshot, running)
      let checked = try await input.check()
      return WholeSnapshot(
        snapshot: checked.snapshot, contents: checked.contents, record: checked.record,
        liveKeys: try await input.liveKeys(of: checked))
    }
  }

  /// Restores a snapshot into an etcd of its own on this machine, and compares what that serves with the file.
  ///
  /// - Parameters:
  ///   - snapshot: The snapshot.
  ///   - etcd: The program, with its tools next to it; nil: the one in `PATH`. If that has another version, etcd comes from
  ///     ``programSupply``, or from where the configuration's `install` says.
  /// - Throws: ``ClusterProblem`` if it is refuted, or could not be tried.
  @discardableResult
  public func proveSnapshot(_ snapshot: SnapshotReference, etcd: String? = nil) async throws(ClusterProblem)
    -> ProvenSnapshot
  {
    try await call(now: Self.notTried) { try await prove(try input(snapshot, $0), etcd: etcd) }
  }

  /// Proves the cluster's latest snapshot, as ``proveSnapshot(_:etcd:)`` does.
  @discardableResult
  public func proveLatestSnapshot(
    store: String? = nil, through: [String]? = nil, etcd: String? = nil
  ) async throws(ClusterProblem) -> ProvenSnapshot {
    try await call(now: Self.notTried) { running in
      var latest = try await snapshotPlace(store, running).latest(of: spec)
      latest.through = through
      return try await prove(latest, etcd: etcd)
    }
  }

  private static let notTried = "no snapshot was tried"

  private func prove(_ input: SnapshotInput, etcd: String?) async throws -> ProvenSnapshot {
    var supply = programSupply
    // A distribution's packages are for hosts.
    if supply == nil, let source = spec.installation, source.source != .hosts, source.source != .packages {
      supply = try ProgramSupplies.make(source, cacheFolder: try ThisMachine.cacheFolder()) { emit(.download($0)) }
    }
    let choice = EtcdChoice(named: etcd.map(ThisMachine.absolute), supply: supply)
    let proving = SnapshotProving(input, in: try ThisMachine.workFolder(), report: backupReport)
    let outcome: SnapshotProving.Outcome
    do { outcome = try await Interruption.cancelling(interruptions) { try await proving.prove(with: choice) } } catch {
      throw problem(error, now: "the snapshot is neither proven nor refuted, and nothing of it is left on this machine")
    }
    guard let failure = outcome.failure else { return ProvenSnapshot(address: input.path, proof: outcome.proof) }
    throw ClusterProblem(
      [failure], now: "do not rely on \(input.path); what was restored from it is gone from this machine again")
  }
}
