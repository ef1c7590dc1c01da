import Testing

@testable import QuorateCore
@testable import QuorateEtcdAPI

/// Snapshots of several clusters with the same name in one folder.
@Suite struct SnapshotSeriesTests {
  private let spec = PlannerInputs().input().spec

  /// - Parameters:
  ///   - day: When it was taken.
  ///   - addresses: The last numbers of its members' addresses. The configuration has 1, 2 and 3.
  ///   - former: The clusters that its cluster replaced.
  private func record(
    _ cluster: String, day: Int, _ addresses: [Int], after former: [String]? = nil
  ) throws -> SnapshotRecord {
    let members = addresses.map { SnapshotMember(name: "m\($0)", peerURLs: ["https://10.0.0.\($0):2380/"]) }
    let id = try #require(EtcdID(1))
    var record = SnapshotRecord(
      TakenSnapshot(
        host: "a", status: EtcdMemberStatus(memberID: id, clusterID: id, leaderID: id, version: "3.4.13"),
        formerClusterIDs: former, snapshot: EtcdSnapshot(bytes: 1, sha256: ""),
        contents: SnapshotContents(
          hash: 1, revision: 1, keys: 1, size: 1, members: members, isAuthenticationEnabled: false)),
      cluster: "prod", at: Instant(secondsSinceEpoch: Int64(day) * 86_400), through: nil, storedBytes: 1)
    record.clusterID = cluster
    return record
  }

  @Test func `Two clusters with the same name are two series`() throws {
    let (own, other) = (try record("a", day: 1, [1, 2, 3]), try record("b", day: 2, [7, 8, 9]))
    let series = SnapshotSeries(of: spec, among: [other, own])
    #expect(series.contains(own) && !series.contains(other))
  }

  @Test func `A series continues after its cluster is restored`() throws {
    let before = try record("a", day: 1, [1, 2, 3])
    let restored = try record("b", day: 2, [1, 2], after: ["a"])
    let series = SnapshotSeries(of: spec, among: [before, restored])
    #expect(series.contains(before) && series.contains(restored))
  }

  @Test func `A snapshot that is not known to be from this cluster is not in its series, even from the same hosts`()
    throws
  {
    let (before, fresh) = (try record("a", day: 1, [1, 2, 3]), try record("b", day: 2, [1, 2, 3]))
    let series = SnapshotSeries(of: spec, among: [before, fresh])
    #expect(series.contains(fresh) && !series.contains(before))
  }

  @Test func `After a restore by etcd 3.4 onto new hosts, the former members in a snapshot do not hide the cluster`()
    throws
  {
    let restored = try record("b", day: 2, [7, 8, 9, 1, 2, 3])
    #expect(SnapshotSeries(of: spec, among: [try record("a", day: 1, [7, 8, 9]), restored]).clusterIDs == ["b"])
    // The cluster that it was copied from keeps its own.
    #expect(SnapshotSeries(of: spec, among: [try record("c", day: 1, [1, 2, 3]), restored]).clusterIDs == ["c"])
  }

  @Test func `A cluster is recognised by most of its members, and not at all if it now has other hosts`() throws {
    let replaced = try record("a", day: 1, [2, 3, 4])
    #expect(SnapshotSeries(of: spec, among: [replaced]).contains(replaced))
    for addresses in [[3, 4, 5], []] {
      let unknown = try record("a", day: 1, addresses)
      #expect(!SnapshotSeries(of: spec, among: [unknown]).contains(unknown))
    }
  }
}
