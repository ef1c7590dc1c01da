import Testing

@testable import QuorateCore

/// Members that are paused and resumed.
@Suite struct PausePlanTests {
  private let base = PlannerInputs()
  private static let record = "/etc/kubernetes/quorate/paused"

  /// A founded cluster; the first member that runs leads.
  ///
  /// - Parameter paused: Hosts whose members were stopped.
  private func input(_ names: [String] = ["a", "b", "c"], paused: [String] = []) -> PlanInput {
    var input = base.input(isFounded: true)
    input.spec.hosts.removeAll { !names.contains($0.name) }
    input.hosts.removeAll { !names.contains($0.host.name) }
    var observation =
      ObservedClusters(states: names.map { paused.contains($0) ? .unreachable : .healthy }).observation
    for (index, name) in names.enumerated() { observation.members[index].host = name }
    input.observation = observation
    for index in input.hosts.indices {
      let isPaused = paused.contains(input.hosts[index].host.name)
      input.hosts[index].isHealthy = !isPaused
      input.hosts[index].service.needsStart = isPaused
      if isPaused {
        input.hosts[index].observed.answers.byKey[Self.record] = .file(base.seen("2026-12-26T09:00:00Z\n"))
      }
      input.hosts[index].service.start = [HostCommand(["start"], summary: "start it")]
      input.hosts[index].service.stop = [HostCommand(["stop"], summary: "stop it")]
    }
    return input
  }

  private func errors(_ plan: Plan) -> [String] { plan.findings.filter { $0.severity == .error }.map(\.code) }

  @Test func `The leader hands over before it is paused, and keeps its data and membership`() throws {
    let plan = Planner(input()).plan(.pauseMember("a"))
    let stage = try #require(plan.stages.first)
    let pausing = ["write \(Self.record)", "stop it"]
    #expect(!plan.isRefused && plan.stages.count == 1, "\(plan.findings)")
    #expect(stage.rollout == .oneAtATime(gate: GateRule()))
    #expect(stage.hosts.map(\.host) == ["a"])
    #expect(stage.hosts.first?.steps.map(\.summary) == ["make another member the leader"] + pausing)
    #expect(!plan.looksAtHealth, "a member is down on purpose afterwards")
    #expect(Planner(input()).plan(.pauseMember("b")).stages.first?.hosts.first?.steps.map(\.summary) == pausing)
  }

  @Test func `A member that hangs on its disk is not waited for, and the disk is named`() {
    let stall = Finding(.error, code: "member.disk-stalled", host: "b", what: "its disk does not complete writes")
    let plan = PauseMember(host: "b", stall: stall).plan(for: input())
    #expect(errors(plan) == ["member.disk-stalled"] && plan.stages.isEmpty)
  }

  @Test func `Before there is a cluster, every operation that needs one says so, not that no member answers`() {
    let requests = [
      PlanRequest.pauseMember("a"), .moveLeader(to: nil), .defragment([], compacting: false), .disarm,
      .removeMember(["c"]),
    ]
    for request in requests {
      #expect(errors(Planner(base.input()).plan(request)) == ["cluster.not-founded"], "\(request)")
    }
  }

  @Test func `A member is not paused if the others would have no quorum`() {
    var one = input(paused: ["b"])
    #expect(errors(Planner(one).plan(.pauseMember("c"))) == ["pause.needed"])
    one.acceptsDowntime = true
    #expect(errors(Planner(one).plan(.pauseMember("c"))) == ["pause.needed"])
    var two = input(["a", "b"])
    #expect(errors(Planner(two).plan(.pauseMember("b"))) == ["pause.needed"])
    two.acceptsDowntime = true
    let accepted = Planner(two).plan(.pauseMember("b"))
    #expect(!accepted.isRefused && !accepted.isEmpty, "\(accepted.findings)")
    #expect(accepted.findings.contains { $0.severity == .warning && $0.why == "the cluster is down until then" })
  }

  @Test func `A paused member is not paused again, and one that runs is not resumed`() {
    let again = Planner(input(paused: ["b"])).plan(.pauseMember("b"))
    #expect(again.isEmpty && !again.isRefused && !again.looksAtHealth, "\(again.findings)")
    let running = Planner(input(paused: ["b"])).plan(.resumeMember("a"))
    #expect(running.isEmpty && !running.isRefused && !running.looksAtHealth, "\(running.findings)")
  }

  @Test func `A member that had to be killed when it was paused is paused, not failing`() {
    var killed = input(paused: ["b"])
    let failing = Finding(.warning, code: "member.failing", host: "b", what: "it ended with status 9")
    killed.hosts[1].service.findings = [failing]
    #expect(Planner(killed).plan(.pauseMember("b")).isEmpty)
    #expect([failing].besidesCauses([.paused("b", since: killed.now, .error)]).isEmpty)
  }

  @Test func `A paused member is started by resume, and by apply`() throws {
    let paused = input(paused: ["b"])
    for request in [PlanRequest.resumeMember("b"), .bootstrap] {
      let plan = Planner(paused).plan(request)
      #expect(plan.stages.map(\.id) == [.starting] && plan.looksAtHealth, "\(plan.findings)")
      let host = try #require(plan.stages.first?.hosts.first)
      #expect(host.host == "b" && host.steps.map(\.summary) == ["start it", "wait until the member is healthy"])
    }
  }

  @Test func `A member whose data is gone is not resumed, whatever other hosts need`() {
    var one = input(paused: ["b"])
    one.findings = [Finding(.error, code: "member.data-lost", host: "c", what: "it has no data")]
    #expect(!Planner(one).plan(.resumeMember("b")).isRefused)
    one.findings = [Finding(.error, code: "member.data-lost", host: "b", what: "it has no data")]
    #expect(errors(Planner(one).plan(.resumeMember("b"))) == ["member.data-lost"])
  }

  @Test func `A request for a verb without its own case can be saved and read back`() throws {
    let request = PlanRequest.pauseMember("a")
    #expect(try JSONCoding.decode(PlanRequest.self, from: try JSONCoding.encode(request)) == request)
    #expect(request.goal.rawValue == "pause-member" && Goal(rawValue: "pause-member") == request.goal)
    let plan = Planner(input()).plan(request)
    #expect(try JSONCoding.decode(Plan.self, from: try JSONCoding.encode(plan)) == plan)
    #expect(request != .pauseMember("b") && request != .resumeMember("a"))
  }
}
