import Testing

@testable import QuorateCore
@testable import QuorateEtcdAPI

@Suite struct ControlPlanePlanTests {
  typealias Inputs = ControlPlaneInputs
  typealias Node = ControlPlaneInputs.Node
  private let layout = HostLayout()
  private let manifest = ControlPlaneNode.manifest(HostLayout())
  private let old = Inputs.urls(1, 2, 9)
  private let new = Inputs.urls(1, 2, 3)

  /// `c` comes in the place of `d`.
  private var replacing: Inputs {
    Inputs(nodes: [Node(endpoints: old), Node(endpoints: old)], voters: ["a", "b", "d"], configured: old)
  }

  private func codes(_ findings: [Finding]) -> [String] { findings.filter(\.isOfControlPlane).map(\.code) }

  @Test func `A control plane that is in step has no plan and no finding`() {
    #expect(Inputs().plan().isEmpty)
    #expect(Inputs().plane.findings == [])
  }

  @Test func `The API servers and kubeadm-config follow a member that is replaced`() throws {
    let plan = replacing.plan(.replaceMember("d", with: "c"))
    let order = plan.stages.map(\.id).filter { $0 != .update }
    #expect(order == [.joining, .controlPlane, .leaving])
    #expect(plan.stages.first { $0.id == .controlPlane }?.after == [.joining])
    #expect(plan.stages.first { $0.id == .leaving }?.after.contains(.controlPlane) == true)
    let restart = ["reaches \(Inputs.urls(3)) \(new)", "restart always must \(new)"]
    #expect(plan.verbs(on: "cp0") == restart)
    #expect(plan.verbs(on: "cp1") == restart + ["configure must \(new)"])
    #expect(plan.text(at: manifest, on: "cp0") == Inputs.manifest(new))
    #expect(plan.hosts.map(\.name).suffix(2) == ["cp0", "cp1"])
    #expect(codes(plan.findings) == [])
  }

  @Test func `A pipeline that removes members carries the control plane along without naming it`() {
    let parts = [Stage.ID.joining, .leaving].map { Pipeline.Part.stage(SelectedStage($0)) }
    let plan = replacing.plan().selecting(StageSelection(Pipeline(name: "swap", goal: .bootstrap, parts: parts)))
    #expect(plan.stages.map(\.id) == [.joining, .controlPlane, .leaving])
    #expect(!plan.isRefused)
  }

  @Test func `A member that a reset takes out leaves the API servers first`() {
    let plan = Inputs().plan(.reset(ResetRequest(hosts: ["c"])))
    #expect(plan.stages.map(\.id) == [.controlPlane, .reset])
    #expect(plan.text(at: manifest, on: "cp1") == Inputs.manifest(Inputs.urls(1, 2)))
  }

  @Test func `A node gets the ConfigMap's list as it is, so that kubeadm sees no change`() {
    let turned = Inputs.urls(3, 1, 2)
    let plan = Inputs(nodes: [Node(endpoints: old), Node()], configured: turned).plan()
    #expect(plan.stages.first?.hosts.map(\.host) == ["cp0"])
    #expect(plan.text(at: manifest, on: "cp0") == Inputs.manifest(turned))
  }

  @Test func `A ConfigMap with old members is mended without a restart`() {
    let inputs = Inputs(configured: old)
    #expect(inputs.plan().verbs(on: "cp0") == ["configure must \(new)"])
    #expect(inputs.plane.configMapDifferences == ["https://10.0.0.9:2379 is no member", "it does not know c"])
  }

  @Test func `With one ready node the plan warns of the restart, and needs no accepted downtime`() {
    var inputs = replacing
    inputs.nodes[1].state = "not-running"
    let plan = inputs.plan()
    #expect(!plan.isRefused && codes(plan.findings) == ["control-plane.downtime"])
    // The one that is down goes first, and cannot stop the run.
    #expect(plan.stages.first { $0.id == .controlPlane }?.hosts.map(\.host) == ["cp1", "cp0"])
    #expect(plan.verbs(on: "cp1").last == "restart always try \(new)")
  }

  @Test func `A run that was killed on a node is finished by the next one`() {
    let mark = ControlPlaneNode.restartMark(layout)
    let plan = Inputs(nodes: [Node(state: "not-running", paths: [mark]), Node(running: old)]).plan()
    #expect(plan.verbs(on: "cp0") == ["restart always must \(new)"])
    #expect(plan.steps(on: "cp0").last?.summary == "remove \(mark)")
    #expect(plan.verbs(on: "cp1") == ["restart always must \(new)"])
  }

  @Test func `A node that kubeadm did not make, or that is away, gets the exact change, and the result says so`() {
    var inputs = replacing
    inputs.nodes = [Node(endpoints: old, isKubeadms: false)]
    inputs.failures = [RunFailure(host: "cp1", code: "transport.unreachable", what: "cannot connect", why: "no route")]
    let plan = inputs.plan()
    #expect(!plan.isRefused && !plan.stages.contains { $0.id == .controlPlane })
    let open = inputs.plane.verdict(after: plan, of: .bootstrap)
    #expect(open.map(\.host) == ["cp0", "cp1"])
    #expect(open.allSatisfy { $0.severity == .error && $0.fix.hasSuffix("--etcd-servers=\(new)") })
  }

  @Test func `API servers that the configuration does not name are found in etcd`() throws {
    let keys = ["/registry/masterleases/10.0.0.21", "/registry/masterleases/fd00::7", "/registry/minions/cp0"]
    let use = KubernetesUse(keys: keys.map { Array($0.utf8) })
    #expect(Inputs(nodes: [], use: use).plane.unknown()?.what.hasSuffix("servers at 10.0.0.21, fd00::7") == true)
    #expect(Inputs(use: use).plane.unknown()?.what.hasSuffix("server at fd00::7") == true)
    #expect(Inputs(nodes: [], use: KubernetesUse(keys: [])).plane.findings == [])
    var inputs = replacing
    (inputs.nodes, inputs.use) = ([], use)
    let warnings = inputs.plan().findings.filter(\.isOfControlPlane)
    #expect(warnings.count == 1 && warnings[0].fix.contains("--etcd-servers=\(new)"))
  }

  @Test(arguments: [
    Node(endpoints: Inputs.urls(7)),
    Node(endpoints: Inputs.urls(7), state: "not-running", lines: ["reach https://10.0.0.7:2379 healthy"]),
    Node(endpoints: "https://127.0.0.1:2379", state: "not-running"),
    Node(
      endpoints: Inputs.urls(7), state: "not-ready",
      lines: ["flag etcd-servers-overrides /events#https://10.0.0.1:2379;https://10.0.0.2:2379"]),
  ])
  func `An API server with another etcd is never turned to this one`(_ node: Node) {
    let inputs = Inputs(nodes: [node])
    #expect(inputs.plan().isEmpty && codes(inputs.plane.findings) == ["control-plane.other-etcd"])
    #expect(inputs.plane.nodes[0].isSomebodyElses)
    let restoring = restore(inputs)
    #expect(!restoring.isEmpty && restoring.steps(for: "cp0").isEmpty)
  }

  @Test func `An API server is not connected to an empty cluster at the addresses of its lost one`() {
    let lost = Node(state: "not-running", authority: "lost", certificate: "client-of-lost")
    let inputs = Inputs(nodes: [lost], use: KubernetesUse(holdsObjects: false))
    #expect(inputs.plan().isEmpty)
    #expect(inputs.plane.faults.first?.fix.contains("quorate restore") == true)
  }

  @Test func `No restore is proposed for a cluster whose contents could not be looked at`() {
    let lost = Node(state: "not-running", authority: "lost", certificate: "client-of-lost")
    #expect(Inputs(nodes: [lost], use: nil).plane.faults.map { $0.fix.contains("restore") } == [false])
  }

  @Test func `Members that do not say who uses them are not taken for unused`() {
    #expect(codes(Inputs(nodes: [], use: nil, useFailure: "timeout").plane.findings) == ["control-plane.unseen"])
  }

  @Test func `A node is not said to trust another CA while the members' CA cannot be read`() {
    let node = Inputs(nodes: [Node()], use: nil, isAuthorityUnknown: true).plane.nodes[0]
    #expect(node.trust == .unknown && node.pairFault == nil && node.link == .direct)
  }

  @Test func `An API server that knows only members of the past gets today's`() {
    let inputs = Inputs(nodes: [Node(endpoints: Inputs.urls(7, 8, 9), state: "not-running")])
    #expect(codes(inputs.plane.faults) == ["control-plane.cut-off"])
    #expect(inputs.plan().text(at: manifest, on: "cp0") == Inputs.manifest(new))
  }

  @Test func `In the middle of a replacement, nobody is sent to apply, which would remove the new member`() {
    var inputs = Inputs()
    inputs.voters.append("d")
    #expect(codes(inputs.plane.warnings) == Array(repeating: "control-plane.differs", count: 3))
    #expect(!inputs.plane.findings.contains { $0.fix.contains("quorate apply") })
  }

  @Test func `An API server that is not ready is shown with the members that it cannot connect to`() {
    let node = Node(state: "not-ready etcd", lines: ["reach \(Inputs.urls(3)) fails no connection"])
    #expect(Inputs(nodes: [node]).plane.faults.map(\.why) == ["etcd; \(Inputs.urls(3)): no connection"])
  }

  @Test func `A plan says that it would stop the only member that an API server reaches`() {
    let inputs = Inputs(nodes: [Node(endpoints: Inputs.urls(1))])
    for (host, expected) in [("a", ["control-plane.cut-off"]), ("b", [])] {
      var input = inputs.input
      for index in input.hosts.indices { input.hosts[index].service.stop = [HostCommand(["stop"], summary: "stop it")] }
      var plan = Planner(input).plan(.pauseMember(host))
      plan.include(inputs.plane)
      #expect(!plan.isEmpty && codes(plan.findings.filter(\.isOfControlPlane)) == expected)
    }
  }

  @Test(arguments: [false, true])
  func `A node that cannot be looked at closes the gate, unless downtime is accepted`(accepts: Bool) async throws {
    try await TemporaryFolder.with { folder in
      let inputs = Inputs(nodes: [Node()])
      let node = inputs.input.spec.controlPlane[0]
      let session = HostSession(
        host: node, transport: ShellTransport(shell: "false"), opened: OpenReply(connection: ConnectionHandle(id: 1)))
      let execution = PlanExecution(
        plan: inputs.plan(), settings: try TrialRun(in: folder).execution.settings, sessions: [node.name: session],
        stop: StopSignal())
      // So it does not wait for the node.
      execution.stop.request()
      let failure = await execution.stranding(
        by: HostSteps(host: "a", steps: [.execute(HostCommand(["stop"]))]), GateRule(acceptsDowntime: accepts),
        in: .leaving, inputs.input.observation)
      #expect(failure?.code == (accepts ? nil : "gate.closed"))
    }
  }

  @Test func `Endpoints by a member's name stay so, and those of a load balancer are left alone`() {
    var inputs = Inputs(nodes: [
      Node(endpoints: "https://a.example.com:2379"), Node(endpoints: "https://etcd.example.com"),
    ])
    inputs.configured = "https://a.example.com:2379"
    inputs.change = { spec in
      for index in spec.hosts.indices {
        spec.hosts[index].serverSANs = ["\(spec.hosts[index].name).example.com", "etcd.example.com"]
      }
    }
    #expect(inputs.plane.nodes.map(\.link) == [.direct, .balanced])
    let plan = inputs.plan()
    #expect(plan.text(at: manifest, on: "cp0") == Inputs.manifest("https://a.example.com:2379," + Inputs.urls(2, 3)))
    #expect(plan.steps(for: "cp1").isEmpty)
  }

  @Test func `While members get another port, the API servers know both`() {
    var inputs = Inputs(nodes: [Node(lines: [1, 2, 3].map { "reach \(Inputs.urls($0)) healthy" })])
    inputs.change = { spec in for index in spec.hosts.indices { spec.hosts[index].ports.client = 12379 } }
    let moved = new.replacing(":2379", with: ":12379")
    let plan = inputs.plan()
    #expect(plan.text(at: manifest, on: "cp0") == Inputs.manifest("\(moved),\(new)"))
    #expect(plan.text(at: manifest, on: "cp0", in: .reconnecting) == Inputs.manifest(moved))
  }

  @Test func `apply renews a node's certificate that is due, last and without a restart`() {
    let plan = Inputs(now: Instant(secondsSinceEpoch: 0)).plan()
    #expect(plan.stages.map(\.id) == [.renewal] && plan.stages[0].certificates.map(\.host) == ["cp0", "cp1"])
    #expect(plan.verbs(on: "cp0", in: .renewal) == [])
  }

  @Test func `A renewal does not leave the old CA on a node`() {
    let inputs = Inputs(nodes: [Node(authority: "lost", certificate: "client-of-lost")])
    #expect(codes(inputs.plane.faults) == ["control-plane.certificate"])
    let plan = inputs.plan(.renew(RenewalRequest()))
    #expect(plan.text(at: layout.authorityCertificate, on: "cp0", in: .renewal) == "ca")
    #expect(plan.verbs(on: "cp0", in: .renewal) == ["restart always must"])
  }

  @Test func `A renewal that was killed before the restart is finished by the next one`() {
    let plan = Inputs(nodes: [Node(paths: [ControlPlaneNode.restartMark(layout)])]).plan(.renew(RenewalRequest()))
    #expect(plan.verbs(on: "cp0", in: .renewal) == ["restart always must"])
    #expect(codes(plan.findings) == ["control-plane.downtime"])
  }

  @Test func `Without a quorum, a restart of the API servers does not hide the members' faults`() {
    #expect(Inputs(nodes: [Node(state: "not-ready")], down: ["b", "c"]).plan().isEmpty)
  }

  @Test func `An API server behind a proxy on its own node is known by its lease`() {
    let use = KubernetesUse(keys: [Array("/registry/masterleases/10.0.0.21".utf8)])
    let proxied = Node(endpoints: "https://127.0.0.1:2379")
    #expect(Inputs(nodes: [proxied, proxied], use: use).plane.nodes.map(\.link) == [.balanced, .elsewhere])
  }

  @Test func `A node whose readiness is unknown must come back, and the result says that it was not seen`() {
    let inputs = Inputs(nodes: [Node(endpoints: old, state: "unknown there is no curl")])
    let plan = inputs.plan()
    #expect(plan.verbs(on: "cp0").contains("restart always must \(new)"))
    #expect(inputs.plane.verdict(after: plan, of: .bootstrap).map(\.code).contains("control-plane.unseen"))
  }

  @Test func `The gate counts only the members that an API server knows and reaches`() throws {
    let members = Inputs(down: ["c"]).plane.members
    func depends(_ lines: String...) throws -> Bool {
      try #require(APIServerStatus((lines + ["end"]).joined(separator: "\n"))).dependsOn("a", among: members)
    }
    #expect(try !depends("flag etcd-servers \(new)"))
    #expect(try depends("flag etcd-servers \(Inputs.urls(1, 8, 9))"))
    #expect(try depends("flag etcd-servers \(Inputs.urls(1, 3))"))
    #expect(try depends("flag etcd-servers \(new)", "reach \(Inputs.urls(2)) fails timed out"))
    // One that has no member now loses none.
    #expect(try !depends("flag etcd-servers \(Inputs.urls(8))"))
    #expect(try !depends("state not-running"))
  }

  // MARK: restores

  private var request: RestoreRequest {
    RestoreRequest(
      file: "backup.db", snapshot: EtcdSnapshot(bytes: 4096, sha256: String(repeating: "a", count: 64)),
      contents: SnapshotContents(hash: 1, revision: 7, keys: 3, size: 4096, members: [], isAuthenticationEnabled: false)
    )
  }

  private func restore(_ inputs: Inputs, isAuthorityNew: Bool = false) -> Plan {
    var input = inputs.input
    input.identity.token = "t1"
    if isAuthorityNew { input.authority = .new }
    input.includeControlPlane()
    return Planner(input).restore(request)
  }

  @Test func `After a total loss the nodes get the new CA, pairs and endpoints before they start`() {
    let lost = Node(
      endpoints: Inputs.urls(7, 8), state: "not-running", authority: "lost", certificate: "client-of-lost")
    let plan = restore(Inputs(nodes: [lost], use: nil), isAuthorityNew: true)
    #expect(plan.findings.contains { $0.code == "restore.new-ca" })
    #expect(plan.stages.map(\.id).suffix(3) == [.restoring, .controlPlane, .finishing])
    let moved = ControlPlaneNode.movedManifest(layout)
    let paths = [
      layout.authorityCertificate, layout.key(.apiserverEtcdClient), layout.certificate(.apiserverEtcdClient), moved,
    ]
    #expect(plan.steps(on: "cp0").prefix(4).map(\.summary) == paths.map { "write \($0)" })
    #expect(plan.text(at: moved, on: "cp0") == Inputs.manifest(new))
    #expect(plan.verbs(on: "cp0") == ["start", "configure try \(new)"])
  }

  @Test func `A look at etcd's tool that failed is not taken for a tool that cannot raise the revision`() {
    var request = request
    (request.raisesRevision, request.cannotRaise) = (true, [])
    request.unknownTools = ["b": "it did not answer within a minute"]
    let findings = Planner(Inputs().input).restore(request).findings
    #expect(findings.contains { $0.code == "restore.tool" && $0.severity == .error && $0.host == "b" })
    #expect(!findings.contains { $0.code == "revision.not-raised" })
  }

  // MARK: stacked members

  @Test func `A stacked member is named, never changed, and nobody is told to reset its node`() {
    let host = PlannerInputs().host("d")
    var answers = ProbeAnswers([layout.manifestsFolder + "/": .folder(["etcd.yaml", "kube-apiserver.yaml"])])
    answers.holdData(layout)
    let observed = ["d": ObservedHost(name: "d", answers: answers)]
    let stacked = StackedMembers([host], observed)
    let advice = [Finding(.error, code: "host.kubernetes-node", host: "d", what: "a node", fix: "kubeadm reset")]
    #expect(
      stacked.replacing(advice).map(\.what) == ["the host is a control-plane node with kubeadm's own (stacked) etcd"])
    #expect(advice.sparingData(on: [host], observed).allSatisfy { $0.fix.contains("Do not reset") })
    var plan = replacing.plan(.replaceMember("d", with: "c"))
    stacked.protect(from: &plan)
    #expect(plan.isRefused && plan.isEmpty)
  }
}
