package import QuorateCore

/// Which of a cluster's snapshots stay, and why.
package struct PruningPlan: Sendable {
  /// What becomes of one snapshot.
  package struct Verdict: Sendable {
    package var entry: SnapshotArchive.Entry
    package var standing: SnapshotStanding
    /// Why the rule keeps it.
    package var reasons: [SnapshotRetention.Reason] = []
    /// Why the store keeps it; nil: it does not, or was not asked.
    package var lock: String?

    package var leaves: Bool { reasons.isEmpty && lock == nil }
  }

  /// The cluster's snapshots, the latest first.
  package internal(set) var verdicts: [Verdict] = []
  /// What interrupted runs left.
  let leftovers: [StoredFile]
  /// Records whose snapshot is gone.
  let abandoned: [SnapshotArchive.Entry]
  /// The snapshots that are not the rule's business.
  private var others: [ListedSnapshot] = []
  private let cluster: String
  private let isRecognized: Bool

  /// The snapshots that go.
  package var leaving: [Verdict] { verdicts.filter(\.leaves) }

  init(_ contents: SnapshotArchive.Contents, _ series: SnapshotSeries, _ spec: ClusterSpec) {
    (leftovers, abandoned) = (contents.leftovers, contents.abandoned(in: series, at: contents.lookedAt))
    (cluster, isRecognized) = (spec.name, !series.clusterIDs.isEmpty)
    // The cluster that this one is a copy of may still run, and need its backups.
    let elsewhere = Set(series.sources.map(\.clusterID))
    for snapshot in contents.snapshots(of: series) where snapshot.exists {
      if let entry = snapshot.entry, !snapshot.standing.isForeign, !elsewhere.contains(entry.record.clusterID) {
        verdicts.append(Verdict(entry: entry, standing: snapshot.standing))
      } else {
        others.append(snapshot)
      }
    }
  }

  /// Applies a rule.
  ///
  /// - Parameter justTaken: The record of a snapshot that stays in any case.
  mutating func decide(by rule: SnapshotRetention, keeping justTaken: SnapshotRecord?) {
    let all = rule.reasons(toKeep: verdicts.map(\.entry.record), verdicts.map(\.standing))
    for (index, reasons) in all.enumerated() {
      verdicts[index].reasons = reasons.isEmpty && verdicts[index].entry.record == justTaken ? [.latest] : reasons
    }
  }

  /// The places of the snapshots that others go for: the latest one, the one with the newest data, and the last proven one if
  /// a proven one goes. Mostly, that is one snapshot.
  var reliedOn: [Int] {
    let leaving = leaving
    let usable = verdicts.indices.filter { !leaving.isEmpty && verdicts[$0].standing.isUsable }
    let newest = usable.max { verdicts[$0].entry.record.hasOlderData(than: verdicts[$1].entry.record) }
    let proven = leaving.contains { $0.standing == .good } ? usable.first { verdicts[$0].standing == .good } : nil
    return [usable.first, newest, proven].compactMap(\.self)
  }

  /// Names what stays without filling a place.
  package var findings: [Finding] {
    let flawed =
      verdicts.filter { !$0.standing.isUsable && !$0.leaves }.map { ($0.entry.address, $0.standing) }
      + others.filter { $0.entry == nil && SnapshotArchive.isDated($0.name) }.map { ($0.address, $0.standing) }
    return [
      Finding.unusable(flawed),
      finding(
        about: others.filter(\.standing.isForeign), "other clusters that are called \(cluster)",
        why: isRecognized
          ? "no record says that this cluster replaced them in a restore"
          : "no snapshot has most of its members on the configuration's hosts"),
      finding(
        about: others.filter { !$0.standing.isForeign }, "the cluster that this one was restored from",
        why: "these hosts did not have that cluster, so it may still run elsewhere"),
    ].compactMap(\.self)
  }

  private func finding(about snapshots: [ListedSnapshot], _ whose: String, why: String) -> Finding? {
    let each = Dictionary(grouping: snapshots.compactMap(\.entry?.record.clusterID), by: \.self).sorted {
      $0.key < $1.key
    }
    guard !each.isEmpty else { return nil }
    return Finding(
      .note, code: "snapshot.other-cluster",
      what: "snapshots of \(whose) stay: " + each.map { "\($0.value.count) of \($0.key)" }.joined(separator: ", "),
      why: why,
      fix: "nothing is needed; that cluster's own runs prune them. If it is gone for good, remove them by hand")
  }
}
