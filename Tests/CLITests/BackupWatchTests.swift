import ArgumentParser
import Foundation
import QuoratePluginDirectory
import Testing

@testable import QuorateBackups
@testable import QuorateBundle
@testable import quorate

/// Backups are looked for in the store that keeps them.
@Suite struct BackupWatchTests {
  private func spec() throws -> ClusterSpec {
    let hosts = try (6...8).map { number in
      HostSpec(name: "infra\(number - 6)", address: try #require(IPAddress("10.0.0.\(number)")))
    }
    return ClusterSpec(
      name: "prod", kubernetesVersion: nil, hosts: hosts, transport: PluginChoice("ssh"),
      issuer: PluginChoice("openssl"), serviceManager: PluginChoice("process"),
      manifestWriter: PluginChoice("unit-file"))
  }

  private func withFolder(_ body: (URL) async throws -> Void) async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "quorate-backups-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    try await body(folder)
  }

  /// Writes a snapshot of three members on the configuration's hosts, with its record.
  private func write(_ name: String, cluster id: String = "a1", takenAt: Instant, to folder: URL) throws {
    let members = (6...8).map { #"{"name": "infra\#($0 - 6)", "peerURLs": ["https://10.0.0.\#($0):2380"]}"# }
    let record = """
      {"format": 1, "cluster": "prod", "clusterID": "\(id)", "member": "infra0", "etcdVersion": "3.4.13",
       "takenAt": "\(takenAt.text)", "isCurrent": true, "snapshot": {"bytes": 8, "sha256": "00"}, "storedBytes": 8,
       "contents": {"hash": 1, "revision": 1, "keys": 1, "size": 0, "members": [\(members.joined(separator: ","))],
                    "isAuthenticationEnabled": false}}
      """
    try Data("snapshot".utf8).write(to: folder.appending(path: name))
    try Data(record.utf8).write(to: folder.appending(path: name + ".json"))
  }

  private func text(
    _ arguments: [String], of clusterIDs: Set<String> = ["a1"], spec given: ClusterSpec? = nil
  ) async throws -> BackupText {
    let (options, spec) = (try BackupOptions.parse(arguments), try given ?? spec())
    var watch = try ManagedCluster(spec).backupWatch(store: options.store, RunningPlugins())
    // A busy machine reads slowly.
    watch.patience = 60
    return await text(of: watch, clusterIDs, options.limits.overriding(spec))
  }

  private func text(of watch: BackupWatch, _ clusterIDs: Set<String>, _ limits: BackupLimits) async -> BackupText {
    let state = await watch.state(await watch.look(), of: SnapshotSeries(clusterIDs: clusterIDs))
    return BackupText(
      BackupStatus(state: state, limits: limits, place: watch.address, isExpected: true, now: ThisMachine.moment()))
  }

  @Test func `The last backup in a folder is found, with its proof, whether the cluster answers or not`() async throws {
    try await withFolder { folder in
      let now = Instant(secondsSinceEpoch: Int64(Date().timeIntervalSince1970))
      try write("old.db", takenAt: now.advanced(bySeconds: -90_000), to: folder)
      try write("new.db", takenAt: now.advanced(bySeconds: -2430), to: folder)
      let triedAt = now.advanced(bySeconds: -6000)
      let proof = SnapshotProof(triedAt: triedAt, fetchSeconds: 1.5, restoreSeconds: 40)
      try Data(proof.json).write(to: folder.appending(path: SnapshotProof.name(of: "old.db", at: triedAt)))
      for ids in [["a1"], []] as [Set<String>] {
        let text = try await text(["--store", folder.path, "--max-backup-age", "1h"], of: ids)
        #expect(text.line == "last backup 40 minutes ago, proven 100 minutes ago, a restore takes 42 s")
        #expect(text.status.findings.isEmpty && text.status.isWithinLimits)
      }
      let late = try await text(["--store", folder.path, "--max-backup-age", "40m"])
      #expect(late.status.findings.map(\.code) == ["backup.old"] && !late.status.isWithinLimits)
      // The cluster was made again on the same hosts.
      #expect(try await text(["--store", folder.path], of: ["b2"]).line == "no backup in \(folder.path)")
    }
  }

  @Test func `Backups of another cluster with the same name do not hide the cluster's own`() async throws {
    try await withFolder { folder in
      let now = Instant(secondsSinceEpoch: Int64(Date().timeIntervalSince1970))
      for index in 0..<40 {
        let takenAt = now.advanced(bySeconds: Int64(index) * -3600 - 60)
        let id = index == 39 ? "a1" : "b2"
        try write(SnapshotFile.name(of: "prod", at: takenAt), cluster: id, takenAt: takenAt, to: folder)
      }
      #expect(try await text(["--store", folder.path]).line == "last backup 39 hours ago, never proven")
    }
  }

  @Test func `Options of the command override the configuration`() throws {
    var spec = try spec()
    spec.backupLimits = BackupLimits(snapshotSeconds: 60, proofSeconds: 3600)
    let limits = try BackupOptions.parse(["--max-backup-age", "2d"]).limits.overriding(spec)
    #expect(limits == BackupLimits(snapshotSeconds: 172_800, proofSeconds: 3600))
    #expect(throws: (any Error).self) { try BackupOptions.parse(["--max-proof-age", "0h"]) }
  }

  @Test func `An impossible store is a usage error, and an unreadable one is reported`() async throws {
    let failure = await #expect(throws: RunFailure.self) { try await text(["--store", ""]) }
    #expect(failure?.code == "usage.store")
    let missing = try await text(["--store", "/nowhere/at-all"])
    #expect(missing.line == "last backup unknown" && missing.status.isWithinLimits)
    #expect(missing.status.findings.map(\.code) == ["backup.unknown"])
  }

  /// A store that does not answer until the caller gives up.
  private struct SilentStore: SnapshotStore {
    func list() async throws(SnapshotStoreError) -> [StoredFile] {
      try? await Task.sleep(for: .seconds(3600))
      throw SnapshotStoreError(.cancelled, what: "not listed", why: "it was cancelled")
    }
    func put(_ request: PutRequest) async throws(SnapshotStoreError) -> StoredFile { throw .noName("") }
    func get(_ request: GetRequest) async throws(SnapshotStoreError) -> GetReply { throw .noName("") }
    func delete(_ name: String) async throws(SnapshotStoreError) {}
  }

  @Test func `A silent store is not waited for, and meets no limit`() async throws {
    var watch = BackupWatch(
      of: try spec(), in: .success(SnapshotPlace(elsewhere: SilentStore(), address: "s3://backups/prod")))
    watch.patience = 0.01
    let text = await text(of: watch, ["a1"], BackupLimits(snapshotSeconds: 3600))
    #expect(text.line == "last backup unknown" && !text.status.isWithinLimits)
    #expect(text.status.findings.first?.why.hasPrefix("s3://backups/prod does not answer") == true)
  }

  @Test func `A call that cannot be stopped is left alone`() async {
    let gate = DispatchSemaphore(value: 0)
    defer { gate.signal() }
    let value = await Patience.value(within: 0.01, grace: 0.01) {
      await DetachedThread.value { () -> Int in
        gate.wait()
        return 1
      } ?? 0
    }
    #expect(value == nil)
    #expect(await Patience.value(within: 60) { 2 } == 2)
  }
}
