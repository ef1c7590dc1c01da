import Testing

@testable import QuorateCore

/// Clusters whose founding was not finished.
@Suite struct HalfFoundedTests: FiveHosts {
  /// What is known about a cluster of these hosts if no record says that its founding was completed.
  ///
  /// - Parameters:
  ///   - recorded: The hosts that have a record.
  ///   - withData: The hosts that have data.
  private func identity(
    _ names: [String], _ facts: ClusterFacts, recorded: [String], withData: [String]
  ) -> ClusterIdentity {
    let spec = spec(names)
    var observed: [String: ObservedHost] = [:]
    var records: [String: MemberRecord] = [:]
    for host in spec.hosts {
      var answers = ProbeAnswers()
      if withData.contains(host.name) { answers.holdData(host.layout) }
      if recorded.contains(host.name) {
        let record = MemberRecord(cluster: "prod", member: host.name, token: "t0")
        records[host.name] = record
        answers.byKey[host.layout.memberRecord] = .file(ObservedFile(kind: .regular, mode: 0o600, content: record.json))
      }
      observed[host.name] = ObservedHost(name: host.name, answers: answers)
    }
    var identity = ClusterIdentity(spec: spec, records: records, newToken: "t1")
    identity.recognizeCluster(spec, observed, facts)
    return identity
  }

  @Test func `A cluster whose founding was not finished is not founded again with other hosts`() throws {
    let alone = try facts(["a"], serving: ["a"])
    let grown = identity(["a", "b", "c"], alone, recorded: ["a"], withData: ["a"])
    let cluster = try #require(EtcdID(99))
    #expect(grown.phase == .existing && grown.clusterID == cluster.description && grown.token == "t0")
    let silent = identity(["a", "b", "c"], try facts([], serving: []), recorded: ["a"], withData: ["a"])
    #expect(silent.findings.map(\.code) == ["cluster.half-founded"])
  }

  /// The findings if `c` could not start at its old address, and the configuration now has another one.
  ///
  /// - Parameter serving: The members that answer.
  private func corrected(serving: [String]) throws -> (identity: ClusterIdentity, membership: Membership) {
    let names = ["a", "b", "c"]
    var spec = spec(names)
    spec.hosts[2].address = try #require(IPAddress("10.9.9.9"))
    var observation = try facts(names, serving: serving, neverStarted: ["c"]).observation
    observation.members[2] = MemberObservation(of: spec.hosts[2], health: .unreachable("nobody listens"))
    var observed: [String: ObservedHost] = [:]
    var records: [String: MemberRecord] = [:]
    let began = hosts.prefix(3).map { "\($0.name)=\($0.peerURL)" }.joined(separator: ",")
    for host in spec.hosts {
      let record = MemberRecord(cluster: "prod", member: host.name, token: "t0")
      records[host.name] = record
      var answers = ProbeAnswers([
        host.layout.memberRecord: .file(ObservedFile(kind: .regular, mode: 0o600, content: record.json)),
        host.layout.staticPodManifest: .file(
          ObservedFile(kind: .regular, mode: 0o600, content: Array("    - --initial-cluster=\(began)\n".utf8))),
      ])
      if host.name != "c" { answers.holdData(host.layout) }
      observed[host.name] = ObservedHost(name: host.name, answers: answers)
    }
    let known = ClusterFacts(observation)
    var identity = ClusterIdentity(spec: spec, records: records, newToken: "t1")
    identity.recognizeCluster(spec, observed, known)
    return (identity, Membership(spec: spec, others: [], facts: known, observed: observed))
  }

  @Test func `A half-founded cluster with a wrong address works after the address is corrected`() throws {
    let (identity, membership) = try corrected(serving: ["a", "b"])
    #expect(identity.phase == .existing && identity.findings.isEmpty)
    #expect(membership.removing.map(\.host.name) == ["c"] && membership.joining.map(\.host) == ["c"])
    #expect(membership.joining.first?.members.last?.address.description == "10.9.9.9")
    #expect(errors(membership).isEmpty)
  }

  @Test func `If members never found each other at their old addresses, the error says how to continue`() throws {
    let identity = try corrected(serving: []).identity
    #expect(identity.phase == .founding)
    let finding = try #require(identity.findings.first)
    #expect(finding.severity == .error && finding.code == "cluster.half-founded")
    #expect(
      finding.what == "a has data of a cluster that was created with other addresses: c at 10.0.0.3:2380")
    #expect(finding.fix.contains("quorate reset, which keeps the data"))
  }

  @Test func `A member that lost its data before founding was finished is not founded again`() throws {
    let members = try facts(["a", "b", "c"], serving: ["a", "b"])
    let lost = identity(["a", "b", "c"], members, recorded: ["a", "b"], withData: ["a", "b"])
    #expect(lost.phase == .existing)
  }

  @Test(arguments: [["a"], ["a", "b"]])
  func `A founding that ended with some members up is continued, and no quorum is called lost`(
    _ started: [String]
  ) throws {
    let others = ["a", "b", "c"].filter { !started.contains($0) }
    // A member that waits for the others lists them, but has not yet told them its own client URLs.
    let unknown = started.count == 1 ? ["a", "b", "c"] : others
    let members = try facts(["a", "b", "c"], serving: started, neverStarted: unknown)
    let same = identity(["a", "b", "c"], members, recorded: ["a", "b", "c"], withData: started)
    #expect(same.phase == .founding && same.findings.isEmpty)
  }

  @Test func `An interrupted founding is continued`() throws {
    let members = try facts(["a", "b", "c"], serving: ["a", "b", "c"])
    for (answers, withData) in [(members, ["a", "b", "c"]), (try facts([], serving: []), ["a"])] {
      let same = identity(["a", "b", "c"], answers, recorded: ["a", "b", "c"], withData: withData)
      #expect(same.phase == .founding && same.findings.isEmpty)
    }
    #expect(identity(["a", "b"], try facts([], serving: []), recorded: [], withData: []).findings.isEmpty)
  }
}
