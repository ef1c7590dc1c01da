import Testing

@testable import QuorateCore

/// The plans of `quorate migrate`, from each state that a run can leave.
@Suite struct MigrationPlanTests {
  private let layout = MigrationInputs.layout

  // MARK: going on

  @Test func `API servers turn after the last member has joined, and before the first one leaves`() {
    let plan = MigrationInputs().plan()
    #expect(plan.errors == [])
    #expect(plan.ids == [.snapshot, .saving, .files, .joining, .controlPlane, .leaving, .tidying, .closing])
    #expect(plan.stages.dropFirst().map(\.after) == plan.ids.dropLast().map { [$0] })
    #expect(plan.hosts(in: .leaving) == ["etcd-cp0", "etcd-cp1", "etcd-cp2"])
    #expect(plan.looksAtHealth && !plan.risks.losesData && !plan.risks.causesDowntime)
    for node in ["cp0", "cp1", "cp2"] {
      let manifest = plan.text(at: ControlPlaneNode.manifest(layout), on: node)
      #expect(manifest == ControlPlaneInputs.manifest(MigrationInputs.members))
    }
  }

  @Test func `The ConfigMap is changed last, and names the new members and no local etcd`() throws {
    let last = try #require(MigrationInputs().plan().stages.first { $0.id == .controlPlane }?.hosts.last?.steps.last)
    let section = try #require(last.section)
    #expect(KubeadmConfigMap(section).endpoints.joined(separator: ",") == MigrationInputs.members)
    #expect(section.hasPrefix("etcd:\n  external:\n") && section.contains("keyFile") && !section.contains("local"))
  }

  @Test func `Every host has its keys before the first one joins`() throws {
    let plan = MigrationInputs(nodes: 1).plan()
    let (files, joining) = (try #require(plan.stage(.files)), try #require(plan.stage(.joining)))
    #expect(files.rollout == .together && files.certificates.count == 12 && joining.certificates.isEmpty)
    for host in joining.hosts {
      #expect(host.steps.first == .etcd(.addLearner(host: host.host, peerURL: PlannerInputs().host(host.host).peerURL)))
      #expect(!host.undo.isEmpty)
    }
    #expect(!files.hosts.flatMap(\.steps).contains { $0.writes(layout.staticPodManifest) })
  }

  @Test func `No service manager touches a node, and its data moves only after its manifest`() {
    let plan = MigrationInputs(after: .switching).plan()
    #expect(
      plan.steps(on: "etcd-cp1", in: .leaving).map(\.summary).dropFirst() == ["remove \(layout.staticPodManifest)"])
    #expect(
      plan.steps(on: "cp1", in: .tidying).map(\.summary) == [
        "keep /data/etcd/member in /data/etcd-stacked", "remove \(layout.key(.peer))",
        "remove \(layout.certificate(.peer))", "remove \(layout.authorityKey)",
      ])
  }

  @Test(arguments: MigrationRequest.Phase.allCases)
  func `After a phase, nothing is left to do up to it`(phase: MigrationRequest.Phase) {
    let plan = MigrationInputs(after: phase).plan(until: phase)
    #expect(plan.ids == [] && plan.errors == [])
  }

  @Test func `A plan ends with the phase that was asked for`() {
    let last = [MigrationRequest.Phase.saving, .joining, .switching].map { MigrationInputs().plan(until: $0).ids.last }
    #expect(last == [.saving, .joining, .controlPlane])
    #expect(!MigrationInputs().plan(until: .switching).looksAtHealth)
  }

  @Test func `One node is told of two voters and of the API's restart, and three are not`() {
    let risks: Set = ["migrate.two-voters", "control-plane.downtime"]
    #expect(risks.isSubset(of: MigrationInputs(nodes: 1).plan().findings.map(\.code)))
    #expect(risks.isDisjoint(with: MigrationInputs().plan().findings.map(\.code)))
  }

  @Test func `With one voter, an image that would be pulled on the way is refused`() {
    for (count, errors) in [(1, ["host.no-image"]), (3, [])] {
      var inputs = MigrationInputs(nodes: count)
      inputs.findings = [Finding(.warning, code: .hostNoImage, host: "b", what: "no image")]
      #expect(inputs.plan().errors == errors)
    }
  }

  @Test func `An API server that still runs with the old endpoints is restarted before any member leaves`() {
    var inputs = MigrationInputs(after: .switching)
    inputs.nodes[1].running = MigrationInputs.loopback
    let plan = inputs.plan()
    #expect(plan.ids.prefix(3) == [.snapshot, .controlPlane, .leaving])
    #expect(plan.hosts(in: .controlPlane) == ["cp1"])
  }

  @Test func `The copies are not overwritten with what the migration has made`() {
    #expect(!MigrationInputs(after: .switching).plan().ids.contains(.saving))
  }

  @Test func `A member that was removed by a killed run loses its manifest`() {
    var inputs = MigrationInputs(after: .switching)
    inputs.nodes[0].isMember = false
    let plan = inputs.plan()
    #expect(plan.errors == [])
    #expect(plan.steps(on: "etcd-cp0", in: .leaving).map(\.summary) == ["remove \(layout.staticPodManifest)"])
  }

  @Test func `A stacked member that is down is removed only once no API server needs it`() {
    var (early, late) = (MigrationInputs(after: .joining), MigrationInputs(after: .switching))
    (early.down, late.down) = (["etcd-cp1"], ["etcd-cp1"])
    #expect(early.plan().errors == ["migrate.unhealthy"] && early.plan().isEmpty)
    #expect(late.plan(until: .switching).errors == ["migrate.unhealthy"])
    #expect(late.plan().errors == [] && late.plan().hosts(in: .removing) == ["etcd-cp1"])
  }

  @Test func `No stacked member leaves while a new host is down`() {
    var inputs = MigrationInputs(after: .switching)
    inputs.down = ["b"]
    #expect(inputs.plan().errors.contains("migrate.host-down") && inputs.plan().isEmpty)
  }

  @Test(arguments: [MigrationRequest.Phase.joining, .switching])
  func `Without a quorum nobody is told to name another host, nor to go back where that is refused`(
    phase: MigrationRequest.Phase
  ) {
    var inputs = MigrationInputs(nodes: 1, after: phase)
    (inputs.down, inputs.hasQuorum) = (["a", "b", "c"], false)
    let refusals = inputs.plan().findings.filter { $0.code.hasPrefix("migrate.") }
    #expect(refusals.map(\.code) == ["migrate.no-quorum"])
    #expect(refusals.first?.fix.contains("--undo") == inputs.undo().errors.isEmpty)
  }

  @Test func `What cannot be done safely is refused, with a fix and without a step`() {
    let faults: [(code: String, make: (inout MigrationInputs) -> Void)] = [
      ("unhealthy", { $0.down = ["etcd-cp2"] }),
      ("unhealthy", { $0.nodes[1].state = "not-ready its /readyz fails" }),
      ("peer-url", { $0.nodes[0].peerURL = "https://127.0.0.1:2380" }),
      ("kubeadm-busy", { $0.nodes[2].lines = ["kubeadm upgrade"] }),
      ("manifest-copy", { $0.nodes[1].lines = ["copy /etc/kubernetes/manifests/etcd.yaml.bak"] }),
      ("no-ca-key", { for index in 0..<3 { $0.nodes[index].hasAuthorityKey = false } }),
      ("overridden", { $0.nodes[0].lines = ["patch /etc/kubernetes/patches/kube-apiserver.yaml"] }),
      ("overridden", { $0.nodes[1].endpoints = "https://etcd.example:2379" }),
      ("overridden", { $0.configuration += "apiServer:\n  extraArgs:\n  - name: etcd-servers\n    value: x\n" }),
      ("unknown-node", { $0.leases = [IPAddress("10.0.0.77") ?? .loopbackV4] }),
      ("not-stacked", { ($0.nodes[1].manifest, $0.nodes[1].isMember) = (nil, false) }),
      ("other-ca", { $0.findings = [Finding(.error, code: .caForeign, host: "etcd-cp0", what: "another CA")] }),
    ]
    for (code, make) in faults {
      var inputs = MigrationInputs()
      make(&inputs)
      let plan = inputs.plan()
      #expect(plan.errors == ["migrate." + code] && plan.isEmpty, "\(code): \(plan.errors)")
      #expect(plan.findings.allSatisfy { $0.severity != .error || !$0.fix.isEmpty })
    }
  }

  @Test func `Old data on a new host is not to be started`() {
    var inputs = MigrationInputs()
    inputs.findings = [Finding(.error, code: .dataForeign, host: "b", what: "data", fix: "start the members")]
    #expect(inputs.plan().findings.first { $0.host == "b" }?.fix.contains("move it away") == true)
  }

  // MARK: going back

  @Test func `Going back turns the API servers and the ConfigMap before a new member leaves`() throws {
    let plan = MigrationInputs(after: .switching).undo()
    #expect(plan.ids == [.snapshot, .controlPlane, .leaving, .tidying, .closing] && plan.errors == [])
    let manifest = plan.text(at: ControlPlaneNode.manifest(layout), on: "cp0")
    #expect(manifest == ControlPlaneInputs.manifest(MigrationInputs.loopback))
    #expect(plan.steps(on: "cp2").last?.section == "etcd:\n  local:\n    dataDir: /data/etcd")
    #expect(plan.hosts(in: .leaving) == ["a", "b", "c"])
    #expect(plan.steps(on: "a", in: .tidying).last?.summary == "remove \(layout.authorityKey)")
  }

  @Test func `Going back needs no new host, and takes out a dead one's member first`() {
    var inputs = MigrationInputs(nodes: 1, after: .joining)
    inputs.down = ["b"]
    let plan = inputs.undo()
    #expect(plan.ids == [.snapshot, .removing, .leaving, .tidying, .closing] && plan.errors == [])
    #expect(plan.hosts(in: .removing) == ["b"] && plan.hosts(in: .tidying) == ["a", "c"])
  }

  @Test func `Going back keeps a key of the CA that no node has`() {
    var inputs = MigrationInputs(nodes: 1, after: .joining)
    inputs.nodes[0].hasAuthorityKey = false
    let steps = inputs.undo().steps(on: "a", in: .tidying).map(\.summary)
    #expect(!steps.isEmpty && !steps.contains("remove \(layout.authorityKey)"))
  }

  @Test func `There is no way back once a stacked member has left, and nothing to undo before the first step`() {
    var inputs = MigrationInputs(after: .switching)
    inputs.nodes[2].isMember = false
    #expect(inputs.undo().errors == ["migrate.too-late"] && inputs.undo().isEmpty)
    #expect(MigrationInputs().undo().isEmpty && MigrationInputs().undo().errors == [])
  }

  @Test func `Going back before the first step does not read as a finished migration`() {
    let plan = MigrationInputs().undo()
    #expect(plan.findings.map(\.what) == ["there is no migration to undo"])
    #expect(!plan.goal.nothingToDo(in: "etcd", isPart: false).contains("done"))
  }

  /// One node, whose second voter has died while the third member was a learner.
  private var stranded: MigrationInputs {
    var inputs = MigrationInputs(nodes: 1, after: .saving)
    (inputs.voters, inputs.learner, inputs.down, inputs.hasQuorum) = (["a"], "b", ["a"], false)
    inputs.nodes[0].state = "not-ready etcd"
    return inputs
  }

  @Test func `If the second voter dies, the stacked member goes on alone`() {
    let plan = stranded.undo()
    #expect(plan.ids.filter { $0 != .tidying } == [.rescuing, .removing, .closing] && plan.errors == [])
    #expect(plan.steps(on: "cp0", in: .rescuing).first?.summary.contains("/data/etcd-before-rescue") == true)
    #expect(stranded.plan().findings.contains { $0.fix.contains("quorate migrate --undo") } && stranded.plan().isEmpty)
  }

  @Test func `A stacked member that may lack a write is never made a cluster of one`() {
    let doubts: [(inout MigrationInputs) -> Void] = [
      { $0.nodes[0].endpoints = MigrationInputs.members },
      { $0.nodes[0].running = MigrationInputs.members },
      { $0.nodes[0].isListening = false },
      { $0.nodes.append($0.nodes[0]) },
    ]
    for doubt in doubts {
      var inputs = stranded
      doubt(&inputs)
      #expect(inputs.undo().errors == ["migrate.no-quorum"] && inputs.undo().isEmpty)
    }
  }

  @Test func `No member joins one whose rescue was cut off, and going back finishes it`() {
    var inputs = MigrationInputs(nodes: 1, after: .saving)
    inputs.nodes[0].manifest?.replace("    - --name", with: "    - --force-new-cluster\n    - --name")
    #expect(inputs.plan().errors == ["migrate.half-rescued"])
    #expect(inputs.undo().ids.first == .rescuing)
  }

  // MARK: other verbs

  @Test func `A look at reserved hosts does not advise to settle the stacked members`() {
    let findings = [
      Finding(.error, code: .etcdMemberNotConfigured, what: "cp0 is no host", fix: "add it"),
      Finding(.error, code: .transportUnreachable, what: "b is off", fix: "start it"),
    ]
    let note = Reservation(goal: "migrate", since: "today", fix: "finish it")
    #expect(note.advising(findings).map(\.fix) == ["finish it", "start it"])
  }

  @Test func `Reserved hosts refuse another verb's changes, even if the note cannot be read`() throws {
    let host = PlannerInputs().host("a")
    let note = Reservation(goal: "migrate", since: "today", fix: "finish it")
    for text in [String(decoding: try note.json, as: UTF8.self), "damaged"] {
      let seen = ObservedHost(name: "a", answers: ProbeAnswers([layout.reservation: .file(PlannerInputs().seen(text))]))
      var plan = Planner(PlannerInputs().input()).bootstrap()
      try #require(Reservation(on: [host], ["a": seen])).protect(from: &plan)
      #expect(plan.errors == ["run.reserved"] && plan.isEmpty)
    }
    var own = MigrationInputs(after: .joining).plan()
    note.protect(from: &own)
    #expect(!own.isEmpty && Reservation(on: [host], ["a": ObservedHost(name: "a")]) == nil)
  }
}

extension Plan {
  fileprivate var ids: [Stage.ID] { stages.map(\.id) }
  fileprivate var errors: [String] { findings.filter { $0.severity == .error }.map(\.code) }
  fileprivate func stage(_ id: Stage.ID) -> Stage? { stages.first { $0.id == id } }
  fileprivate func hosts(in id: Stage.ID) -> [String] { stage(id)?.hosts.map(\.host) ?? [] }
}

extension Step {
  /// What it writes into the ConfigMap about etcd.
  fileprivate var section: String? {
    guard case .execute(let command) = self, command.arguments.dropFirst(4).first == "section" else { return nil }
    return command.arguments.last.flatMap { Base64.decode($0.utf8) }.map { String(decoding: $0, as: UTF8.self) }
  }
}
