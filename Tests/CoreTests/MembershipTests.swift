import Testing

@testable import QuorateCore

@Suite struct MembershipTests: FiveHosts {
  /// - Parameter withData: The hosts that have data.
  private func membership(
    _ names: [String], others: [String] = [], _ facts: ClusterFacts, withData: [String],
    rebuilding: RebuildRequest? = nil
  ) -> Membership {
    let spec = spec(names)
    var observed: [String: ObservedHost] = [:]
    for host in hosts {
      var answers = ProbeAnswers()
      if withData.contains(host.name) { answers.holdData(host.layout) }
      observed[host.name] = ObservedHost(name: host.name, answers: answers)
    }
    return Membership(
      spec: spec, others: hosts.filter { others.contains($0.name) }, facts: facts, observed: observed,
      rebuilding: rebuilding)
  }

  /// Who joins, and the errors about what they would copy.
  ///
  /// - Parameter hashes: Those of the members that serve. The others of a, b and c have lost their data.
  private func joining(_ hashes: [String: UInt32], rebuilding: String? = nil) throws -> [String] {
    var observation = try facts(["a", "b", "c"], serving: hashes.keys.sorted()).observation
    observation.members.removeLast(2)
    for (index, member) in observation.members.enumerated() {
      guard let hash = hashes[member.host], let id = member.memberID else { continue }
      observation.members[index].hash = EtcdHash(memberID: id, hash: hash, revision: 9, compactRevision: -1)
    }
    let membership = membership(
      ["a", "b", "c"], ClusterFacts(observation), withData: Array(hashes.keys),
      rebuilding: rebuilding.map { RebuildRequest(host: $0, evenIfHealthy: true) })
    return membership.joining.map(\.host) + errors(membership) + membership.unprovenSources(in: observation).map(\.code)
  }

  @Test func `No member joins while the members that it could copy differ`() throws {
    #expect(try joining(["b": 1, "c": 1]) == ["a"])
    #expect(try joining(["b": 1, "c": 2]) == ["a", "etcd.hashes-differ"])
    #expect(try joining(["a": 1, "b": 2, "c": 1], rebuilding: "a") == ["a", "etcd.hashes-differ"])
  }

  @Test func `A member that differs is rebuilt before any other joins`() throws {
    #expect(try joining(["a": 1, "b": 2, "c": 1], rebuilding: "b") == ["b"])
    #expect(try joining(["b": 1, "c": 2], rebuilding: "c") == ["c", "a"])
  }

  @Test func `An existing learner leaves, or gets its vote, before other members join or leave`() throws {
    let lost = try membership(
      ["a", "b", "c"], facts(["a", "b", "c", "d"], serving: ["a", "c"], learners: ["d"]), withData: ["a", "c"])
    #expect(lost.removing.map(\.member.name) == ["d", "b"])
    let waiting = try membership(
      ["e", "a", "b", "c", "d"], facts(["a", "b", "c", "d"], serving: ["a", "b", "c"], learners: ["d"]),
      withData: ["a", "b", "c", "d"])
    #expect(waiting.joining.map(\.host) == ["d", "e"])
  }

  @Test func `If hosts and members match, no member joins or leaves`() throws {
    let same = try membership(
      ["a", "b", "c"], facts(["a", "b", "c"], serving: ["a", "b"]), withData: ["a", "b", "c"])
    #expect(same.isSettled && same.findings.isEmpty)
  }

  @Test func `A new host joins with the member list of that moment`() throws {
    let more = try membership(
      ["a", "b", "c", "d", "e"], facts(["a", "b", "c"], serving: ["a", "b", "c"]), withData: ["a", "b", "c"])
    #expect(more.joining.map(\.host) == ["d", "e"])
    #expect(more.joining.map { $0.members.map(\.name) } == [["a", "b", "c", "d"], ["a", "b", "c", "d", "e"]])
    #expect(more.removing.isEmpty && more.leaving.isEmpty)
    #expect(
      more.findings.map(\.what) == [
        "After adding d, there are four voters. One may fail.", "After adding e, there are five voters. Two may fail.",
      ])
  }

  @Test func `A member whose data was deleted while it ran joins again, even though it still serves`() throws {
    let wiped = try membership(
      ["a", "b", "c"], facts(["a", "b", "c"], serving: ["a", "b", "c"]), withData: ["a", "b"])
    #expect(wiped.removing.isEmpty && wiped.joining.map(\.host) == ["c"] && errors(wiped).isEmpty)
    #expect(wiped.joining.map(\.replaces?.reason) == [.dataLost])
  }

  @Test func `Advice that leaves one voter says so`() throws {
    let steps = HostSteps(host: "b", steps: [.etcd(.remove(try #require(EtcdID(2)), name: "b"))])
    #expect(steps.acceptingDowntime.hasSuffix("one voter is left then. If it fails, the cluster is down"))
  }

  @Test func `Of members that serve without their data, at most one is out at a time`() throws {
    let wiped = try membership(["a", "b", "c"], facts(["a", "b", "c"], serving: ["a", "b", "c"]), withData: ["a"])
    #expect(wiped.removing.isEmpty && wiped.joining.map(\.replaces?.member.name) == ["b", "c"])
    let two = "two voters are left. If one fails, the cluster is down."
    #expect(
      wiped.findings.map(\.what) == [
        "After removing b, \(two)", "After adding b, there are three voters. One may fail.", "After removing c, \(two)",
        "After adding c, there are three voters. One may fail.",
      ])
  }

  @Test func `Members that are down leave first, and those that serve leave last`() throws {
    let dead = try membership(
      ["a", "b", "d"], others: ["c"], facts(["a", "b", "c"], serving: ["a", "b"]), withData: ["a", "b", "c"])
    #expect(dead.removing.map(\.member.name) == ["c"] && dead.leaving.isEmpty)
    #expect(dead.joining.map { $0.members.map(\.name) } == [["a", "b", "d"]])
    let live = try membership(
      ["a", "b", "d"], others: ["c"], facts(["a", "b", "c"], serving: ["a", "b", "c"]), withData: ["a", "b", "c"])
    #expect(live.removing.isEmpty && live.leaving.map(\.member.name) == ["c"])
    #expect(Set(live.joining[0].members.map(\.name)) == ["a", "b", "c", "d"])
  }

  @Test func `A member without its data leaves and joins again`() throws {
    let wiped = try membership(["a", "b", "c"], facts(["a", "b", "c"], serving: ["a", "b"]), withData: ["a", "b"])
    #expect(wiped.removing.map(\.reason) == [.dataLost])
    #expect(wiped.joining == [Membership.Joining(host: "c", setsDataAside: false, members: wiped.joining[0].members)])
    #expect(errors(wiped).isEmpty)
  }

  @Test func `A data folder without a log contains no data, and its remains are set aside`() throws {
    var seen = ObservedHost(name: "c")
    seen.answers.holdData(HostLayout())
    #expect(seen.hasData(HostLayout()))
    // What `rm -rf member/*/*` leaves.
    seen.answers.byKey[HostLayout().walFolder + "/"] = .folder([])
    #expect(!seen.hasData(HostLayout()))
    let emptied = try Membership(
      spec: spec(["a", "b", "c"]), others: [], facts: facts(["a", "b", "c"], serving: ["a", "b"]),
      observed: ["c": seen])
    #expect(emptied.removing.map(\.reason) == [.dataLost])
    #expect(emptied.joining.map(\.setsDataAside) == [true])
    seen.answers.byKey[HostLayout().databaseFile] = .file(ObservedFile(kind: .regular, mode: 0o600))
    #expect(!seen.hasData(HostLayout()) && seen.hasDatabase(HostLayout()))
  }

  @Test func `Two of three members without their data are not repaired`() throws {
    let lost = try membership(["a", "b", "c"], facts(["a", "b", "c"], serving: ["a"]), withData: ["a"])
    // As if it served. Without the others, it cannot.
    #expect(errors(lost) == ["members.quorum"])
  }

  @Test func `A removal that leaves no quorum is refused with the numbers`() throws {
    let four = try membership(
      ["a", "b"], others: ["c", "d"], facts(["a", "b", "c", "d"], serving: ["a", "c", "d"]),
      withData: ["a", "b", "c", "d"])
    #expect(errors(four) == ["members.quorum"])
    #expect(
      four.findings.contains {
        $0.what == "d cannot be removed now: without it the cluster is down"
          && $0.why == "of the 2 voters that are left, 1 serves, and the quorum is 2"
      })
  }

  @Test func `A damaged member is rebuilt, and a healthy one only if that is asked for explicitly`() throws {
    let all = ["a", "b", "c"]
    func rebuilding(_ serving: [String], evenIfHealthy: Bool = false) throws -> Membership {
      try membership(
        all, facts(all, serving: serving), withData: all,
        rebuilding: RebuildRequest(host: "c", evenIfHealthy: evenIfHealthy))
    }
    let damaged = try rebuilding(["a", "b"])
    #expect(damaged.removing.map(\.reason) == [.rebuilt] && errors(damaged).isEmpty)
    #expect(damaged.joining.map(\.host) == ["c"] && damaged.joining.map(\.setsDataAside) == [true])
    let healthy = try rebuilding(all)
    #expect(healthy.isSettled && healthy.findings.map(\.code) == ["members.healthy"])
    #expect(healthy.findings.first?.fix.contains("quorate member rebuild c --even-if-healthy") == true)
    let asked = try rebuilding(all, evenIfHealthy: true)
    #expect(asked.joining.map(\.replaces?.reason) == [.rebuilt] && errors(asked).isEmpty)
    let alone = try rebuilding(["a"])
    #expect(errors(alone) == ["members.quorum"])
    #expect(alone.findings.contains { $0.fix.contains("quorate restore") })
  }

  @Test
  func
    `Repeating a rebuild that was cut off in its last check reports a healthy member, not a failure`()
    throws
  {
    let all = ["a", "b", "c"]
    let done = try membership(all, facts(all, serving: all), withData: all, rebuilding: RebuildRequest(host: "c"))
    #expect(done.isSettled && errors(done).isEmpty)
    #expect(done.findings.map(\.what) == ["c is healthy, and is not rebuilt"])
  }

  @Test func `A learner left by a rebuild is continued with, not started again`() throws {
    let all = ["a", "b", "c"]
    let under = try membership(
      all, facts(all, serving: ["a", "b"], learners: ["c"]), withData: all, rebuilding: RebuildRequest(host: "c"))
    #expect(under.removing.isEmpty && under.joining.map(\.host) == ["c"] && under.joining[0].setsDataAside == false)
  }

  @Test func `A corrupt member's alarm ends when it is rebuilt, and blocks nothing`() throws {
    let all = ["a", "b", "c"]
    let alarm = EtcdAlarm(.corrupt, memberID: EtcdID(3))
    let corrupt = try membership(
      all, facts(all, serving: all, alarms: [alarm]), withData: all, rebuilding: RebuildRequest(host: "c"))
    #expect(corrupt.curedAlarms == [alarm] && errors(corrupt).isEmpty)
    #expect((corrupt.removing + corrupt.joining.compactMap(\.replaces)).map(\.member.name) == ["c"])
  }

  @Test func `A host whose member was removed but not stopped does not count as finished`() throws {
    let facts = try facts(["a", "b", "d"], serving: ["a", "b", "d"])
    var seen = ObservedHost(name: "c")
    seen.answers.holdData(HostLayout())
    func left(by cluster: String?) throws -> [String] {
      let record = MemberRecord(cluster: "prod", member: "c", token: "t0", clusterID: cluster, memberID: "3")
      seen.answers.byKey[HostLayout().memberRecord] = .file(
        ObservedFile(kind: .regular, mode: 0o600, content: record.json))
      return Membership(
        spec: spec(["a", "b", "d"]), others: hosts.filter { $0.name == "c" }, facts: facts, observed: ["c": seen]
      ).leftRunning.map(\.name)
    }
    #expect(try left(by: facts.clusterID?.description) == ["c"])
    #expect(try left(by: "another") == [] && left(by: nil) == [])
  }

  @Test func `A learner that is joining continues, and one without a host is removed`() throws {
    let under = try membership(
      ["a", "b", "c", "d"], facts(["a", "b", "c", "d"], serving: ["a", "b", "c"], learners: ["d"]),
      withData: ["a", "b", "c", "d"])
    #expect(under.joining.map(\.host) == ["d"] && under.joining[0].setsDataAside == false)
    let stray = try membership(
      ["a", "b", "c"], facts(["a", "b", "c", "d"], serving: ["a", "b", "c"], learners: ["d"]),
      withData: ["a", "b", "c"])
    #expect(stray.removing.map(\.member.name) == ["d"] && errors(stray).isEmpty)
  }

  @Test func `Data from an earlier membership is set aside before the host joins`() throws {
    let back = try membership(
      ["a", "b", "c", "d"], facts(["a", "b", "c"], serving: ["a", "b", "c"]), withData: ["a", "b", "c", "d"])
    #expect(back.joining.map(\.setsDataAside) == [true])
  }

  @Test func `A joining member's manifest has the current members, and its start may take as long as its data needs`()
    throws
  {
    let written = """
          - --initial-cluster=a=https://10.0.0.1:2380,d=https://10.0.0.4:2380
          startupProbe:
            failureThreshold: 24
      """
    let file = DesiredFile(
      path: "/etc/kubernetes/manifests/etcd.yaml", mode: 0o600,
      text: written.replacing("      startupProbe", with: "    startupProbe"))
    let list = "a=https://10.0.0.1:2380,d=https://10.0.0.4:2380"
    let joined = file.joining((list, list + ",c=https://10.0.0.3:2380"), startSeconds: 1_234)
    let text = String(decoding: try #require(joined.givenBytes), as: UTF8.self)
    #expect(
      text.contains("--initial-cluster=\(list),c=https://10.0.0.3:2380\n") && text.contains("failureThreshold: 124"))
    #expect(file.joining((list, list), startSeconds: 200) == file)
    #expect(MembershipStages.catchUpSeconds(databaseSize: 8 << 30) == 240 + 4096)
  }
}
