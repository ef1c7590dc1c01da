import Synchronization
import Testing

@testable import QuorateCore

/// Comparable hashes, even if clients write and compact meanwhile.
@Suite struct HashRoundTests {
  @Test(arguments: [([1, 1, 1], true), ([1, 2, 1], false), ([1, nil, 1], false)] as [([Int64?], Bool)])
  func `A cluster has no keys to compare only if every member is at the first revision`(
    revisions: [Int64?], isUnwritten: Bool
  ) {
    var observation = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation
    for (index, revision) in revisions.enumerated() {
      if let revision {
        observation.members[index].status?.revision = revision
      } else {
        observation.members[index].status = nil
      }
    }
    #expect(observation.isUnwritten == isUnwritten)
  }

  /// A member that returns its status and hashes. For a compacted revision it says so, and etcd up to 3.5.9 does that
  /// for the newest revision too.
  private final class Hashed: EtcdAccess {
    let id: EtcdID
    let revision: Int64
    let compacted: Int64
    /// Whether it hashes the very revision that was compacted, as newer versions do.
    let hashesCompacted: Bool
    /// The hash of its data now. For the compacted revision, one that hashes that answers with 7, which it has stored.
    let hash: UInt32
    let asked = Mutex<[Int64]>([])

    init(_ id: UInt64, revision: Int64, compacted: Int64 = -1, hashesCompacted: Bool = false, hash: UInt32 = 7) {
      (self.hashesCompacted, self.hash) = (hashesCompacted, hash)
      (self.id, self.revision, self.compacted) = (ObservedClusters.id(id), revision, compacted)
    }

    private var none: EtcdError { EtcdError(.internal, member: "none", call: "none", why: "nobody asks this here") }

    func status() async throws(EtcdError) -> EtcdMemberStatus {
      EtcdMemberStatus(
        memberID: id, clusterID: ObservedClusters.cluster, leaderID: ObservedClusters.id(1), version: "3.4.23",
        revision: revision)
    }

    func hashKV(revision: Int64) async throws(EtcdError) -> EtcdHash {
      asked.withLock { $0.append(revision) }
      if revision > 0, revision < compacted || revision == compacted && !hashesCompacted {
        let message = "etcdserver: mvcc: required revision has been compacted"
        throw EtcdError(
          .refused, member: "m", call: "hashkv", why: message, refusal: EtcdRefusal(code: 11, message: message))
      }
      return EtcdHash(
        memberID: id, hash: revision == compacted ? 7 : hash, revision: revision == 0 ? self.revision : revision,
        compactRevision: compacted)
    }

    func memberList(linearizable: Bool) async throws(EtcdError) -> EtcdMemberList { throw none }
    func health() async throws(EtcdError) { throw none }
    func holdsKeys(beginningWith prefix: String) async throws(EtcdError) -> Bool { throw none }
    func alarms() async throws(EtcdError) -> [EtcdAlarm] { throw none }
    func disarm(_ alarm: EtcdAlarm) async throws(EtcdError) { throw none }
    func moveLeader(to member: EtcdID) async throws(EtcdError) { throw none }
    func addMember(peerURLs: [String], asLearner: Bool) async throws(EtcdError) -> (EtcdMember, EtcdMemberList) {
      throw none
    }
    func promote(_ member: EtcdID) async throws(EtcdError) { throw none }
    func remove(_ member: EtcdID) async throws(EtcdError) { throw none }
    func defragment() async throws(EtcdError) { throw none }
    func compact(revision: Int64) async throws(EtcdError) { throw none }
    func snapshot(
      to descriptor: Int32, reader: SnapshotReader?, progress: (@Sendable (Int64, Int64) -> Void)?
    ) async throws(EtcdError) -> EtcdSnapshot { throw none }
    func servedCertificate(verifying: Bool) async throws(EtcdError) -> ServedCertificate { throw none }
    func observe(_ host: HostSpec, hashRevision: Int64?) async -> MemberObservation {
      MemberObservation(of: host, health: .unreachable(none.why))
    }
    func close() async {}
  }

  private let observation = ObservedClusters(states: [.healthy, .healthy]).observation

  @Test func `While clients write, members are compared at their lowest common revision`() async {
    let members = ["infra0": Hashed(1, revision: 20), "infra1": Hashed(2, revision: 18)]
    #expect(HashComparison(await observation.hashed(by: members)) == .equal(hash: 7, revision: 18))
  }

  @Test func `The revisions of a survey that has just ended are not asked for again`() async {
    var fresh = observation
    for index in fresh.members.indices { fresh.members[index].status?.revision = Int64(11 + index) }
    let members = ["infra0": Hashed(1, revision: 20), "infra1": Hashed(2, revision: 18)]
    #expect(HashComparison(await fresh.hashed(by: members, isFresh: true)) == .equal(hash: 7, revision: 11))
  }

  @Test func `Members are asked for their revisions if those of the survey were compacted since`() async {
    var fresh = observation
    for index in fresh.members.indices { fresh.members[index].status?.revision = 11 }
    let members = [
      "infra0": Hashed(1, revision: 20, compacted: 15), "infra1": Hashed(2, revision: 18, compacted: 15),
    ]
    #expect(HashComparison(await fresh.hashed(by: members, isFresh: true)) == .equal(hash: 7, revision: 18))
  }

  @Test
  func
    `If all history is compacted, members are compared at the newest revision, which older ones refuse by number`()
    async
  {
    let members = [
      "infra0": Hashed(1, revision: 20, compacted: 20), "infra1": Hashed(2, revision: 20, compacted: 20),
    ]
    #expect(HashComparison(await observation.hashed(by: members)) == .equal(hash: 7, revision: 20))
    #expect(members["infra0"]?.asked.withLock { $0 } == [0])
  }

  @Test(arguments: [1 << 20, 250 << 20] as [Int64])
  func `Fresh hashes are not those that were stored when the newest revision was compacted`(size: Int64) async {
    var observation = observation
    observation.members[0].status?.databaseSizeInUse = size
    let members = [
      "infra0": Hashed(1, revision: 20, compacted: 20, hashesCompacted: true),
      "infra1": Hashed(2, revision: 20, compacted: 20, hashesCompacted: true, hash: 8),
    ]
    let comparison = HashComparison(await observation.hashed(by: members))
    #expect(comparison == .different(revision: 20, hashes: ["infra0": 7, "infra1": 8]))
  }

  @Test func `A large member that is ahead of the others is hashed only once`() async {
    var observation = observation
    observation.members[0].status?.databaseSizeInUse = 250 << 20
    let members = ["infra0": Hashed(1, revision: 20), "infra1": Hashed(2, revision: 18)]
    _ = await observation.hashed(by: members)
    #expect(members["infra0"]?.asked.withLock { $0 } == [18])
  }

  @Test func `If a member had to compute a hash that it should have stored, no other member is asked`() async {
    let members = ["infra0": Hashed(1, revision: 20), "infra1": Hashed(2, revision: 20)]
    #expect(HashComparison(await observation.hashed(by: members, storedAt: 15)) == .equal(hash: 7, revision: 15))
    let restarted = [
      "infra0": Hashed(1, revision: 20, compacted: 15, hashesCompacted: true), "infra1": Hashed(2, revision: 20),
    ]
    #expect(await observation.hashed(by: restarted, storedAt: 15) == observation)
    #expect(restarted["infra1"]?.asked.withLock { $0 } == [])
  }

  /// The series as etcd 3.5.16, 3.6.14 and 3.7.1 write them.
  private func compactions(of version: String = "3.5.16", requested: Int, indexed: Int, finished: Int) -> Compactions {
    let text = """
      etcd_debugging_mvcc_compact_revision 1.000001307e+09
      etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count \(finished)
      etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds_sum \(223 * indexed)
      etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds_count \(indexed)
      etcd_server_apply_duration_seconds_count{op="Compaction",success="true",version="v3"} \(requested)
      etcd_server_apply_duration_seconds_count{op="Put",success="true",version="v3"} 900
      etcd_server_version{server_version="\(version)"} 1
      """
    return Compactions(metrics: Array(text.utf8))
  }

  @Test func `A member has a stored hash only after a compaction that it has run from start to end`() {
    let done = compactions(requested: 2, indexed: 2, finished: 2)
    #expect(done.hasStoredHash && done.revision == 1_000_001_307 && done.doubt == nil)
    // Restarted; resumed after a restart; under way; too old.
    #expect(!compactions(requested: 0, indexed: 0, finished: 0).hasStoredHash)
    #expect(!compactions(requested: 0, indexed: 1, finished: 1).hasStoredHash)
    #expect(!compactions(requested: 2, indexed: 2, finished: 1).hasStoredHash)
    #expect(!compactions(of: "3.5.4", requested: 2, indexed: 2, finished: 2).hasStoredHash)
    // Refused, or still busy with the index.
    #expect(compactions(requested: 2, indexed: 1, finished: 1).doubt == .milliseconds(446))
  }

  @Test func `A client written before a call was added says that it does not offer it`() async {
    let member = Hashed(1, revision: 1)
    let error = await #expect(throws: EtcdError.self) { try await member.downgrade(.validate, to: Version(3, 5)) }
    #expect(error?.why == "this client does not offer the call")
  }
}
