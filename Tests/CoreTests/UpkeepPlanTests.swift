import Testing

@testable import QuorateCore

/// How a NOSPACE alarm is cleared, whatever keeps it active.
@Suite struct UpkeepPlanTests {
  private let base = PlannerInputs()

  /// A cluster with an alarm, whose members run with etcd's default quota.
  ///
  /// - Parameters:
  ///   - dead: Hosts that cannot be reached.
  ///   - size: The databases' size, in bytes.
  private func input(dead: [String] = [], size: Int64 = 1 << 30) -> PlanInput {
    var input = base.input(isFounded: true)
    let names = input.spec.hosts.map(\.name)
    var observation =
      ObservedClusters(states: names.map { dead.contains($0) ? .unreachable : .healthy }, alarm: true).observation
    for (index, name) in names.enumerated() {
      observation.members[index].host = name
      observation.members[index].status?.databaseSize = size
      observation.members[index].status?.databaseSizeInUse = size
    }
    input.observation = observation
    input.hosts.removeAll { dead.contains($0.host.name) }
    input.findings = dead.map { Finding(.error, code: "transport.unreachable", host: $0, what: "cannot connect to it") }
    return input
  }

  private func errors(_ plan: Plan) -> [String] { plan.findings.filter { $0.severity == .error }.map(\.code) }

  @Test func `An alarm can be cleared while a host is dead, if the others are a quorum`() {
    let plan = Planner(input(dead: ["c"])).disarm()
    #expect(!plan.isRefused && plan.stages.map(\.id) == [.disarming], "\(plan.findings)")
    #expect(plan.findings.map(\.host) == ["c"])
    #expect(errors(Planner(input(dead: ["b", "c"])).disarm()) == ["transport.unreachable", "transport.unreachable"])
    #expect(PlanRequest.disarm.allowsUnreachableHosts)
    #expect(PlanRequest.defragment([], compacting: true).allowsUnreachableHosts)
  }

  @Test
  func `While a host is dead, the others free space if downtime is accepted`()
    throws
  {
    var one = input(dead: ["c"])
    one.takesSnapshot = false
    #expect(errors(Planner(one).defragment([], compacting: true)) == ["members.downtime"])
    one.acceptsDowntime = true
    let plan = Planner(one).defragment([], compacting: true)
    #expect(!plan.isRefused && plan.stages.map(\.id) == [.compacting, .defragmenting], "\(plan.findings)")
    let stage = try #require(plan.stages.last)
    // The leader comes last.
    #expect(stage.hosts.map(\.host) == ["b", "a"])
    guard case .oneAtATime(let gate) = stage.rollout else {
      Issue.record("\(stage.rollout)")
      return
    }
    #expect(gate.clearsAlarms && gate.acceptsDowntime)
    #expect(errors(Planner(input()).defragment([], compacting: false)).isEmpty)
  }

  @Test func `A member whose disk has no room for the new file is not defragmented`() {
    var full = input()
    for (index, free) in [1_000_000, 2_000_000, 2_000_000].enumerated() {
      full.hosts[index].observed.answers.byKey[ObservedHost.freeSpaceProbe] = .command(
        status: 0, output: Array("Filesystem 1024-blocks Used Available\n/dev/a 9 9 \(free) 1% /\n".utf8))
    }
    let plan = Planner(full).defragment([], compacting: false)
    #expect(plan.findings.filter { $0.code == "defrag.room" }.map(\.host) == ["a"] && plan.isRefused)
    #expect(!Planner(full).defragment(["b", "c"], compacting: false).isRefused)
    // After a compaction, the database may need less space.
    let compacted = Planner(full).defragment([], compacting: true)
    #expect(compacted.findings.filter { $0.code == "defrag.room" }.map(\.severity) == [.warning])
  }

  @Test func `If the data exceeds the quota, the error has both sizes and the flag that helps`() throws {
    let plan = Planner(input(size: 5 << 30)).disarm()
    #expect(errors(plan) == ["alarm.cause-stands", "alarm.cause-stands", "alarm.cause-stands"])
    let finding = try #require(plan.findings.first)
    #expect(finding.what == "the database has reached its quota: 5.0 GiB of 2.0 GiB")
    #expect(finding.why.contains("5.0 GiB of it is in use"))
    #expect(finding.fix.contains("quota-backend-bytes: 8589934592 in etcd.extraArgs"))
  }

  @Test(
    arguments: [
      ("-1", 9 << 30, false), ("-0x1", 9 << 30, false), ("0", 3 << 30, true), ("0", 1 << 30, false),
      ("0x100000000", 3 << 30, false), ("4_294_967_296", 5 << 30, true), ("17179869184", 9 << 30, false),
      ("17179869184", 16 << 30, true),
    ] as [(String, Int64, Bool)])
  func `A negative quota means none, 0 means etcd's default, and above 8 GiB is allowed`(
    value: String, size: Int64, isFull: Bool
  ) {
    var one = input(size: size)
    one.spec.extraArguments = [EtcdArgument(name: "quota-backend-bytes", value: value)]
    for index in one.hosts.indices { one.hosts[index].existing.manifest = [] }
    #expect(errors(Planner(one).disarm()).contains("alarm.cause-stands") == isFull)
    // The result is the same if the member's manifest has the quota, or, since 3.6, the member itself reports it.
    for index in one.hosts.indices {
      let path = one.hosts[index].host.layout.staticPodManifest
      one.hosts[index].existing.manifest = [DesiredFile(path: path, mode: 0o600, text: "")]
      one.hosts[index].observed.answers.byKey[path] = .file(base.seen("    - --quota-backend-bytes=\(value)\n"))
    }
    #expect(errors(Planner(one).disarm()).contains("alarm.cause-stands") == isFull)
    if let number = Int64(value) {
      for index in one.hosts.indices {
        let path = one.hosts[index].host.layout.staticPodManifest
        one.hosts[index].observed.answers.byKey[path] = .file(base.seen("    - --quota-backend-bytes=1\n"))
        one.observation.members[index].status?.databaseQuota = number
      }
      #expect(errors(Planner(one).disarm()).contains("alarm.cause-stands") == isFull)
    }
  }

  @Test func `A quota above 8 GiB is proposed with etcd's advice against it`() {
    let fix = Planner(input(size: 8 << 30)).disarm().findings.first { $0.code == "alarm.cause-stands" }?.fix
    #expect(fix?.contains("quota-backend-bytes: 17179869184 in") == true, "\(fix ?? "")")
    #expect(
      fix?.hasSuffix("etcd advises against more than 8 GiB: find out first what fills it") == true, "\(fix ?? "")")
  }

  @Test func `A configuration that removes the quota also removes the alarm's cause`() throws {
    var full = input(size: 3 << 30)
    raise(&full, to: "-1")
    let plan = Planner(full).disarm()
    #expect(!plan.isRefused && plan.stages.map(\.id) == [.update, .disarming], "\(plan.findings)")
    let note = try #require(plan.findings.first { $0.code == "alarm.quota" })
    #expect(note.what == "the member is restarted without its quota of 2.0 GiB, as configured")
  }

  /// Gives the members another quota, 4 GiB, and another flag.
  private func raise(_ input: inout PlanInput, to quota: String = "4294967296", besides flag: String = "--name=m") {
    input.spec.extraArguments = [EtcdArgument(name: "quota-backend-bytes", value: quota)]
    for index in input.hosts.indices {
      let path = input.hosts[index].host.layout.staticPodManifest
      let text = "    - \(flag)\n    - --quota-backend-bytes=\(quota)\n"
      input.hosts[index].existing.manifest = [DesiredFile(path: path, mode: 0o600, text: text)]
      input.hosts[index].observed.answers.byKey[path] = .file(base.seen("    - --name=m\n"))
      // Other pending changes wait until the alarm is cleared.
      input.hosts[index].observed.answers.byKey["/unit"] = .file(base.seen("another unit", mode: 0o644))
      input.hosts[index].pairs[0].renewal = ["expires soon"]
    }
  }

  @Test func `During an alarm, members get a larger quota one at a time, and no other change`() throws {
    var full = input(size: 3 << 30)
    raise(&full)
    let plan = Planner(full).disarm()
    #expect(!plan.isRefused && plan.stages.map(\.id) == [.update, .disarming], "\(plan.findings)")
    let stage = try #require(plan.stages.first)
    guard case .oneAtATime(let gate) = stage.rollout else {
      Issue.record("\(stage.rollout)")
      return
    }
    #expect(gate.clearsAlarms && !gate.acceptsDowntime)
    #expect(stage.hosts.map(\.host) == ["a", "b", "c"] && stage.certificates.isEmpty)
    for host in stage.hosts {
      let written = host.steps.compactMap { if case .write(let change) = $0 { change.file.path } else { nil } }
      #expect(written == [base.host(host.host).layout.staticPodManifest])
      #expect(host.steps.contains { $0.stopsMember })
    }
    #expect(plan.stages.last?.after == [.update])

    // The remaining members are enough if it is accepted that the cluster stops while one is restarted.
    var less = input(dead: ["c"], size: 3 << 30)
    raise(&less)
    #expect(errors(Planner(less).disarm()) == ["members.downtime"])
    less.acceptsDowntime = true
    #expect(Planner(less).disarm().stages.first?.hosts.map(\.host) == ["a", "b"])
  }

  @Test func `During an alarm, a quota is not changed together with other settings of the member`() throws {
    var full = input(size: 3 << 30)
    raise(&full, besides: "--name=other")
    let plan = Planner(full).disarm()
    #expect(!plan.stages.contains { $0.id == .update })
    #expect(errors(plan).allSatisfy { $0 == "alarm.cause-stands" } && plan.isRefused)
    #expect(plan.findings.first?.fix.contains("undo those") == true)
  }

  @Test func `A learner is left out when all members are defragmented`() throws {
    var one = input()
    for index in one.observation.members.indices {
      guard var list = one.observation.members[index].memberList else { continue }
      list.members[2].isLearner = true
      one.observation.members[index].memberList = list
    }
    one.acceptsDowntime = true
    let plan = Planner(one).defragment([], compacting: false)
    #expect(!plan.isRefused && plan.stages.last?.hosts.map(\.host) == ["b", "a"], "\(plan.findings)")
    #expect(plan.findings.filter { $0.code == "defrag.learner" }.map(\.host) == ["c"])
    #expect(errors(Planner(one).defragment(["c"], compacting: false)) == ["defrag.learner"])
  }

  /// A manifest with a liveness probe as kubeadm writes it.
  private func manifest(_ path: String) -> String {
    """
    apiVersion: v1
    kind: Pod
    spec:
      containers:
      - command:
        - etcd
        image: etcd
        livenessProbe:
          failureThreshold: 8
          httpGet:
            path: \(path)
            port: 2381
          periodSeconds: 10
          timeoutSeconds: 15
        name: etcd
        startupProbe:
          failureThreshold: 24
    """
  }

  @Test func `A kubelet that would kill etcd during a long defragmentation is stopped for that time`() throws {
    func plan(_ path: String, size: Int64, alarm: Bool = false, pause: Bool = true) -> Plan {
      var one = input(size: size)
      if !alarm { for index in one.observation.members.indices { one.observation.members[index].alarms = [] } }
      for index in one.hosts.indices {
        let file = one.hosts[index].host.layout.staticPodManifest
        one.hosts[index].observed.answers.byKey[file] = .file(base.seen(manifest(path)))
        if pause {
          one.hosts[index].service.watchPause = WatchPause(begin: [HostCommand(["hold"])], end: [HostCommand(["go"])])
        }
      }
      return Planner(one).defragment([], compacting: false)
    }
    let held = [Step.execute(HostCommand(["hold"])), .etcd(.defragment), .execute(HostCommand(["go"]))]
    func steps(_ plan: Plan) -> [Step]? { plan.stages.last?.hosts.first?.steps }
    #expect(steps(plan("/livez", size: 500 << 20)) == [.etcd(.defragment)])
    let long = plan("/livez", size: 2 << 30)
    #expect(steps(long) == held && long.stages.last?.hosts.first?.undo == [.execute(HostCommand(["go"]))])
    #expect(long.findings.first { $0.code == "defrag.liveness" }?.why.contains("120 s") == true)
    // Kubernetes 1.20 to 1.24: the probe fails as long as NOSPACE is active.
    #expect(steps(plan("/health", size: 1 << 20, alarm: true)) == held)
    #expect(
      steps(plan("/health?exclude=NOSPACE&serializable=true", size: 1 << 20, alarm: true)) == [.etcd(.defragment)])
    // This service manager cannot do it, but the user can.
    let warned = plan("/livez", size: 2 << 30, pause: false)
    #expect(steps(warned) == [.etcd(.defragment)])
    #expect(warned.findings.first { $0.code == "defrag.liveness" }?.severity == .warning)
  }

  @Test func `A kubelet's time limit is read from the manifest`() throws {
    let probe = try #require(MemberManifest(manifest("/livez")).livenessProbe)
    #expect(probe.patience == 120 && probe.path == "/livez" && !probe.failsWithoutSpace)
    #expect(MemberManifest("spec:\n  containers:\n  - image: etcd\n").livenessProbe == nil)
  }
}
