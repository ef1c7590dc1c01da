import SnapshotMaker
import Testing

@testable import QuorateCore
@testable import QuorateEtcdAPI

/// Single objects are put back into a running cluster.
@Suite struct RestoreObjectsTests {
  private static let names = ["a", "b", "c"].map { "configmaps/shop/\($0)" }

  private static func key(_ name: String) -> String { "/registry/configmaps/shop/\(name)" }

  /// Three ConfigMaps, whose values are their names.
  private static func selected(_ names: [String] = names) async throws -> SelectedObjects {
    try await SelectedObjectsTests.selected(ObjectSelection(names: names)) { maker in
      for name in ["a", "b", "c"] { try maker.put(key(name), Array(name.utf8)) }
      try maker.put("/registry/example.org/shops/shop/first", [1])
      try maker.put("/registry/namespaces/shop", [2])
      try maker.put("/registry/pods/shop/web", [3])
    }
  }

  static func input(_ states: [ObservedClusters.State] = [.healthy, .healthy, .healthy], alarm: Bool = false)
    -> PlanInput
  {
    var input = PlannerInputs().input(isFounded: true)
    input.observation = ObservedClusters(states: states, alarm: alarm).observation
    for (index, host) in input.spec.hosts.enumerated() { input.observation.members[index].host = host.name }
    input.snapshotFolder = "/snapshots"
    return input
  }

  static func request(_ objects: SelectedObjects, _ present: PresentKeys?) -> RestoreObjects {
    RestoreObjects(
      origin: SnapshotOrigin(lineage: ["1"]), prefix: "/registry", objects: objects.objects, leftOut: objects.leftOut,
      present: present)
  }

  static func codes(_ plan: Plan, _ severity: Finding.Severity) -> [String] {
    plan.findings.filter { $0.severity == severity }.map(\.code)
  }

  /// The names of what a plan puts back.
  static func back(_ plan: Plan) -> [String] {
    plan.stages.flatMap(\.hosts).flatMap(\.steps).flatMap { step -> [String] in
      if case .etcd(.putBack(let keys)) = step { keys.map(\.name) } else { [] }
    }
  }

  private static let namespace: Set = ["/registry/namespaces/shop"]

  @Test func `What was deleted is put back after a snapshot, and nothing else is touched`() async throws {
    let present = PresentKeys(same: [Self.key("a")], changed: [Self.key("b"): 70], needed: Self.namespace)
    let request = Self.request(try await Self.selected(), present)
    let plan = request.plan(for: Self.input())
    #expect(Self.back(plan) == ["configmaps shop/c"])
    #expect(Self.codes(plan, .error) == [] && Self.codes(plan, .warning) == ["restore.newer"], "\(plan.findings)")
    #expect(plan.stages.map(\.id) == [.snapshot, .named("objects")])
    #expect(plan.stages.last?.after == [.snapshot])
    #expect(!plan.stages.flatMap(\.hosts).flatMap(\.steps).contains { $0.mayStopMember })
    #expect(try JSONCoding.decode(Plan.self, from: try JSONCoding.encode(plan)) == plan)
    // After the run, all of it exists.
    var done = request
    done.isDone = true
    done.present = PresentKeys(same: [Self.key("a"), Self.key("c")], changed: [Self.key("b"): 70])
    let after = done.plan(for: Self.input())
    #expect(after.isEmpty && after.findings.isEmpty, "\(after.findings)")
  }

  @Test func `If everything that was asked for is newer, the plan is refused`() async throws {
    let objects = try await Self.selected([Self.names[1]])
    let plan = Self.request(objects, PresentKeys(changed: [Self.key("b"): 70], needed: Self.namespace)).plan(
      for: Self.input())
    #expect(plan.isEmpty && Self.codes(plan, .error) == ["restore.newer"], "\(plan.findings)")
    let same = Self.request(objects, PresentKeys(same: [Self.key("b")], needed: Self.namespace)).plan(for: Self.input())
    #expect(same.isEmpty && same.findings.isEmpty, "\(same.findings)")
  }

  @Test func `A namespace and a definition must exist, or come back too`() async throws {
    let custom = "shops.example.org/shop/first"
    let without = Self.request(try await Self.selected([custom]), PresentKeys()).plan(for: Self.input())
    #expect(Self.codes(without, .error) == ["restore.needs", "restore.needs"])
    #expect(
      without.findings.map(\.fix).contains {
        $0.contains("--only customresourcedefinitions.apiextensions.k8s.io/shops.example.org;")
      }, "\(without.findings)")
    let both = Self.request(try await Self.selected(["configmaps/shop/a", "namespaces/shop"]), PresentKeys())
    let plan = both.plan(for: Self.input())
    #expect(!plan.isRefused && Self.back(plan) == ["configmaps shop/a", "namespaces shop"], "\(plan.findings)")
  }

  @Test func `A plan that would leave everything out is refused`() async throws {
    let plan = Self.request(try await Self.selected(["pods/shop/"]), PresentKeys()).plan(for: Self.input())
    #expect(plan.isEmpty && Self.codes(plan, .error) == ["restore.left-out"], "\(plan.findings)")
  }

  @Test func `Nothing is put back without a quorum, or while an alarm is active`() async throws {
    let objects = try await Self.selected()
    let present = PresentKeys(needed: Self.namespace)
    let alarm = Self.request(objects, present).plan(for: Self.input(alarm: true))
    #expect(Self.codes(alarm, .error) == ["gate.closed"], "\(alarm.findings)")
    // Without a quorum, no member can say which objects exist.
    let lost = Self.request(objects, nil).plan(for: Self.input([.healthy, .unreachable, .unreachable]))
    #expect(lost.isEmpty && Self.codes(lost, .error) == ["gate.closed"], "\(lost.findings)")
    let one = Self.request(objects, present).plan(for: Self.input([.healthy, .healthy, .unreachable]))
    #expect(!one.isRefused && Self.back(one).count == 3, "\(one.findings)")
  }

  @Test func `Objects of another cluster are put back only if the user allows it`() async throws {
    var request = Self.request(try await Self.selected(), PresentKeys(needed: Self.namespace))
    request.origin.lineage = ["7"]
    #expect(Self.codes(request.plan(for: Self.input()), .error) == ["restore.other-cluster"])
    request.origin.allowsOtherCluster = true
    #expect(request.plan(for: Self.input()).findings.isEmpty)
  }

  @Test func `Existing objects are compared by their values`() async throws {
    let objects = try await Self.selected()
    try await TemporaryFolder.with { folder in
      let run = try TrialRun(in: folder, objects: objects)
      run.member.store[Self.key("a")] = "a"
      run.member.store[Self.key("b")] = "something newer"
      run.member.store["/registry/namespaces/shop"] = "shop"
      let observation = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation
      let present = try await run.presentKeys(for: Self.request(objects, nil), observation)
      #expect(present == PresentKeys(same: [Self.key("a")], changed: [Self.key("b"): 7], needed: Self.namespace))
      #expect(run.member.store.writes.isEmpty)
    }
  }

  @Test func `An object that someone creates in the meantime stays, and the others are written once`() async throws {
    let objects = try await Self.selected()
    let facts = ClusterFacts(ObservedClusters(states: [.healthy, .healthy, .healthy]).observation)
    try await TemporaryFolder.with { folder in
      let run = try TrialRun(in: folder, objects: objects)
      let store = run.member.store
      store[Self.key("b")] = "something newer"
      store.loseAnswers(1)
      let keys = objects.objects.map(\.key)
      guard case .again = await run.execution.putBack(keys, facts) else {
        Issue.record("an answer was lost, and nothing is asked again")
        return
      }
      #expect(store.writes == [Self.key("a")])
      guard case .refused(let why, _, let code) = await run.execution.putBack(keys, facts) else {
        Issue.record("the other value is not reported")
        return
      }
      #expect(code == "restore.newer" && why.contains("configmaps shop/b"), "\(why)")
      #expect(store.writes == [Self.key("a"), Self.key("c")])
      #expect(store[Self.key("a")] == "a" && store[Self.key("b")] == "something newer" && store[Self.key("c")] == "c")
      // This run has already put it back, so it is not written again if someone deletes it.
      store[Self.key("c")] = nil
      store[Self.key("b")] = "b"
      guard case .refused(_, _, "restore.deleted-again") = await run.execution.putBack(keys, facts) else {
        Issue.record("one of them is not there")
        return
      }
      #expect(store.writes.count == 2)
    }
  }

  @Test func `A run that has lost its lock writes nothing`() async throws {
    let objects = try await Self.selected()
    try await TemporaryFolder.with { folder in
      let run = try TrialRun(in: folder, lockedBy: "ben", objects: objects)
      let facts = ClusterFacts(ObservedClusters(states: [.healthy, .healthy, .healthy]).observation)
      guard case .refused(_, _, "host.holding") = await run.execution.putBack(objects.objects.map(\.key), facts) else {
        Issue.record("the lock is somebody else's")
        return
      }
      #expect(run.member.store.writes.isEmpty)
    }
  }
}
