import Foundation
import Synchronization
import Testing

@testable import QuorateBackups
@testable import QuorateCore

/// Ways in which a backup could be lost, or believed in wrongly.
@Suite struct BackupFaultTests {
  private let site: BackupSite
  private let cluster = BackupSite.Cluster(network: 1)
  private let limits = BackupLimits(snapshotSeconds: 7 * 3600, proofSeconds: nil)

  init() throws { site = try BackupSite() }

  private var later: BackupSite.Cluster {
    var later = cluster
    later.revision += 5
    return later
  }

  private func flip(_ name: String) { site.store[name]?[5000] ^= 1 }

  private func localFiles() throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: site.ownFolder).sorted()
  }

  @Test(arguments: [
    "cat >/dev/null", "sha256sum", "echo Packing the backup; gzip", "gzip -1 | head -c -20",
    "head -c 5000; cat >/dev/null",
    "cat >/dev/null; for i in 1 2 3 4 5 6 7 8 9; do echo 'upload: - to s3://backups/etcd.db, done'; done",
  ])
  func `What a program writes instead of the snapshot is not a backup`(_ script: String) async throws {
    let failure = await #expect(throws: RunFailure.self) {
      try await site.take(cluster, through: ["sh", "-c", script])
    }
    #expect(failure?.what == "what sh wrote to its standard output is not the snapshot")
    #expect(try localFiles() == [])
  }

  @Test(arguments: [["gzip", "-9"], ["cat"], ["sh", "-c", "gzip | base64"]])
  func `A snapshot that compresses well is a backup`(_ through: [String]) async throws {
    let name = try await site.save(cluster, through: through)
    #expect(try await site.list(cluster) == [name: .unproven])
  }

  @Test func `A snapshot in the same second as the last one waits for the next second`() async throws {
    let first = try await site.take(cluster)
    let second = try await site.take(later, afterSeconds: 0)
    #expect(first.name < second.name && first.record.takenAt < second.record.takenAt)
    #expect(second.record.takenAt == site.now().text)
    #expect(try localFiles() == [first.name, first.name + ".json", second.name, second.name + ".json"])
  }

  @Test func `A snapshot does not take the name of one that another run is writing`() async throws {
    let other = try SnapshotFile("\(site.ownFolder)/\(SnapshotFile.name(of: "etcd", at: site.now()))")
    defer { other.discard() }
    #expect(try await site.take(cluster, afterSeconds: 0).address > other.path)
  }

  @Test func `The store takes a snapshot that follows the last one at once`() async throws {
    let first = try await site.save(cluster)
    let second = try await site.send(try await site.take(later, afterSeconds: 0)).name
    #expect(try await site.list(cluster) == [first: .unproven, second: .unproven])
    #expect(try localFiles() == [])
  }

  @Test func `An empty file that an earlier release called complete is listed as damaged`() async throws {
    let name = try await site.save(cluster, through: BackupSite.encrypt)
    var record = try #require(SnapshotRecord(json: site.store[name + ".json"] ?? []))
    (record.storedBytes, record.storedSHA256) = (0, nil)
    (site.store[name], site.store[name + ".json"]) = ([], record.json)
    #expect(try await site.list(cluster)[name]?.name == "damaged")
    #expect(await !site.health(cluster).judged(by: limits, at: site.now()).isWithinLimits)
  }

  @Test(arguments: [true, false]) func `A damaged snapshot never takes the place of a whole one`(isProven: Bool)
    async throws
  {
    let (old, new) = (try await site.save(cluster), try await site.save(later))
    flip(new)
    if isProven { #expect(try await site.prove(new).failure != nil) }
    try await site.prune(cluster, by: SnapshotRetention(days: 7))
    #expect(try await site.list(cluster).mapValues(\.name) == [old: "unproven", new: isProven ? "refuted" : "damaged"])
    #expect(await site.health(cluster).last?.address.hasSuffix(old) == true)
    // The verdict may be wrong, so it goes only when it would have gone anyway.
    let next = try await site.save(later)
    try await site.prune(cluster, by: SnapshotRetention(latest: 2))
    #expect(site.store.snapshots == [old, new, next])
    try await site.prune(cluster, by: SnapshotRetention())
    #expect(site.store.snapshots == [next])
  }

  @Test func `A snapshot from a fast clock does not push out a later one, not even when its time has come`()
    async throws
  {
    site.clock.withLock { $0.error = 600 }
    let early = try await site.save(cluster)
    site.clock.withLock { $0.error = 0 }
    let saved = try await site.send(try await site.take(later))
    try await site.prune(cluster, by: SnapshotRetention(), after: saved)
    site.pass(seconds: 3600)
    try await site.prune(cluster, by: SnapshotRetention())
    #expect(try await site.list(cluster).mapValues(\.name) == [early: "doubtful", saved.name: "unproven"])
  }

  @Test func `If this machine's clock is ahead of the hosts', the snapshot gets their time, with a warning`()
    async throws
  {
    site.clock.withLock { $0.error = 90 * 86_400 }
    let saved = try await site.take(cluster, knowsHostsClock: true)
    #expect(Instant(saved.record.takenAt)?.secondsSinceEpoch == site.clock.withLock { $0.time })
    #expect(site.findings.withLock { $0.map(\.what) } == ["this machine's clock is 90 days ahead of the hosts'"])
  }

  @Test func `A date in the future is a warning, and satisfies no limit`() async throws {
    site.clock.withLock { $0.error = 90 * 86_400 }
    _ = try await site.prove(try await site.save(cluster))
    site.clock.withLock { $0 = ($0.time + 30 * 86_400, 0) }
    let state = await site.health(cluster)
    let judged = state.judged(by: limits, at: site.now())
    #expect(judged.findings.map(\.code) == ["backup.unusable", "backup.none"] && !judged.isWithinLimits)
    #expect(state.lastProof == nil)
  }

  @Test func `A proof from a fast clock does not hide a later trial that failed`() async throws {
    let name = try await site.save(cluster)
    site.clock.withLock { $0.error = 86_400 }
    _ = try await site.prove(name)
    site.clock.withLock { $0.error = 0 }
    #expect(await site.health(cluster).lastProof == nil)
    flip(name)
    _ = try await site.prove(name)
    #expect(try await site.list(cluster)[name]?.name == "refuted")
  }

  @Test(arguments: [UnreliableStore.Fault.dropsSnapshots, .changesSnapshots, .refusesSnapshots])
  func `A snapshot that the store does not really have stays here, is sent by the next save, and then pruned`(
    _ fault: UnreliableStore.Fault
  )
    async throws
  {
    site.store.fault.withLock { $0 = fault }
    let first = try await site.take(cluster)
    await #expect(throws: RunFailure.self) { try await site.send(first) }
    #expect(try localFiles().contains(first.name) && site.store.files.withLock { $0.isEmpty })
    // One that was taken before a change is in plain text, and was never meant for the store.
    let kept = try await site.take(cluster)
    site.store.fault.withLock { $0 = nil }
    let second = try await site.save(later)
    #expect(site.store.snapshots == [first.name, second])
    #expect(try localFiles() == [kept.name, kept.name + ".json"])
    // It arrived last, and is the older one all the same.
    try await site.prune(cluster, by: SnapshotRetention())
    #expect(site.store.files.withLock { $0.keys.sorted() } == [second, second + ".json"])
  }

  @Test(arguments: [nil, BackupSite.decrypt, ["false"]])
  func `Damage to an encrypted snapshot is told from a wrong key, even without the key`(_ through: [String]?)
    async throws
  {
    let name = try await site.save(cluster, through: BackupSite.encrypt)
    #expect(try await site.prove(name).proof.isProven)
    for wrong in [["false"], ["rev"]] {
      let failure = await #expect(throws: RunFailure.self) { try await site.prove(name, through: wrong) }
      #expect(
        failure?.why.hasSuffix("the file has not changed since it was saved") == true, "\(String(describing: failure))")
    }
    #expect(try await site.list(cluster)[name] == .good)
    flip(name)
    #expect(try await site.prove(name, through: through).failure?.code == "snapshot.damaged")
    #expect(await site.health(cluster).lastProof == nil)
  }

  @Test func `A copy that fails its check is dropped and fetched again`() async throws {
    let (name, data) = (try await site.save(cluster), try await site.data(of: cluster))
    site.store.fault.withLock { $0 = .spoilsOneDownload }
    #expect(try await site.restore(name, into: cluster) == data)
    try Data(data.dropLast(4096)).write(to: URL(filePath: "\(site.ownFolder)/\(name)"))
    #expect(try await site.restore(name, into: cluster) == data)
    #expect(try localFiles() == [name, name + ".from", name + ".json"])
  }

  @Test func `A restore goes on with its copy when the store is gone`() async throws {
    let name = try await site.save(cluster)
    let data = try await site.restore(name, into: cluster)
    site.store.fault.withLock { $0 = .isGone }
    #expect(try await site.restore(name, into: cluster) == data)
  }

  @Test func `One wrong digit in a record does not make a whole snapshot useless`() async throws {
    let name = try await site.save(cluster)
    var record = try #require(SnapshotRecord(json: site.store[name + ".json"] ?? []))
    record.storedBytes += 1
    site.store[name + ".json"] = record.json
    let failure = try #require(await #expect(throws: RunFailure.self) { try await site.restore(name, into: cluster) })
    #expect(
      failure.what.hasPrefix("memory://backups/\(name) is a whole snapshot") && failure.fix.hasSuffix("--ignore-record")
    )
    #expect(try await site.restore(name, into: cluster, ignoringRecord: true) == site.data(of: cluster))
  }

  @Test func `Snapshots without a record are listed, and never removed`() async throws {
    let (bare, broken) = (try await site.save(cluster), try await site.save(cluster))
    (site.store[bare + ".json"], site.store[broken + ".json"]) = (nil, Array("{".utf8))
    (site.store["by-hand.db"], site.store["notes.txt"], site.store["other-20260101T000000Z.db"]) = ([1], [1], [1])
    let last = try await site.save(later)
    try await site.prune(cluster, by: SnapshotRetention())
    #expect(
      try await site.list(cluster).mapValues(\.text) == [
        last: "unproven", bare: "doubtful: it has no record", "by-hand.db": "doubtful: it has no record",
        broken: "doubtful: its record is damaged or cannot be read",
      ])
  }

  @Test(arguments: [1, 2]) func `A copy of a cluster removes none of the original's backups, on whichever addresses`(
    network: Int
  )
    async throws
  {
    let originals = [try await site.save(cluster), try await site.save(later)]
    var copy = BackupSite.Cluster(network: network)
    (copy.lineage, copy.sources) = ([7], [FormerCluster(clusterID: cluster.ids[0], restoredAt: site.now().text)])
    site.pass(seconds: 3600)
    let newer = try await site.save(later)
    try await site.save(copy)
    let last = try await site.save(copy)
    try await site.prune(copy, by: SnapshotRetention())
    #expect(site.store.snapshots == originals + [newer, last])
    // What the original has saved since is not the copy's.
    #expect(try await site.list(copy).filter(\.value.isForeign).map(\.key) == [newer])
  }

  @Test func `A file of the same name from another store is not taken for the snapshot`() async throws {
    let before = site.clock.withLock { $0 }
    let name = try await site.save(cluster)
    let other = BackupSite.Cluster(network: 2)
    site.clock.withLock { $0 = before }
    let local = try await site.take(other)
    try #require(local.name == name)
    #expect(try await site.restore(name, into: cluster) == site.data(of: cluster))
    #expect(try await Array(Data(contentsOf: URL(filePath: local.address))) == site.data(of: other))
  }

  @Test func `A proxy's page condemns no snapshot`() async throws {
    let names = [try await site.save(cluster), try await site.save(later)]
    site.store.fault.withLock { $0 = .sendsPage }
    await #expect(throws: RunFailure.self) { try await site.prove(names[1]) }
    await #expect(throws: RunFailure.self) { try await site.prune(cluster, by: SnapshotRetention()) }
    #expect(try await site.list(cluster) == [names[0]: .unproven, names[1]: .unproven])
  }

  @Test func `A proxy's page condemns no snapshot if the store cannot be listed either`() async throws {
    let name = try await site.save(cluster)
    site.store.fault.withLock { $0 = .sendsPage }
    site.store.stopsListing.withLock { $0 = true }
    await #expect(throws: RunFailure.self) { try await site.prove(name) }
    site.store.stopsListing.withLock { $0 = false }
    #expect(try await site.list(cluster) == [name: .unproven])
  }

  @Test func `After the revision went back, a snapshot counts if the hosts confirm its date`() async throws {
    let before = try await site.save(later)
    let after = try await site.send(try await site.take(cluster, knowsHostsClock: true))
    try await site.prune(cluster, by: SnapshotRetention())
    #expect(try await site.list(cluster) == [before: .unproven, after.name: .unproven])
  }

  @Test func `Keys that may only write still save, with a warning`() async throws {
    site.store.isWriteOnly.withLock { $0 = true }
    let name = try await site.save(cluster)
    #expect(try site.store.snapshots == [name] && localFiles() == [])
    #expect(site.findings.withLock { $0.map(\.code) } == ["snapshot.not-read-back"])
  }

  @Test func `A compressed snapshot of an earlier release is unpacked before others go for it`() async throws {
    let (old, new) = (try await site.save(cluster), try await site.save(later, through: ["gzip"]))
    var record = try #require(SnapshotRecord(json: site.store[new + ".json"] ?? []))
    record.storedSHA256 = nil
    site.store[new + ".json"] = record.json
    site.store[new]?[100] ^= 1
    try await site.prune(cluster, by: SnapshotRetention())
    #expect(try await site.list(cluster).mapValues(\.name) == [old: "unproven", new: "damaged"])
  }

  @Test func `A second name of a snapshot fills no place of its own`() async throws {
    let (old, new) = (try await site.save(cluster), try await site.save(later))
    (site.store["latest.db"], site.store["latest.db.json"]) = (site.store[new], site.store[new + ".json"])
    try await site.prune(cluster, by: SnapshotRetention(latest: 2))
    #expect(site.store.snapshots == [old, new, "latest.db"])
  }
}
