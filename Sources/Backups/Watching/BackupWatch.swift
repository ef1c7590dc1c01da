package import QuorateCore

/// Looks for a cluster's backups while its hosts are asked how they are.
package struct BackupWatch: Sendable {
  package typealias Found = Result<SnapshotArchive.Contents, RunFailure>

  /// How many of the latest snapshots and trials are looked at first: more than a timer keeps by default.
  private static let count = 32

  private let spec: ClusterSpec
  /// Where they are kept; or why there is no such place.
  private let place: Result<SnapshotPlace, RunFailure>
  /// For how many seconds a store may be silent.
  package var patience = 4.0

  package init(of spec: ClusterSpec, in place: Result<SnapshotPlace, RunFailure>) {
    (self.spec, self.place) = (spec, place)
  }

  /// The place as a reader knows it.
  package var address: String { if case .success(let place) = place { place.address } else { "the store" } }

  /// Looks for the latest backups.
  package func look() async -> Found { await contents(latest: Self.count) }

  /// Says how the cluster's backups are.
  ///
  /// - Parameters:
  ///   - found: What ``look()`` gave.
  ///   - series: The cluster's snapshots according to its hosts. If they do not know, the records decide.
  package func state(_ found: Found, of series: SnapshotSeries) async -> BackupState {
    let state = judged(found, series)
    // Those of another cluster with the same name are newer, or no late trial succeeded.
    let isUnclear = state.last == nil || state.lastTrial != nil && state.lastProof == nil
    guard isUnclear, case .success(let contents) = found, contents.isPart else { return state }
    return judged(await self.contents(latest: nil), series)
  }

  /// The warning for a plan that founds an empty cluster although there is a backup under its name; nil: there is none.
  package func findingBeforeFounding() async -> Finding? {
    let contents: SnapshotArchive.Contents
    switch await look() {
    case .success(let found): contents = found
    case .failure(let failure):
      return Finding(
        .note, code: "backup.unknown", what: "it is unknown whether \(address) has a backup of \(spec.name)",
        why: "\(failure.what): \(failure.why)",
        fix: "if this cluster has existed before, restore it instead of founding it")
    }
    // On new hosts, only the name says whose they are.
    let all = contents.snapshots(of: contents.series(of: spec))
    guard
      let entry = (all.first(where: \.standing.isUsable) ?? all.first { $0.exists && $0.entry != nil })?.entry
    else { return nil }
    let isAlone = all.allSatisfy { $0.entry == nil || $0.entry?.record.clusterID == entry.record.clusterID }
    let wasHere = entry.record.wasTaken(on: spec.hosts)
    return Finding(
      .warning, code: "backup.exists", what: "this plan founds an empty cluster, and there is a backup of \(spec.name)",
      why: "\(entry.address) was taken at \(entry.record.takenAt), "
        + (wasHere ? "on these hosts" : "on other hosts")
        + (isAlone ? "" : "; `quorate snapshot list` also has other clusters' snapshots"),
      fix: (wasHere ? "if you want that data back" : "if these hosts replace that cluster's")
        + ", restore it instead: quorate restore \(ShellWord.quoted(entry.address))")
  }

  private func judged(_ found: Found, _ series: SnapshotSeries) -> BackupState {
    switch found {
    case .success(let contents):
      BackupState(contents, of: series.clusterIDs.isEmpty ? contents.series(of: spec) : series)
    case .failure(let failure): BackupState(fault: failure)
    }
  }

  private func contents(latest count: Int?) async -> Found {
    let found = await Patience.value(within: patience) { () -> Found in
      do throws(RunFailure) { return .success(try await place.get().contents(of: spec.name, latest: count)) } catch {
        return .failure(error)
      }
    }
    if case .failure(let failure)? = found, failure.subject == .connection(.cancelled) { return .failure(silence) }
    return found ?? .failure(silence)
  }

  private var silence: RunFailure {
    RunFailure(
      code: .snapshotUnreachable, what: "\(address) does not answer",
      why: "nothing came for \(Int(patience)) seconds",
      fix: "quorate snapshot list asks again, and waits longer")
  }
}
