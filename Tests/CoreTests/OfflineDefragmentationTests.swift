import Testing

@testable import QuorateCore

/// Which members are stopped for a defragmentation.
@Suite struct OfflineDefragmentationTests {
  private let stop = HostCommand(["stop"])
  private let start = HostCommand(["start"])

  private func input(size: Int64 = 250 << 20, version: String = "3.6.14", alarm: Bool = false) -> PlanInput {
    var input = PlannerInputs().input(isFounded: true)
    input.observation = ObservedClusters(states: [.healthy, .healthy, .healthy], alarm: alarm).observation
    for (index, host) in input.spec.hosts.enumerated() {
      input.observation.members[index].host = host.name
      input.observation.members[index].status?.databaseSizeInUse = size
      input.observation.members[index].status?.version = version
      input.hosts[index].service = ServiceReply(start: [start], stop: [stop])
      let record = MemberRecord(cluster: "c", member: host.name, token: "t", serviceManager: "process")
      input.hosts[index].observed.answers.byKey[host.layout.memberRecord] = .file(
        ObservedFile(kind: .regular, content: record.json))
    }
    return input
  }

  private func plan(_ input: PlanInput, offline: Bool? = nil, tool: OfflineDefragmentation.Tool = .found) -> Plan {
    Defragment(hosts: ["b"], compacting: false, isOffline: offline, tools: ["b": tool]).plan(for: input)
  }

  private func isOffline(_ plan: Plan) -> Bool { plan.stages.last?.hosts.first?.steps.first == .execute(stop) }

  private func finding(_ code: String, in plan: Plan) -> Finding? { plan.findings.first { $0.code == code } }

  @Test func `A member with a large database is stopped, so that its clients do not wait`() throws {
    let turn = try #require(plan(input()).stages.last?.hosts.first)
    #expect(turn.steps.prefix(3).map(\.summary) == ["stop", "defragment the stopped member's database", "start"])
    // The leader is moved away before such steps.
    #expect(turn.steps.contains(where: \.stopsMember) && turn.undo.first == .execute(start))
    #expect(!isOffline(plan(input(size: 20 << 20))) && isOffline(plan(input(size: 20 << 20), offline: true)))
    #expect(!isOffline(plan(input(), offline: false)))
  }

  @Test func `What a power cut leaves of a defragmentation is removed by the next one, and by apply`() {
    var input = input()
    input.hosts[1].observed.answers.byKey["/var/lib/etcd/"] = .folder(["member", "quorate-defrag"])
    let removal = Step.discardStaged(folder: "/var/lib/etcd/quorate-defrag")
    #expect(plan(input, offline: false).stages.last?.hosts.first?.steps.first == removal)
    #expect(Planner(input).bootstrap().stages.first?.hosts.first?.steps == [removal])
  }

  @Test func `A member keeps running if stopping it would not help its clients`() {
    #expect(!isOffline(plan(input(alarm: true))))
    var needed = input()
    needed.observation.members[2].health = .unreachable("it is down")
    needed.acceptsDowntime = true
    #expect(!isOffline(plan(needed)) && finding("defrag.online", in: plan(needed)) == nil)
  }

  @Test func `A member is not stopped without the tool, or if a restart would change it`() {
    let lacking = plan(input(), tool: .missing(why: "no tool of etcd 3.6"))
    #expect(!isOffline(lacking) && finding("defrag.online", in: lacking)?.why == "no tool of etcd 3.6")
    var pending = input()
    pending.hosts[1].service.needsRestart = true
    #expect(!isOffline(plan(pending)) && finding("defrag.online", in: plan(pending))?.severity == .warning)
    #expect(plan(pending, offline: true).isRefused)
  }

  @Test(arguments: [
    ("3.4.37", true), ("3.4.38", false), ("3.5.22", true), ("3.5.23", false), ("3.6.4", true), ("3.6.5", false),
    ("3.7.0", false),
  ])
  func `The plan warns of an etcd that can corrupt its data when it is defragmented online`(
    version: String, warns: Bool
  ) {
    #expect((finding("defrag.version", in: plan(input(size: 1 << 20, version: version))) != nil) == warns)
    #expect(finding("defrag.version", in: plan(input(version: version))) == nil)
  }
}
