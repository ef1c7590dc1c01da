import Synchronization
import Testing

@testable import QuorateCore

/// The state of a cluster's backups, according to their records and proofs.
@Suite struct BackupStateTests {
  /// A store of records and proofs that counts reads.
  private final class RecordStore: SnapshotStore {
    let files: [String: [UInt8]]
    let reads = Mutex(0)

    init(_ files: [String: [UInt8]]) { self.files = files }

    func list() async throws(SnapshotStoreError) -> [StoredFile] {
      files.map { StoredFile(name: $0.key, address: "/b/\($0.key)", bytes: Int64($0.value.count)) }
    }

    func get(_ request: GetRequest) async throws(SnapshotStoreError) -> GetReply {
      reads.withLock { $0 += 1 }
      guard let bytes = files[request.name] else { throw SnapshotStoreError(.absent, what: "no", why: "not there") }
      return GetReply(bytes: Int64(bytes.count), output: bytes)
    }

    func put(_ request: PutRequest) async throws(SnapshotStoreError) -> StoredFile { throw .noName(request.name) }

    func delete(_ name: String) async throws(SnapshotStoreError) {}
  }

  private func record(_ cluster: String, id: String, at time: String) -> [UInt8] {
    let json = """
      {"format": 1, "cluster": "\(cluster)", "clusterID": "\(id)", "member": "a", "etcdVersion": "3.4.13",
       "takenAt": "\(time)", "isCurrent": true, "snapshot": {"bytes": 8, "sha256": "00"}, "storedBytes": 8,
       "contents": {"hash": 1, "revision": 1, "keys": 1, "size": 0, "members": [], "isAuthenticationEnabled": false}}
      """
    return Array(json.utf8)
  }

  /// A snapshot and its record, as `quorate snapshot save` names them.
  private func snapshot(_ cluster: String = "prod", id: String = "a1", at time: String) -> [String: [UInt8]] {
    let name = "\(cluster)-\(time.filter { $0 != "-" && $0 != ":" }).db"
    return [name: Array("snapshot".utf8), name + ".json": record(cluster, id: id, at: time)]
  }

  private func moment(_ text: String) throws -> Instant { try #require(Instant(text)) }

  private func proof(of time: String, at triedAt: String, failure: String? = nil) throws -> [String: [UInt8]] {
    let moment = try moment(triedAt)
    let proof = SnapshotProof(
      triedAt: moment, failure: failure, fetchSeconds: 2, restoreSeconds: failure == nil ? 40 : nil)
    let snapshot = "prod-\(time.filter { $0 != "-" && $0 != ":" }).db"
    return [SnapshotProof.name(of: snapshot, at: moment): proof.json]
  }

  private func state(_ files: [[String: [UInt8]]], latest: Int? = nil) async throws -> BackupState {
    let store = RecordStore(files.reduce(into: [:]) { all, more in all.merge(more) { $1 } })
    let contents = try await SnapshotArchive(store).contents(of: "prod", latest: latest)
    return BackupState(
      contents, of: SnapshotSeries(of: PlannerInputs().input().spec, clusterIDs: ["a1"], among: []))
  }

  @Test func `The last backup is the cluster's own, and an older one may be the one that was proven`() async throws {
    var moved = snapshot(at: "2026-11-29T07:00:00Z")
    moved["prod-20261129T070000Z.db"] = nil
    let state = try await state([
      snapshot(at: "2026-11-28T23:00:00Z"), snapshot(at: "2026-11-29T05:00:00Z"), moved,
      snapshot(id: "b2", at: "2026-11-29T08:00:00Z"), snapshot("prod-eu", at: "2026-11-29T09:00:00Z"),
      try proof(of: "2026-11-28T23:00:00Z", at: "2026-11-29T02:00:00Z"),
    ])
    #expect(state.last?.address == "/b/prod-20261129T050000Z.db" && state.last?.bytes == 8)
    #expect(state.last?.takenAt == (try moment("2026-11-29T05:00:00Z")))
    #expect(state.lastProof?.triedAt == (try moment("2026-11-29T02:00:00Z")))
    // The time for fetching it from the store is part of a restore.
    #expect(state.lastProof?.seconds == 42)
    #expect(state.lastTrial == state.lastProof)
  }

  @Test func `A trial that failed does not hide the one that succeeded before`() async throws {
    let state = try await state([
      snapshot(at: "2026-11-28T23:00:00Z"), snapshot(at: "2026-11-29T05:00:00Z"),
      try proof(of: "2026-11-28T23:00:00Z", at: "2026-11-29T02:00:00Z"),
      try proof(of: "2026-11-29T05:00:00Z", at: "2026-11-29T06:00:00Z", failure: "keys are missing"),
    ])
    #expect(state.lastTrial?.failure == "keys are missing")
    #expect(state.lastProof?.address == "/b/prod-20261128T230000Z.db")
  }

  @Test func `Of a thousand snapshots, only the latest are read, and those that were tried last`() async throws {
    let times = (Int64(0)..<1000).map { Instant(secondsSinceEpoch: 1_795_000_000 + $0 * 60).text }
    var files = times.map { snapshot(at: $0) } + times.prefix(100).map { snapshot("prod-eu", at: $0) }
    files.append(try proof(of: times[10], at: "2026-11-29T02:00:00Z"))
    files.append(["monday.db": [1], "monday.db.json": record("prod", id: "a1", at: times[20])])
    let store = RecordStore(files.reduce(into: [:]) { all, more in all.merge(more) { $1 } })
    let contents = try await SnapshotArchive(store).contents(of: "prod", latest: 8)
    #expect(contents.isPart)
    let expected: [String] = times.suffix(8).reversed() + [times[20], times[10]]
    #expect(contents.entries.map { $0.record.takenAt } == expected)
    #expect(contents.entries.last?.proof?.isProven == true)
    #expect(store.reads.withLock { $0 } == 11)
    #expect(try await SnapshotArchive(store).contents(of: "prod").entries.count == 1001)
  }

  private static let old = BackupState.Backup(address: "a.db", takenAt: Instant(secondsSinceEpoch: 1000), bytes: 1)
  private static let failed = BackupState.Trial(
    address: "a.db", triedAt: Instant(secondsSinceEpoch: 1500), failure: "etcd did not start")
  private static let proven = BackupState.Trial(
    address: "a.db", triedAt: Instant(secondsSinceEpoch: 1200), seconds: 42)
  private static let silent = RunFailure(code: "snapshot.unreachable", what: "it does not answer", why: "")

  /// At 2000 seconds.
  @Test(
    arguments: [
      (BackupState(), BackupLimits(), [], true),
      (BackupState(), BackupLimits(snapshotSeconds: 60), ["backup.none"], false),
      (BackupState(last: old), BackupLimits(), [], true),
      (BackupState(last: old), BackupLimits(snapshotSeconds: 1000), [], true),
      (BackupState(last: old), BackupLimits(snapshotSeconds: 999), ["backup.old"], false),
      (BackupState(last: old), BackupLimits(snapshotSeconds: 1000, proofSeconds: 9999), ["backup.unproven"], false),
      (BackupState(last: old, lastTrial: proven, lastProof: proven), BackupLimits(proofSeconds: 800), [], true),
      (
        BackupState(last: old, lastTrial: proven, lastProof: proven), BackupLimits(proofSeconds: 799),
        ["backup.unproven"], false
      ),
      // Without a limit for proofs, a failed one is reported, but does not change the exit status.
      (BackupState(last: old, lastTrial: failed), BackupLimits(snapshotSeconds: 1000), ["backup.broken"], true),
      (
        BackupState(last: old, lastTrial: failed, lastProof: proven), BackupLimits(proofSeconds: 9999),
        ["backup.broken"], false
      ),
      (BackupState(fault: silent), BackupLimits(), ["backup.unknown"], true),
      (BackupState(fault: silent), BackupLimits(proofSeconds: 9999), ["backup.unknown"], false),
    ] as [(BackupState, BackupLimits, [String], Bool)])
  func `Only a limit that the user has set can be exceeded, and an unknown age meets none`(
    state: BackupState, limits: BackupLimits, codes: [String], isWithinLimits: Bool
  ) {
    let judgement = state.judged(by: limits, at: Instant(secondsSinceEpoch: 2000))
    #expect(judgement.findings.map(\.code) == codes)
    #expect(judgement.isWithinLimits == isWithinLimits)
    #expect(judgement.findings.allSatisfy { $0.severity == .warning })
  }

  @Test func `The members and the hosts' records say which cluster it is`() throws {
    let spec = PlannerInputs().input().spec
    var survey = ClusterSurvey(observed: [:], failures: [])
    #expect(survey.clusterIDs(spec).isEmpty)
    let id = try #require(EtcdID(0xB2))
    survey.askedFromHere["a"] = MemberObservation(
      of: spec.hosts[0], health: .healthy,
      status: EtcdMemberStatus(memberID: id, clusterID: id, leaderID: id, version: "3.4.13"))
    var record = MemberRecord(cluster: "prod", member: "b", token: "t", clusterID: "b2")
    record.formerClusters = [FormerCluster(clusterID: "a1", restoredAt: "2026-11-29T05:00:00Z")]
    var answers = ProbeAnswers()
    answers.byKey[spec.hosts[1].layout.memberRecord] = .file(
      PlannerInputs().seen(String(decoding: record.json, as: UTF8.self)))
    survey.observed["b"] = ObservedHost(name: "b", answers: answers)
    #expect(survey.clusterIDs(spec) == ["a1", "b2"])
  }

  @Test func `A time is read in the form in which it is written, and in no other`() {
    let moment = Instant(secondsSinceEpoch: 1_795_942_800)
    #expect(Instant(moment.text) == moment)
    for text in [
      "", "2026-11-29", "2026-11-29T09:00:00", "2026-11-31T09:00:00Z", "2026-11-29T09:00:00+0", "2026-11-29 09:00:00Z",
      "99999999999-1-1T0:0Z",
    ] { #expect(Instant(text) == nil, "\(text)") }
  }

  @Test(
    arguments: [
      (0, "0 seconds"), (1, "1 second"), (119, "119 seconds"), (120, "2 minutes"), (2430, "40 minutes"),
      (7199, "119 minutes"), (7200, "2 hours"), (172_799, "47 hours"), (172_800, "2 days"),
    ] as [(Int64, String)])
  func `A length of time is shown in a suitable unit`(seconds: Int64, text: String) {
    #expect(seconds.spanText == text)
  }
}
