package import QuorateCore

/// Removes older snapshots of a cluster from where they are kept.
///
/// Nothing goes on the word of a record alone: the snapshot that the others go for is read first.
package struct SnapshotPruning: Sendable {
  private let spec: ClusterSpec
  private let place: SnapshotPlace
  private let rule: SnapshotRetention
  private let justTaken: SavedSnapshot?
  private let report: BackupReport

  /// - Parameter justTaken: The snapshot that this run has taken. It stays, whatever the dates say.
  package init(
    of spec: ClusterSpec, in place: SnapshotPlace, by rule: SnapshotRetention, after justTaken: SavedSnapshot? = nil,
    report: @escaping BackupReport
  ) {
    (self.spec, self.place, self.rule, self.justTaken, self.report) = (spec, place, rule, justTaken, report)
  }

  /// Decides what goes. Removes nothing.
  ///
  /// - Parameter isDryRun: Whether the store is asked for its locks, and damage that is found is not noted there.
  package func plan(isDryRun: Bool = false) async throws(RunFailure) -> PruningPlan {
    let contents = try await place.contents(of: spec.name)
    let series = justTaken.map { SnapshotSeries(of: $0.record) } ?? contents.series(of: spec)
    var plan = PruningPlan(contents, series, spec)
    var read = Set(justTaken.flatMap { $0.isChecked ? [SnapshotFolder.parts(of: $0.address).name] : nil } ?? [])
    plan.decide(by: rule, keeping: justTaken?.record)
    while let index = plan.reliedOn.first(where: { !read.contains(plan.verdicts[$0].entry.name) }) {
      let entry = plan.verdicts[index].entry
      read.insert(entry.name)
      report(.step("Read \(entry.address) before older ones go"))
      guard let why = try await place.input(entry.name, address: entry.address).storedFault(against: entry.record)
      else {
        continue
      }
      plan.verdicts[index].standing = .damaged(why: why)
      plan.decide(by: rule, keeping: justTaken?.record)
      if !isDryRun { await noteDamage(why, of: entry) }
    }
    for index in plan.verdicts.indices where isDryRun && plan.verdicts[index].leaves {
      plan.verdicts[index].lock = try await place.archive.lock(of: plan.verdicts[index].entry)
    }
    return plan
  }

  /// Removes what a plan says. One snapshot that is refused keeps no other from being removed.
  ///
  /// - Returns: How many are gone, and why others are not.
  /// - Throws: ``RunFailure`` if no snapshot was removed, because what interrupted runs left cannot be.
  package func carryOut(_ plan: PruningPlan) async throws(RunFailure) -> (removed: Int, refusals: [RunFailure]) {
    for file in plan.leftovers { try await place.archive.remove(file) }
    for entry in plan.abandoned { try await place.archive.remove(entry) }
    var removed = 0
    var refusals: [RunFailure] = []
    for verdict in plan.leaving {
      do throws(RunFailure) {
        try await place.archive.remove(verdict.entry)
        removed += 1
      } catch {
        refusals.append(error)
        // A store that does not answer is not asked again for each of the others.
        if error.subject == .snapshot(.storeSilent) { break }
      }
    }
    return (removed, refusals)
  }

  /// Writes next to a snapshot that it is damaged, so that `list` and `health` know it too.
  private func noteDamage(_ why: String, of entry: SnapshotArchive.Entry) async {
    var proof = SnapshotProof(triedAt: place.archive.now(), failure: why)
    proof.isDamage = true
    do throws(RunFailure) { try await place.archive.keep(proof, of: entry.name, at: place.archive.now()) } catch {
      report(.finding(.proofLost(error)))
    }
  }
}
