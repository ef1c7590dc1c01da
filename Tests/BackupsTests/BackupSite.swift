import Foundation
import SnapshotMaker
import Synchronization
import Testing

@testable import QuorateBackups
@testable import QuorateCore

/// An operator's machine with a clock that tests move, a store, and clusters that are all called `etcd`. The members and the
/// trial's etcd are stand-ins; everything between them and the store is what the commands run.
final class BackupSite: Sendable {
  /// A cluster, as its members would describe it.
  struct Cluster {
    /// Tells its hosts from those of the others.
    let network: Int
    /// Its id, then those of the clusters that it replaced.
    var lineage: [UInt64]
    var revision = 2
    /// The clusters that it is a copy of.
    var sources: [FormerCluster]?

    init(network: Int) { (self.network, lineage) = (network, [UInt64(network) * 0x1111_1111_1111]) }

    var ids: [String] { lineage.map { String($0, radix: 16) } }

    var spec: ClusterSpec {
      let hosts = (1...3).compactMap { number in
        IPAddress("10.\(network * 37).\(network * 11).\(number)").map { HostSpec(name: "m\(number)", address: $0) }
      }
      return ClusterSpec(
        name: "etcd", kubernetesVersion: nil, hosts: hosts, transport: PluginChoice("ssh"),
        issuer: PluginChoice("openssl"),
        serviceManager: PluginChoice("process"), manifestWriter: PluginChoice("unit-file"))
    }
  }

  /// Stands in for a program that encrypts, and the one that undoes it.
  static let (encrypt, decrypt) = (["base64"], ["base64", "-d"])

  let store = UnreliableStore()
  let folder = FileManager.default.temporaryDirectory.path + "/quorate-site-\(UUID().uuidString)"
  /// The true time, and how far this machine's clock is ahead of it.
  let clock = Mutex<(time: Int64, error: Int64)>((1_790_000_000, 0))
  let findings = Mutex<[Finding]>([])

  init() throws {
    // As the command does.
    signal(SIGPIPE, SIG_IGN)
    try FileManager.default.createDirectory(atPath: ownFolder, withIntermediateDirectories: true)
  }

  deinit { try? FileManager.default.removeItem(atPath: folder) }

  /// Where snapshots are on this machine.
  var ownFolder: String { folder + "/snapshots" }

  @Sendable func now() -> Instant { clock.withLock { Instant(secondsSinceEpoch: $0.time + $0.error) } }

  func pass(seconds: Int64) { clock.withLock { $0.time += seconds } }

  /// Time passes at once when a command waits, a second at least.
  private var waits: RunClock {
    RunClock(now: { .now }, sleep: { self.pass(seconds: max(1, $0.components.seconds)) })
  }

  var place: SnapshotPlace {
    var place = SnapshotPlace(elsewhere: store, address: "memory://backups")
    place.archive.now = now
    return place
  }

  @Sendable private func report(_ event: BackupEvent) {
    if case .finding(let finding) = event { findings.withLock { $0.append(finding) } }
  }

  /// What a cluster's members send as a snapshot.
  func data(of cluster: Cluster) async throws -> [UInt8] {
    let path = "\(folder)/data-\(cluster.ids[0])-\(cluster.revision)"
    if !FileManager.default.fileExists(atPath: path) {
      var maker = try SnapshotMaker(path)
      try maker.raiseRevision(by: Int64(cluster.revision))
      try maker.put("/cluster", Array(cluster.ids[0].utf8))
      try await maker.finish()
    }
    return Array(try Data(contentsOf: URL(filePath: path)))
  }

  /// `snapshot save`, up to the file on this machine.
  ///
  /// - Parameter knowsHostsClock: Whether the hosts say what time it is.
  func take(
    _ cluster: Cluster, afterSeconds: Int64 = 1, through: [String]? = nil, knowsHostsClock: Bool = false
  ) async throws -> SavedSnapshot {
    pass(seconds: afterSeconds)
    let bytes = try await data(of: cluster)
    let checked = try await SnapshotInput(path: "\(folder)/data-\(cluster.ids[0])-\(cluster.revision)").check()
    let id = try #require(EtcdID(cluster.lineage[0]))
    let taken = TakenSnapshot(
      host: "m1", status: EtcdMemberStatus(memberID: id, clusterID: id, leaderID: id, version: "3.5.21"),
      formerClusterIDs: Array(cluster.ids.dropFirst()), snapshot: checked.snapshot, contents: checked.contents,
      peerURLs: cluster.spec.hosts.map(\.peerURL), sources: cluster.sources)
    let members = SnapshotMembers(
      hosts: cluster.spec.hosts, clockOffsets: knowsHostsClock ? [Double(-clock.withLock { $0.error })] : []
    ) { _, descriptor in
      _ = write(descriptor, bytes, bytes.count)
      return taken
    }
    var saving = try SnapshotSaving(of: "etcd", to: ownFolder, through: through, now: now, report: report)
    saving.clock = waits
    return try await saving.save(from: members)
  }

  /// The rest of `snapshot save`.
  func send(_ saved: SavedSnapshot) async throws -> SavedSnapshot {
    var sending = SnapshotSending(to: place, report: report)
    sending.clock = waits
    return try await sending.send(saved)
  }

  /// `snapshot save`.
  ///
  /// - Returns: The snapshot's name.
  @discardableResult
  func save(_ cluster: Cluster, through: [String]? = nil) async throws -> String {
    try await send(try await take(cluster, through: through)).name
  }

  /// `snapshot prune --yes`.
  func prune(_ cluster: Cluster, by rule: SnapshotRetention, after saved: SavedSnapshot? = nil) async throws {
    let pruning = SnapshotPruning(of: cluster.spec, in: place, by: rule, after: saved, report: report)
    if let refusal = try await pruning.carryOut(try await pruning.plan()).refusals.first { throw refusal }
  }

  /// `snapshot prove`, with an etcd that accepts whatever is whole.
  func prove(_ name: String, through: [String]? = decrypt) async throws -> SnapshotProving.Outcome {
    pass(seconds: 1)
    return try await SnapshotProving(input(name, through), in: folder, report: report).prove { _, _ in
      { _, _, proof in proof.restoreSeconds = 1 }
    }
  }

  /// `restore`, up to the plan's verdict on whose data it is.
  ///
  /// - Returns: What the hosts would get.
  func restore(_ name: String, into cluster: Cluster, ignoringRecord: Bool = false) async throws -> [UInt8] {
    let snapshot = try await SnapshotToRestore(
      input(name, name.hasSuffix(".db") ? nil : Self.decrypt), into: cluster.spec,
      allowing: .init(otherCluster: ignoringRecord, ignoringRecord: ignoringRecord), folder: { ownFolder },
      report: report)
    let target = SnapshotOrigin.Target(
      hosts: cluster.spec.hosts, lineage: cluster.ids, memberIDs: [], isUnwritten: false)
    if let refusal = snapshot.origin.findings(restoringInto: target).first(where: { $0.severity == .error }) {
      throw RunFailure(code: refusal.code, what: refusal.what, why: refusal.why)
    }
    return try await snapshot.input.pass { .success(Array(FileHandle(fileDescriptor: $0).readDataToEndOfFile())) }
  }

  /// `snapshot list`.
  func list(_ cluster: Cluster) async throws -> [String: SnapshotStanding] {
    Dictionary(uniqueKeysWithValues: try await place.snapshots(of: cluster.spec).map { ($0.name, $0.standing) })
  }

  /// What `health` knows.
  func health(_ cluster: Cluster) async -> BackupState {
    var watch = BackupWatch(of: cluster.spec, in: .success(place))
    watch.patience = 600
    return await watch.state(await watch.look(), of: SnapshotSeries(clusterIDs: Set(cluster.ids)))
  }

  private func input(_ name: String, _ through: [String]?) -> SnapshotInput {
    var input = place.input(name, address: "memory://backups/\(name)")
    input.through = through
    return input
  }
}

extension SavedSnapshot {
  var name: String { SnapshotFolder.parts(of: address).name }
}
