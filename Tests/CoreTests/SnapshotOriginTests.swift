import Testing

@testable import QuorateCore
@testable import QuorateEtcdAPI

/// Whose data a restore may put on the hosts.
@Suite struct SnapshotOriginTests {
  private let hosts = PlannerInputs().input().spec.hosts
  private var here: [[String]] { hosts.map { [$0.peerURL] } }
  private let elsewhere = (1...3).map { ["https://10.9.0.\($0):2380"] }

  private func verdict(_ origin: SnapshotOrigin, into lineage: [String], isUnwritten: Bool = false) -> [Finding
    .Severity]
  {
    let target = SnapshotOrigin.Target(
      hosts: hosts, lineage: lineage, memberIDs: [ObservedClusters.id(1)], isUnwritten: isUnwritten)
    return origin.findings(restoringInto: target).map(\.severity)
  }

  @Test func `A snapshot of another cluster with the same name is refused, even on the same addresses`() {
    for urls in [here, elsewhere] {
      var origin = SnapshotOrigin(lineage: ["b"], urls: urls)
      #expect(verdict(origin, into: ["a"]) == [.error])
      #expect(verdict(origin, into: ["a", "b"]) == [], "a restore gives a cluster another id")
      #expect(
        verdict(SnapshotOrigin(lineage: ["b", "a"], urls: urls), into: ["a"]) == [.error], "a copy is another cluster")
      origin.allowsOtherCluster = true
      #expect(verdict(origin, into: ["a"]) == [] && origin.predecessors == [])
    }
  }

  @Test func `A cluster that was founded empty on the same hosts takes their backup, with a warning`() {
    #expect(verdict(SnapshotOrigin(lineage: ["b"], urls: here), into: ["a"], isUnwritten: true) == [.warning])
    #expect(verdict(SnapshotOrigin(lineage: ["b"], urls: elsewhere), into: ["a"], isUnwritten: true) == [.error])
  }

  @Test func `Without a record, the members say whose snapshot it is`() {
    var origin = SnapshotOrigin(lineage: [], urls: elsewhere)
    #expect(verdict(origin, into: ["a"]) == [.error])
    #expect(verdict(SnapshotOrigin(lineage: [], urls: here), into: ["a"]) == [.warning])
    #expect(verdict(origin, into: ["a"], isUnwritten: true) == [.warning], "an empty cluster is like blank hosts")
    origin.memberIDs = [ObservedClusters.id(1)]
    #expect(verdict(origin, into: ["a"]) == [])
  }

  @Test func `Blank hosts take any snapshot, unless the store knows that another cluster was on them`() {
    var origin = SnapshotOrigin(lineage: ["b"], urls: elsewhere)
    #expect(verdict(origin, into: []) == [])
    #expect(verdict(SnapshotOrigin(lineage: [], urls: elsewhere), into: []) == [.warning])
    origin.expectedClusterID = "a"
    #expect(verdict(origin, into: []) == [.error])
    origin.memberURLs = here
    #expect(verdict(origin, into: []) == [.error], "the same addresses may be those of another network")
  }
}

extension SnapshotOrigin {
  /// A snapshot of a cluster whose members have these peer URLs.
  init(lineage: [String], urls: [[String]] = []) {
    let members = urls.map { SnapshotMember(name: "", peerURLs: $0) }
    self.init(
      SnapshotContents(hash: 1, revision: 1, keys: 1, size: 1, members: members, isAuthenticationEnabled: false), nil,
      allowsOtherCluster: false)
    self.lineage = lineage
  }
}
