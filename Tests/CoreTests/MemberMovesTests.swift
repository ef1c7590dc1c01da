import Testing

@testable import QuorateCore

/// Members whose address or data folder the configuration changes.
@Suite struct MemberMovesTests {
  private let inputs = PlannerInputs()

  /// A cluster with the members `a`, `b` and `c`, which serve.
  private func observation(_ hosts: [HostSpec], silent: [String] = []) throws -> ClusterObservation {
    let cluster = try #require(EtcdID(99))
    let members = try hosts.enumerated().map { index, host in
      EtcdMember(
        id: try #require(EtcdID(UInt64(index + 1))), name: host.name, peerURLs: [host.peerURL],
        clientURLs: [host.clientURL])
    }
    return ClusterObservation(
      members: zip(hosts, members).map { host, member in
        guard !silent.contains(host.name) else { return MemberObservation(of: host, health: .unreachable("it is off")) }
        return MemberObservation(
          of: host, health: .healthy,
          memberList: EtcdMemberList(
            header: EtcdAnswerHeader(clusterID: cluster, memberID: member.id), members: members),
          status: EtcdMemberStatus(memberID: member.id, clusterID: cluster, leaderID: members[0].id, version: "3.4.13"))
      })
  }

  private func moved(_ names: [String], in spec: ClusterSpec) -> ClusterSpec {
    var spec = spec
    for index in spec.hosts.indices where names.contains(spec.hosts[index].name) {
      spec.hosts[index].address = IPAddress("10.9.9.\(index + 1)") ?? .loopbackV4
    }
    return spec
  }

  @Test func `One member's new address is a normal plan, and new addresses for all at once are refused with advice`()
    throws
  {
    let spec = inputs.input(isFounded: true).spec
    let facts = ClusterFacts(try observation(spec.hosts))
    var one = MemberMoves()
    one.findAddresses(moved(["c"], in: spec), facts, [:])
    #expect(one.addresses == ["c"] && one.findings.isEmpty)
    var all = MemberMoves()
    all.findAddresses(moved(["a", "b", "c"], in: spec), facts, [:])
    let finding = try #require(all.findings.first)
    #expect(finding.severity == .error && finding.what == "a, b, c cannot all change address or port at once")
    #expect(finding.fix.contains("run quorate apply, then change the next"))
  }

  @Test func `If no member answers, the files show which one has another address`() throws {
    let spec = inputs.input(isFounded: true).spec
    var observed: [String: ObservedHost] = [:]
    for host in spec.hosts {
      observed[host.name] = ObservedHost(name: host.name)
      observed[host.name]?.answers.byKey[host.layout.staticPodManifest] = .file(
        inputs.seen("    - --initial-advertise-peer-urls=\(host.peerURL)\n"))
    }
    let silent = ClusterFacts(try observation(spec.hosts, silent: ["a", "b", "c"]))
    var moves = MemberMoves()
    moves.findAddresses(moved(["a", "b", "c"], in: spec), silent, observed)
    #expect(moves.addresses.count == 3 && !moves.findings.isEmpty)
    var same = MemberMoves()
    same.findAddresses(spec, silent, observed)
    #expect(same.addresses.isEmpty)
  }

  /// The steps of the stage that brings members up to date, by host.
  private func update(_ input: PlanInput) throws -> (stage: Stage, steps: [String: [Step]]) {
    let plan = Planner(input).plan(.bootstrap)
    let stage = try #require(plan.stages.first { $0.id == .update }, "\(plan)")
    return (stage, Dictionary(uniqueKeysWithValues: stage.hosts.map { ($0.host, $0.steps) }))
  }

  @Test func `The others get a member's new address before it restarts there`() throws {
    var input = inputs.input(isFounded: true)
    input.moves.addresses = ["c"]
    input.hosts[2].observed.answers.byKey[HostLayout().staticPodManifest] = .file(inputs.seen("old manifest"))
    input.hosts[2].service.restart = [HostCommand(["restart"])]
    let (stage, steps) = try update(input)
    guard case .oneAtATime = stage.rollout else {
      Issue.record("\(stage.rollout)")
      return
    }
    let own = try #require(steps["c"])
    let told = try #require(own.firstIndex(of: .etcd(.updatePeer(host: "c", peerURL: "https://10.0.0.3:2380"))))
    let written = try #require(own.firstIndex { $0.writes(HostLayout().staticPodManifest) })
    #expect(told < written && steps.count == 1)
  }

  @Test func `A member whose address changes comes first, because it keeps the gate closed for the others`() throws {
    var input = inputs.input(isFounded: true)
    (input.moves.addresses, input.moves.unasked) = (["c"], ["c"])
    for index in input.hosts.indices {
      input.hosts[index].observed.answers.byKey[HostLayout().staticPodManifest] = .file(inputs.seen("old manifest"))
    }
    #expect(try update(input).stage.hosts.map(\.host) == ["c", "a", "b"])
  }

  @Test func `A changed data folder moves the data one member at a time, and no member leaves the cluster`() throws {
    var input = inputs.input(isFounded: true)
    for index in [1, 2] {
      let name = input.hosts[index].host.name
      input.moves.data[name] = MemberMoves.Data(folder: "/old", stop: [HostCommand(["stop"])])
      input.hosts[index].service.start = [HostCommand(["start"])]
      input.hosts[index].observed.answers.byKey[HostLayout().staticPodManifest] = .file(inputs.seen("--data-dir=/old"))
    }
    let (stage, steps) = try update(input)
    guard case .oneAtATime = stage.rollout else {
      Issue.record("\(stage.rollout)")
      return
    }
    #expect(steps.keys.sorted() == ["b", "c"])
    for own in steps.values {
      let commands = own.compactMap { step in
        if case .execute(let command) = step {
          command.summary.isEmpty ? command.arguments.first : command.summary
        } else {
          nil
        }
      }
      #expect(
        commands.suffix(4) == [
          "check that /var/lib/etcd has room for the data", "stop", "move the data from /old to /var/lib/etcd", "start",
        ], "\(commands)")
      #expect(!own.contains { if case .etcd = $0 { true } else { false } })
    }
  }

  @Test func `A member joins only while every voter serves, and one that does not is named at once`() throws {
    var input = inputs.input(isFounded: true)
    let hosts = input.spec.hosts
    let new = HostSpec(name: "d", address: IPAddress("10.0.0.4") ?? .loopbackV4)
    input.observation = try observation(hosts, silent: ["b"])
    input.hosts[1].isHealthy = false
    input.spec.hosts.append(new)
    input.membership = Membership(spec: input.spec, others: [], facts: ClusterFacts(input.observation), observed: [:])
    let plan = Planner(input).plan(.addMember(["d"]))
    let finding = try #require(plan.findings.first { $0.code == "members.voter-down" }, "\(plan.findings)")
    #expect(plan.isRefused && finding.host == "b")
    #expect(finding.fix.contains("quorate member rebuild b"))
    // The quorum is lost, so this may be the last copy of the data.
    input.observation = try observation(hosts, silent: ["b", "c"])
    let lost = try #require(Planner(input).plan(.addMember(["d"])).findings.first { $0.code == "members.voter-down" })
    #expect(lost.fix.contains("quorate restore") && !lost.fix.contains("quorate member"), "\(lost)")
    // If the member only needs a start, that comes first.
    input.hosts[1].service.needsStart = true
    #expect(!Planner(input).plan(.addMember(["d"])).isRefused)
    // A new member cannot replace one that serves either.
    var replacing = inputs.input(isFounded: true)
    replacing.observation = input.observation
    replacing.hosts[1].isHealthy = false
    replacing.hosts.removeLast()
    replacing.spec.hosts[2] = new
    replacing.otherHosts = [hosts[2]]
    replacing.membership = Membership(
      spec: replacing.spec, others: replacing.otherHosts, facts: ClusterFacts(input.observation), observed: [:])
    let refused = Planner(replacing).plan(.replaceMember("c", with: "d"))
    #expect(refused.isRefused && refused.findings.first { $0.code == "members.voter-down" }?.host == "b")
  }

  @Test func `The plan says that a changed port cuts off clients`() throws {
    var input = inputs.input(isFounded: true)
    input.observation = try observation(input.spec.hosts)
    input.spec.hosts[2].ports.client = 12379
    input.hosts[2].host = input.spec.hosts[2]
    input.hosts[2].observed.answers.byKey[HostLayout().staticPodManifest] = .file(inputs.seen("old manifest"))
    let warning = Planner(input).plan(.bootstrap).findings.first { $0.code == "members.client-endpoint" }
    #expect(
      warning?.what
        == "clients that use https://10.0.0.3:2379 are cut off: c answers on https://10.0.0.3:12379 afterwards")
  }

  @Test func `A member at another port than the configured one is reported with the key to correct`()
    async throws
  {
    let spec = inputs.input(isFounded: true).spec
    let members = spec.hosts.enumerated().map { index, host in
      #"{"ID":"\#(index + 1)","name":"\#(host.name)","peerURLs":["\#(host.peerURL)"],"clientURLs":["\#(host.clientURL)"]}"#
    }
    var observed: [String: ObservedHost] = [:]
    for (index, host) in spec.hosts.enumerated() {
      let header = #""header":{"cluster_id":"1","member_id":"\#(index + 1)"}"#
      let record = MemberRecord(
        cluster: spec.name, member: host.name, token: "t0", clusterID: "1", memberID: "\(index + 1)",
        serviceManager: "s")
      func http(_ text: String) -> ProbeAnswer { .http(status: 200, body: Array(text.utf8)) }
      observed[host.name] = ObservedHost(
        name: host.name,
        answers: ProbeAnswers([
          host.layout.memberRecord: .file(inputs.seen(String(decoding: record.json, as: UTF8.self))),
          "etcd:/health": http(#"{"health":"true"}"#),
          "etcd:/v3/cluster/member/list": http("{\(header),\"members\":[\(members.joined(separator: ","))]}"),
          "etcd:/v3/maintenance/status": http("{\(header),\"version\":\"3.4.13\",\"leader\":\"1\"}"),
        ]))
    }
    func findings(_ spec: ClusterSpec) async throws -> [Finding] {
      let survey = ClusterSurvey(observed: observed, failures: [])
      return try await PlanPreparation(ClusterRun.quiet(spec).assessment).input(
        of: survey, for: .renew(RenewalRequest())
      ).findings
    }
    #expect(try await !findings(spec).contains { $0.code.hasPrefix("etcd.") })
    var wrong = spec
    wrong.hosts[2].ports.peer = 12380
    let finding = try #require(try await findings(wrong).first { $0.code == "etcd.member-peer-url" })
    #expect(finding.severity == .error && finding.host == "c")
    #expect(finding.fix.contains("correct its address or `ports.peer`"))
  }
}
