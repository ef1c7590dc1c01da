import Testing

@testable import QuorateCore
@testable import QuorateEtcdAPI

@Suite struct RestorePlanTests {
  private let contents = SnapshotContents(
    hash: 1, revision: 7, keys: 3, size: 4096, members: [], isAuthenticationEnabled: false)
  private let snapshot = EtcdSnapshot(bytes: 4096, sha256: String(repeating: "a", count: 64))
  private let layout = HostLayout()

  private func request(bump: Int64? = nil) -> RestoreRequest {
    RestoreRequest(file: "backup.db", snapshot: snapshot, contents: contents, bumpRevision: bump)
  }

  /// A founded cluster with data.
  private func input(isHealthy: Bool = true) -> PlanInput {
    var input = PlannerInputs().input(isFounded: true)
    // The restored cluster gets its own token.
    input.identity.token = "t1"
    for index in input.hosts.indices {
      input.hosts[index].isHealthy = isHealthy
      input.hosts[index].observed.answers.byKey[layout.dataFolder] = .file(ObservedFile(kind: .folder, mode: 0o700))
      input.hosts[index].observed.answers.holdData(layout)
      input.hosts[index].observed.answers.byKey[layout.dataFolder + "/"] = .folder(["member"])
      input.hosts[index].service.stop = [HostCommand(["stop"])]
      input.hosts[index].service.start = [HostCommand(["start"])]
    }
    return input
  }

  /// Gives a host the record of an unfinished restore.
  private func begin(_ input: inout PlanInput, _ index: Int, names: [String], bump: Int64? = nil) {
    let record = RestoreRecord(
      id: "0123abcd", token: "t1", sha256: snapshot.sha256, revision: 7,
      before: input.hosts[index].observed.record(layout), hadData: true, bumpRevision: bump,
      members: input.spec.hosts.initialCluster)
    input.hosts[index].observed.answers.byKey[layout.restoreRecord] = .file(
      ObservedFile(kind: .regular, mode: 0o600, content: record.json))
    input.hosts[index].observed.answers.byKey[layout.dataFolder + "/"] = .folder(names)
    input.hosts[index].observed.answers.byKey[layout.restoreScript] = .file(ObservedFile(kind: .regular, mode: 0o700))
  }

  private func steps(_ plan: Plan, _ stage: Stage.ID, _ host: String = "b") -> [Step] {
    plan.steps(for: host).first { $0.stage.id == stage }?.steps ?? []
  }

  @Test func `A manifest that stopping a member moves away is not expected in its old place`() {
    var changed = input()
    for index in changed.hosts.indices {
      changed.hosts[index].observed.answers.byKey[layout.staticPodManifest] = .file(
        ObservedFile(kind: .regular, mode: 0o600, fingerprint: "before", content: Array("old manifest".utf8)))
    }
    let plan = Planner(changed).restore(request())
    #expect(!plan.isRefused, "\(plan.findings)")
    let restoring = steps(plan, .restoring)
    #expect(restoring.contains { $0.writes(layout.staticPodManifest) })
    #expect(!restoring.expectations.contains { $0.path == layout.staticPodManifest })
  }

  @Test(
    arguments: [
      (0, 1, "the members are at revision 1"),
      (0, 2, "the members are at revision 2: 1 of their changes is not in the snapshot"),
      (7, 9, "the members are at revision 9: 2 of their changes are not in the snapshot"),
    ] as [(Int64, Int64, String)])
  func `The changes missing from a snapshot are counted, and a store without writes has none`(
    revision: Int64, newest: Int64, why: String
  ) throws {
    let id = try #require(EtcdID(1))
    var input = input()
    input.observation.members = [
      MemberObservation(
        of: input.hosts[0].host, health: .healthy,
        status: EtcdMemberStatus(memberID: id, clusterID: id, leaderID: nil, version: "3.4.13", revision: newest))
    ]
    var request = request()
    request.contents.revision = revision
    #expect(Planner(input).restore(request).findings.first { $0.code == "restore.loss" }?.why == why)
  }

  @Test func `Data prepared with another revision is prepared again on every host`() {
    var begun = input()
    begin(&begun, 0, names: ["member", "quorate-restore-0123abcd"], bump: 1000)
    begin(&begun, 1, names: ["member", "quorate-restore-0123abcd"], bump: 1000)
    let same = Planner(begun).restore(request(bump: 1000))
    #expect(steps(same, .preparing).isEmpty && !steps(same, .preparing, "c").isEmpty)
    let other = Planner(begun).restore(request())
    #expect(!other.isRefused, "\(other.findings)")
    #expect(steps(other, .preparing).contains { $0.summary.contains("with other options") })
    #expect(steps(other, .preparing).contains { if case .receive = $0 { true } else { false } })
  }

  @Test func `Prepared data is put in place even if its script has since been removed`() {
    var begun = input()
    for index in begun.hosts.indices {
      begin(&begun, index, names: ["member", "quorate-restore-0123abcd"])
      begun.hosts[index].observed.answers.byKey[layout.restoreScript] = nil
    }
    let plan = Planner(begun).restore(request())
    #expect(steps(plan, .preparing).map(\.summary) == ["write \(layout.restoreScript)"])
  }

  @Test func `A cluster is not restored while it has members that the configuration does not have`() {
    var serving = input()
    let clusters = ObservedClusters(states: [.healthy, .healthy, .healthy])
    serving.observation = ClusterObservation(members: Array(clusters.observation.members.prefix(1)))
    let finding = Planner(serving).restore(request()).findings.first { $0.code == "restore.others-serve" }
    #expect(finding?.severity == .error && finding?.what.contains("infra1, infra2 are in it") == true)
    serving.observation = clusters.observation
    #expect(!Planner(serving).restore(request()).findings.contains { $0.code == "restore.others-serve" })
  }

  @Test func `Certificates that are merely due for renewal do not stop a restore`() {
    #expect(PlanRequest.restore(request()).traits.renewalWindowSeconds == 0)
    #expect(PlanRequest.bootstrap.traits.renewalWindowSeconds == nil)
  }

  @Test func `A host already restored with another revision is not mixed with others`() {
    var begun = input()
    begin(&begun, 0, names: ["member", "quorate-swapped-0123abcd"], bump: 1000)
    let plan = Planner(begun).restore(request())
    #expect(plan.findings.contains { $0.code == "restore.other-terms" && $0.severity == .error })
  }

  @Test func `A restore cannot be undone for only some hosts`() {
    var begun = input()
    begin(&begun, 1, names: ["member", "quorate-swapped-0123abcd"])
    begin(&begun, 2, names: ["member", "quorate-swapped-0123abcd"])
    let finished = MemberRecord(cluster: "prod", member: "a", token: "t1", clusterID: "5", memberID: "6")
    begun.hosts[0].observed.answers.byKey[layout.memberRecord] = .file(
      ObservedFile(kind: .regular, mode: 0o600, content: finished.json))
    let plan = Planner(begun).undoRestore()
    #expect(plan.findings.contains { $0.code == "restore.finished-here" && $0.host == "a" })
    #expect(plan.isEmpty)
  }

  @Test func `An undo clears what was staged on a host without a record`() {
    var begun = input()
    begin(&begun, 0, names: ["member", "quorate-restore-0123abcd"])
    let folder = layout.quorateFolder + "/staged-preparing"
    begun.hosts[1].observed.answers.byKey[folder + "/"] = .folder(["0", "list", "ready"])
    let plan = Planner(begun).undoRestore()
    #expect(steps(plan, .undoing) == [.discardStaged(folder: folder)])
    #expect(steps(plan, .undoing, "a").count > 1 && steps(plan, .undoing, "c").isEmpty)
  }

  @Test func `An undo after the data was exchanged says what is set aside, and takes a snapshot of it`() {
    var begun = input()
    for index in begun.hosts.indices { begin(&begun, index, names: ["member", "quorate-swapped-0123abcd"]) }
    let plan = Planner(begun).undoRestore()
    #expect(!plan.isRefused, "\(plan.findings)")
    #expect(plan.findings.contains { $0.code == "restore.undo-loss" && $0.fix.contains("member.undone-ID") })
    // No member answers here that could give a snapshot.
    #expect(plan.findings.contains { $0.code == "snapshot.no-member" })
    #expect(plan.stages.map(\.id) == [.stopping, .undoing])
  }

  @Test func `An undo stops no member that serves, whatever the others do`() {
    var begun = input()
    for index in begun.hosts.indices { begin(&begun, index, names: ["member", "quorate-restore-0123abcd"]) }
    begun.hosts[2].isHealthy = false
    let plan = Planner(begun).undoRestore()
    #expect(plan.stages.first { $0.id == .stopping }?.hosts.map(\.host) == ["c"])
    let start = Step.execute(HostCommand(["start"]))
    #expect(!steps(plan, .undoing, "a").contains(start) && steps(plan, .undoing, "c").contains(start))
  }

  @Test func `Continuing a restore says what is lost if the cluster has served since`() {
    var begun = input()
    begin(&begun, 0, names: ["member", "quorate-restore-0123abcd"])
    let plan = Planner(begun).restore(request())
    #expect(plan.findings.contains { $0.code == "restore.loss" })
    // If the members are stopped, this was already said.
    for index in begun.hosts.indices { begun.hosts[index].isHealthy = false }
    #expect(!Planner(begun).restore(request()).findings.contains { $0.code == "restore.loss" })
  }

  @Test func `A restore that would fill a running member's disk is not started`() {
    var small = input()
    for index in small.hosts.indices {
      let free = index == 1 ? 200_000 : 9_000_000
      small.hosts[index].observed.answers.byKey[ObservedHost.freeSpaceProbe] = .command(
        status: 0, output: Array("Filesystem 1024-blocks Used Available\n/dev/a 9 9 \(free) 1% /\n".utf8))
    }
    let refused = Planner(small).restore(request())
    #expect(refused.findings.filter { $0.code == "restore.room" }.map(\.host) == ["b"])
    // A host that already has the restored data needs no more space, and undoing works even on a full disk.
    begin(&small, 1, names: ["member", "quorate-restore-0123abcd"])
    #expect(!Planner(small).restore(request()).findings.contains { $0.code == "restore.room" })
    small.findings.append(Finding(.error, code: "host.disk", host: "b", what: "0 MiB are free", why: "", fix: ""))
    #expect(!Planner(small).undoRestore().isRefused)
  }

  @Test func `Files staged by an interrupted run do not replace those of the restored cluster`() {
    var left = input()
    let renewal = layout.stagingFolder(of: .renewal)
    left.hosts[0].observed.answers.byKey[renewal + "/"] = .folder(["ready", "list", "0"])
    let first = Planner(left).restore(request())
    #expect(first.stages.map(\.id) == [.resuming])
    // Members are not asked whether they show their certificates: the cluster may no longer be able to answer.
    #expect(steps(first, .resuming, "a") == [.resumeStaged(folder: renewal)])
    let restoring = layout.stagingFolder(of: .restoring)
    var begun = input()
    begin(&begun, 1, names: ["member", "quorate-swapped-0123abcd"])
    begun.hosts[1].observed.answers.byKey[restoring + "/"] = .folder(["ready", "list", "0"])
    #expect(steps(Planner(begun).undoRestore(), .undoing).first == .discardStaged(folder: restoring))
  }

  @Test func `A reinstalled host gets its certificates and service before anything is restored`() {
    var fresh = input(isHealthy: false)
    fresh.hosts[1].observed.answers = ProbeAnswers()
    for index in fresh.hosts[1].pairs.indices { fresh.hosts[1].pairs[index].renewal = ["missing"] }
    let plan = Planner(fresh).restore(request())
    #expect(!plan.isRefused, "\(plan.findings)")
    #expect(plan.stages.prefix(3).map(\.id) == [.service, .files, .preparing])
    #expect(plan.stages.first { $0.id == .files }?.hosts.map(\.host) == ["b"])
    #expect(!steps(plan, .files).contains { $0.writes(layout.memberRecord) })
    #expect(steps(plan, .restoring).contains { $0.writes(layout.memberRecord) })
    // A member that serves must be corrected by other commands.
    fresh.hosts[1].isHealthy = true
    #expect(Planner(fresh).restore(request()).findings.contains { $0.code == "restore.not-ready" })
  }
  @Test func `A restore is not continued from a different snapshot`() {
    var begun = input()
    begin(&begun, 0, names: ["member", "quorate-restore-0123abcd"])
    let other = EtcdSnapshot(bytes: 4096, sha256: String(repeating: "b", count: 64))
    let plan = Planner(begun).restore(RestoreRequest(file: "other.db", snapshot: other, contents: contents))
    let finding = plan.findings.first { $0.code == "restore.other" }
    #expect(finding?.severity == .error && finding?.why.contains(snapshot.sha256) == true)
    #expect(!Planner(begun).restore(request()).findings.contains { $0.code == "restore.other" })
  }

  @Test func `A snapshot from a newer etcd is not given to an older one`() {
    var older = input()
    for index in older.hosts.indices { older.hosts[index].etcdVersion = Version(3, 4, 13) }
    for (version, isRefused) in [("3.5.0", true), ("3.4.0", false), ("3.3.0", false)] {
      var request = request()
      request.contents.clusterVersion = version
      let plan = Planner(older).restore(request)
      #expect(
        plan.findings.contains { $0.code == "restore.version" && $0.severity == .error } == isRefused, "\(version)")
    }
  }

  @Test func `Nothing is restored while a host is unreachable, and the error says how to continue without it`() {
    var cut = input()
    cut.hosts = []
    cut.findings = [Finding(.error, code: "transport.unreachable", host: "c", what: "cannot connect", why: "", fix: "")]
    let plan = Planner(cut).restore(request())
    #expect(plan.isEmpty && plan.isRefused)
    #expect(plan.findings.first { $0.code == "restore.without" }?.what == "the cluster can be restored without c")
  }

  @Test func `A reinstalled host is not restored if no issuer can sign its certificates`() {
    var fresh = input(isHealthy: false)
    fresh.authority = .existing(certificate: Array("ca".utf8), key: .operatorFile(""))
    #expect(!Planner(fresh).restore(request()).findings.contains { $0.code == "ca.key-missing" })
    for index in fresh.hosts[1].pairs.indices { fresh.hosts[1].pairs[index].renewal = ["missing"] }
    let finding = Planner(fresh).restore(request()).findings.first { $0.code == "ca.key-missing" }
    #expect(finding?.severity == .error && finding?.fix.contains("restore without them") == true)
  }

  @Test(
    arguments: [
      (31 << 20, nil, nil), (2046 << 20, nil, "4294967296"), (2000 << 20, nil, nil),
      (61 << 20, "33554432", "134217728"),
      (61 << 20, "67108864", "134217728"), (9000 << 20, "-1", nil), (40 << 20, "134217728", nil),
    ] as [(Int64, String?, String?)])
  func `A snapshot above its members' quota is refused, with the quota that it needs`(
    size: Int64, quota: String?, needed: String?
  ) throws {
    var input = input()
    input.spec.extraArguments = quota.map { [EtcdArgument(name: "quota-backend-bytes", value: $0)] } ?? []
    var request = request()
    request.contents.size = size
    let finding = Planner(input).restore(request).findings.first { $0.code == "restore.quota" }
    #expect((finding != nil) == (needed != nil))
    if let needed {
      #expect(finding?.severity == .error)
      #expect(
        finding?.fix.hasSuffix("etcd: {extraArgs: {quota-backend-bytes: \(needed)}}") == true, "\(finding?.fix ?? "")")
      // The proposed line works.
      input.spec.extraArguments = [EtcdArgument(name: "quota-backend-bytes", value: needed)]
      #expect(!Planner(input).restore(request).findings.contains { $0.code == "restore.quota" })
    }
  }

  /// A node with a control plane's static pods, or with their manifests moved away.
  private func node(isStopped: Bool = false) -> ControlPlaneReaders {
    let host = HostSpec(name: "cp0", address: .loopbackV4)
    let path =
      isStopped ? host.layout.kubernetesFolder + "/kube-apiserver.yaml.quorate" : ControlPlaneNode.manifest(host.layout)
    return ControlPlaneReaders(node: host, answers: ProbeAnswers([path: .file(ObservedFile(kind: .regular))]))
  }

  @Test func `The control plane is stopped with the members, and started after their data was exchanged`() {
    var input = input()
    input.readers = [node()]
    input.otherHosts = [node().node]
    let plan = Planner(input).restore(request())
    #expect(plan.steps(for: "cp0").map(\.stage.id) == [.stopping, .controlPlane])
    #expect(
      plan.steps(for: "cp0").map { $0.steps.map(\.summary) } == [
        ["run `stop the control plane`"], ["run `start the control plane`"],
      ])
    for index in input.hosts.indices { begin(&input, index, names: ["member", "quorate-swapped-0123abcd"]) }
    #expect(Planner(input).undoRestore().steps(for: "cp0").map(\.stage.id) == [.stopping, .undoing])
  }

  @Test func `A control plane that an interrupted restore stopped is started by the run that undoes it`() {
    var begun = input()
    for index in begun.hosts.indices { begin(&begun, index, names: ["member", "quorate-restore-0123abcd"]) }
    begun.readers = [node(isStopped: true)]
    begun.otherHosts = [node().node]
    let steps = Planner(begun).undoRestore().steps(for: "cp0")
    #expect(
      steps.map(\.stage.id) == [.undoing] && steps.first?.steps.map(\.summary) == ["run `start the control plane`"])
  }

  @Test func `The plan says what a lower revision means for clients, and what must be restarted`() {
    var request = request()
    request.raisesRevision = true
    request.cannotRaise = ["etcdctl 3.4 on a"]
    let back = Planner(input()).restore(request).findings.first { $0.code == "revision.not-raised" }
    #expect(back?.severity == .warning && back?.why.hasPrefix("etcdctl 3.4 on a cannot raise it") == true)
    #expect(back?.fix.contains("kube-apiserver") == true)
    request.cannotRaise = []
    request.bumpRevision = RestoreRequest.usualBump
    let raised = Planner(input()).restore(request)
    #expect(raised.findings.first { $0.code == "revision.raised" }?.what == "the revision is raised by 1000000000")
    #expect(steps(raised, .finishing).contains(.etcd(.compare(revision: 1_000_000_007))))
  }
}
