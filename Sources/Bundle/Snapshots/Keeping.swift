package import QuorateBackups
public import QuorateCore

/// A snapshot in a store.
public struct StoredSnapshot: Sendable {
  /// Its path, or its address.
  public var address: String
  /// Where it is from, and what it contains; nil: the file or its record is missing.
  public var record: SnapshotRecord?
  package var standing: SnapshotStanding

  /// Whether it counts as a backup of the cluster.
  public var isUsable: Bool { standing.isUsable }
  /// Whether a trial restore has proven it.
  public var isProven: Bool { standing == .good }
  /// Why it does not count; nil: it does.
  public var fault: String? { standing.why }
}

/// Which snapshots a rule keeps.
public struct PruningResult: Sendable {
  package var plan: PruningPlan
  /// Where they are: a folder, or `the store`.
  package var location: String
  /// How many were removed.
  public var removed = 0

  /// Those that the rule does not keep.
  public var leaving: [StoredSnapshot] { plan.leaving.map(Self.snapshot) }
  /// Those that it keeps.
  public var kept: [StoredSnapshot] { plan.verdicts.filter { !$0.leaves }.map(Self.snapshot) }

  private static func snapshot(_ verdict: PruningPlan.Verdict) -> StoredSnapshot {
    StoredSnapshot(address: verdict.entry.address, record: verdict.entry.record, standing: verdict.standing)
  }
}

extension ManagedCluster {
  /// Lists the snapshots with the cluster's name, the latest first. It reaches no host, and reads no snapshot.
  ///
  /// - Parameter store: A folder, or `s3://BUCKET/FOLDER`; nil: the configuration's.
  /// - Returns: Also the place that was looked at.
  public func listSnapshots(
    store: String? = nil
  ) async throws(ClusterProblem) -> (snapshots: [StoredSnapshot], place: String) {
    try await call(now: "no snapshot was looked at") { running in
      let place = try snapshotPlace(store, running)
      let all = try await place.snapshots(of: spec).map {
        StoredSnapshot(address: $0.address, record: $0.exists ? $0.entry?.record : nil, standing: $0.standing)
      }
      return (all, place.address)
    }
  }

  /// Removes the snapshots that a rule does not keep. The latest one and the last proven one always stay, and are read
  /// before anything is removed. ``approve`` must be set, and agree.
  ///
  /// - Parameters:
  ///   - rule: What to keep.
  ///   - store: A folder, or `s3://BUCKET/FOLDER`; nil: the configuration's.
  ///   - new: A snapshot that was just taken. It stays whatever the dates say, and its store is the one that is pruned.
  ///   - dryRun: Whether nothing is removed.
  @discardableResult
  public func pruneSnapshots(
    keeping rule: SnapshotRetention, store: String? = nil, after new: NewSnapshot? = nil, dryRun: Bool = false
  ) async throws(ClusterProblem) -> PruningResult {
    let now =
      new == nil
      ? "what is listed in the folder is still there" : "the snapshot was taken, and no older one was removed"
    return try await call(now: now) { running in
      let place = try snapshotPlace(new.map(\.store) ?? store, running)
      let pruning = SnapshotPruning(of: spec, in: place, by: rule, after: new?.saved, report: backupReport)
      let plan = try await pruning.plan(isDryRun: dryRun)
      warn(plan.findings)
      var result = PruningResult(plan: plan, location: place.folder ?? "the store")
      if dryRun { return result }
      if !plan.leaving.isEmpty { try await requireApproval(of: .pruning(plan), now: now) }
      let refusals: [RunFailure]
      (result.removed, refusals) = try await pruning.carryOut(plan)
      warn(locked: refusals.filter { $0.subject == .snapshot(.locked) })
      guard let first = refusals.first(where: { $0.subject != .snapshot(.locked) }) else { return result }
      guard result.removed > 0 else { throw first }
      throw ClusterProblem(
        [first], now: "\(result.removed) of \(plan.leaving.count) older snapshots were removed", state: .unfinished)
    }
  }

  private func warn(locked refusals: [RunFailure]) {
    guard let first = refusals.first else { return }
    let subject = refusals.count == 1 ? "a snapshot stays" : "\(refusals.count) snapshots stay"
    warn([
      Finding(
        .warning, code: .snapshotLocked, what: "\(subject) because of the store's locks",
        why: refusals.map { "\($0.what): \($0.why)" }.joined(separator: "; "), fix: first.fix)
    ])
  }
}
