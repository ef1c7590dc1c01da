import Foundation
import QuorateCore
import QuorateTesting
import Synchronization
import Testing

@testable import QuorateBackups

/// Random commands and misfortunes, judged after each step by what is really in the store.
///
/// - A: a save that succeeds has left bytes in the store that the cluster can be restored from.
/// - B: no command removes a cluster's newest whole snapshot, or the one that it has just taken. Bad ones fill no place.
/// - C: what is known to be bad is never counted, and every snapshot is listed.
/// - D: another cluster's data is not restored.
@Suite struct BackupModelTests {
  @Test(arguments: 1...16) func `Whatever happens to clock, store and files, the four rules of backups hold`(
    seed: UInt64
  )
    async throws
  {
    var model = BackupModel(site: try BackupSite(), numbers: RepeatableNumbers(seed: seed))
    for _ in 0..<70 { try await model.step() }
    #expect(model.saves > 0 && model.removals > 0, "this seed shows nothing")
  }
}

private struct BackupModel {
  /// What is true of a snapshot, whatever its record says.
  struct Truth {
    var cluster: Int
    /// Later data has a greater one.
    var age: (restores: Int, revision: Int)
    var data: [UInt8]
    /// The file and the record as they were written.
    var file: [UInt8]
    var record: [UInt8]
    var date: Instant
    /// Whether a trial has found it damaged.
    var isRefuted = false
  }

  let site: BackupSite
  var numbers: RepeatableNumbers
  var clusters = [BackupSite.Cluster(network: 1), BackupSite.Cluster(network: 2)]
  var truths: [String: Truth] = [:]
  var history: [String] = []
  var saves = 0
  var removals = 0

  private var store: UnreliableStore { site.store }
  private var story: Comment { "\(history.joined(separator: "\n"))" }

  private mutating func any<Value>(of values: [Value]) -> Value { values[numbers.next(below: values.count)] }

  mutating func step() async throws {
    // The first cluster gets most of the steps, so that its history is deep.
    let index = any(of: [0, 0, 0, 1])
    site.pass(seconds: any(of: [5, 700, 4000, 90_000]))
    clusters[index].revision += any(of: [0, 1, 1, 7])
    let kind = numbers.next(below: 20)
    switch kind {
    case 0..<2: jump()
    case 2..<6: spoil()
    default:
      let fault = numbers.next(below: 4) == 0 ? any(of: UnreliableStore.Fault.allCases) : nil
      store.fault.withLock { $0 = fault }
      history.append("cluster \(index) at \(site.now().text), store: \(fault.map { "\($0)" } ?? "honest")")
      let before = (newest: clusters.indices.map(newestWhole), names: store.snapshots)
      switch kind {
      case 6..<13: try await save(index)
      case 13..<16: try await prune(index, after: nil)
      case 16..<18: await prove()
      default: try await restore(into: index)
      }
      store.fault.withLock { $0 = nil }
      removals += Set(before.names).subtracting(store.snapshots).count
      for (cluster, newest) in before.newest.enumerated() {
        try #require(newestWhole(of: cluster) >= newest, "B: the newest backup of \(cluster) is gone\n\(story)")
      }
    }
    try await checkCounts(index)
  }

  private mutating func jump() {
    let error = any(of: [0, 0, 0, 601, -601, 90 * 86_400 + 3, -90 * 86_400 - 3] as [Int64])
    site.clock.withLock { $0.error = error }
    history.append("the clock is off by \(error) s")
  }

  /// Flips a bit in a snapshot or a record, or cuts it. The latest ones matter most.
  private mutating func spoil() {
    guard !store.snapshots.isEmpty else { return }
    let name = any(of: store.snapshots + store.snapshots.suffix(2)) + any(of: ["", "", ".json"])
    guard var bytes = store[name], !bytes.isEmpty else { return }
    let place = numbers.next(below: bytes.count)
    if numbers.next(below: 3) == 0 { bytes.removeSubrange(place...) } else { bytes[place] ^= any(of: [1, 2, 4]) }
    history.append("\(name) is \(bytes.count == place ? "cut" : "changed") at \(place)")
    store[name] = bytes
  }

  private mutating func save(_ index: Int) async throws {
    let cluster = clusters[index]
    let through = any(of: [nil, nil, nil, BackupSite.encrypt, BackupSite.encrypt, ["sh", "-c", "cat >/dev/null"]])
    let data = try await site.data(of: cluster)
    var saved: SavedSnapshot
    do {
      saved = try await site.take(cluster, through: through, knowsHostsClock: any(of: [false, true]))
      truths[saved.name] = Truth(
        cluster: index, age: (cluster.lineage.count, cluster.revision), data: data,
        file: Array(try Data(contentsOf: URL(filePath: saved.address))), record: saved.record.json,
        date: try #require(Instant(saved.record.takenAt)))
      history.append("  save \(saved.name), revision \(cluster.revision)")
      saved = try await site.send(saved)
    } catch let failure as RunFailure { return history.append("  save: \(failure.code)") }
    saves += 1
    let stored = Data(store[saved.name] ?? [])
    let plain = through == nil ? stored : Data(base64Encoded: stored, options: .ignoreUnknownCharacters)
    try #require(plain == Data(data), "A: the store does not have \(saved.name)\n\(story)")
    if numbers.next(below: 3) == 0 { try await prune(index, after: saved) }
    try #require(store[saved.name] != nil, "B: the snapshot that was just taken is gone\n\(story)")
  }

  private mutating func prune(_ index: Int, after saved: SavedSnapshot?) async throws {
    let rule = SnapshotRetention(latest: any(of: [1, 1, 2, 3]), days: any(of: [0, 0, 2]))
    let sound = store.snapshots.filter { truths[$0]?.cluster == index && isUntouched($0) && !isKnownBad($0) }
    history.append("  prune, keep \(rule.latest) and \(rule.days) days")
    do { try await site.prune(clusters[index], by: rule, after: saved) } catch { history.append("  prune: \(error)") }
    // Damage that nobody has seen can fill a place.
    let left = store.snapshots.count { truths[$0]?.cluster == index && !isKnownBad($0) }
    try #require(left >= min(rule.latest, sound.count), "B: a bad snapshot has filled a place\n\(story)")
  }

  private mutating func prove() async {
    guard !store.snapshots.isEmpty else { return }
    let name = any(of: store.snapshots + store.snapshots.suffix(2))
    let (proofs, through) = (proofs(of: name), any(of: [BackupSite.decrypt, nil]))
    let isHonest = store.fault.withLock { $0 } == nil
    let outcome = try? await site.prove(name, through: through)
    history.append("  prove \(name): \(outcome.map { $0.proof.failure ?? "proven" } ?? "no trial")")
    guard let truth = truths[name], store[name + ".json"] == truth.record else { return }
    if store[name] == truth.file {
      #expect(outcome?.failure == nil, "C: a whole snapshot is refuted\n\(story)")
    } else if isHonest, outcome?.proof.isProven != true {
      #expect(outcome?.failure != nil, "C: damage was not found\n\(story)")
    }
    if self.proofs(of: name) != proofs { truths[name]?.isRefuted = outcome?.failure != nil }
  }

  private mutating func restore(into index: Int) async throws {
    guard !store.snapshots.isEmpty else { return }
    let name = any(of: store.snapshots)
    let truth = try #require(truths[name])
    let mustWork =
      [nil, .spoilsOneDownload].contains(store.fault.withLock { $0 }) && isUntouched(name) && truth.cluster == index
    let data = try? await site.restore(name, into: clusters[index])
    history.append("  restore \(name): \(data == nil ? "refused" : "done")")
    guard let data else { return try #require(!mustWork, "A: a whole snapshot cannot be restored\n\(story)") }
    try #require(truth.cluster == index && data == truth.data, "D: other data was restored\n\(story)")
    clusters[index].lineage.insert(numbers.next() | 1 << 63, at: 0)
    clusters[index].revision = truth.age.revision
  }

  private func checkCounts(_ index: Int) async throws {
    let (list, health) = (try await site.list(clusters[index]), await site.health(clusters[index]))
    for name in store.snapshots {
      let standing = try #require(list[name], "C: \(name) is not listed\n\(story)")
      try #require(!isKnownBad(name) || !standing.isUsable, "C: \(name) is listed as \(standing)\n\(story)")
    }
    guard let last = health.last.map({ SnapshotFolder.parts(of: $0.address).name }) else { return }
    try #require(truths[last]?.cluster == index && !isKnownBad(last), "C: \(last) counts as the last backup\n\(story)")
  }

  private func proofs(of name: String) -> Set<String> {
    store.files.withLock { Set($0.keys.filter { $0.hasPrefix(name + ".proof-") }) }
  }

  private func isUntouched(_ name: String) -> Bool {
    store[name] == truths[name]?.file && store[name + ".json"] == truths[name]?.record
  }

  /// Whether its fault can be seen without reading it.
  private func isKnownBad(_ name: String) -> Bool {
    guard let truth = truths[name], store[name + ".json"] == truth.record else { return false }
    return truth.isRefuted || store[name]?.count != truth.file.count || truth.date > site.now().advanced(bySeconds: 60)
  }

  /// The age of the newest data of a cluster that can be had from the store.
  private func newestWhole(of cluster: Int) -> (Int, Int) {
    truths.filter { $1.cluster == cluster && store[$0] == $1.file }.map { ($1.age.restores, $1.age.revision) }.max(
      by: <) ?? (0, 0)
  }
}
