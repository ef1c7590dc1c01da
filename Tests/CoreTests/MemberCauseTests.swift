import Testing

@testable import QuorateCore

/// What a host itself shows of why its member does not serve.
@Suite struct MemberCauseTests {
  private let host = HostSpec(name: "a", address: .loopbackV4)

  private var spec: ClusterSpec {
    ClusterSpec(
      name: "prod", kubernetesVersion: Version(1, 20, 2), hosts: [host], transport: PluginChoice("t"),
      issuer: PluginChoice("i"), serviceManager: PluginChoice("s"), manifestWriter: PluginChoice("m"))
  }

  /// A host whose data folder is on the file system at a mount point; nil: `df` did not answer.
  private func seen(on mountPoint: String?, recorded: String? = nil, fstab: String = "") -> ObservedHost {
    var record = MemberRecord(cluster: "prod", member: "a", token: "t", clusterID: "1", memberID: "2")
    record.dataMount = recorded
    var answers = ProbeAnswers()
    answers.byKey[host.layout.memberRecord] = .file(ObservedFile(kind: .regular, content: record.json))
    answers.byKey["/etc/fstab"] = .file(ObservedFile(kind: .regular, content: Array(fstab.utf8)))
    let table = """
      Filesystem 1024-blocks Used Available Capacity Mounted on
      /dev/vda 100 50 50 50% /
      /dev/vdb 100000 90784 9216 91% \(mountPoint ?? "")

      """
    answers.byKey[ObservedHost.freeSpaceProbe] = .command(
      status: mountPoint == nil ? 124 : 0, output: Array(table.utf8))
    return ObservedHost(name: "a", answers: answers)
  }

  @Test(
    arguments: [
      ("/", "/var/lib/etcd", "", "/var/lib/etcd"),
      ("/var", "/mnt/etcd disk", "", "/mnt/etcd disk"),
      ("/", nil, "UUID=1 / ext4 defaults\nUUID=2\t/var/lib/etcd/  xfs nofail 0 2", "/var/lib/etcd"),
      ("/", nil, "UUID=2 /var xfs nofail\nUUID=3 /var/lib/etcd xfs nofail", "/var"),
      ("/var/lib/etcd", "/var/lib/etcd", "UUID=2 /var/lib/etcd xfs nofail", nil),
      ("/", nil, "#UUID=2 /var/lib/etcd xfs nofail\nUUID=3 /var/lib/etcd2 xfs nofail\nUUID=4 /var xfs noauto", nil),
    ] as [(String, String?, String, String?)])
  func `An empty data folder is lost data only if its disk is mounted`(
    _ present: String, _ recorded: String?, _ fstab: String, _ missing: String?
  ) {
    let seen = seen(on: present, recorded: recorded, fstab: fstab)
    #expect(DataMount(host: host, seen: seen).missing?.mountPoint == missing)
    #expect((Preflight.lostData(host, seen) == nil) == (missing != nil))
  }

  @Test(arguments: [("/var/lib/etcd", ""), (nil, "UUID=2 /var xfs nofail")] as [(String?, String)])
  func `An empty data folder is not lost data while it is unknown whether its disk is mounted`(
    _ recorded: String?, _ fstab: String
  ) {
    #expect(Preflight.lostData(host, seen(on: nil, recorded: recorded, fstab: fstab))?.code == "member.data-unreadable")
    #expect(Preflight.lostData(host, seen(on: nil))?.code == "member.data-lost", "it has no disk of its own")
  }

  @Test func `A record names a mount only if the data has its own, and keeps it while that is unknown`() {
    #expect(DataMount(host: host, seen: seen(on: "/")).toRecord == nil)
    #expect(DataMount(host: host, seen: seen(on: "/var/lib/etcd")).toRecord == "/var/lib/etcd")
    #expect(DataMount(host: host, seen: seen(on: nil, recorded: "/data")).toRecord == "/data")
    #expect(
      !String(decoding: MemberRecord(cluster: "p", member: "a", token: "t").json, as: UTF8.self).contains("Mount"))
  }

  @Test func `Data that the login user cannot read is not lost`() {
    var seen = seen(on: "/")
    let ann = FileOwner(user: "ann", group: "ann")
    seen.answers.byKey[ProbeAnswers.askingFolder] = .file(ObservedFile(kind: .folder, owner: ann))
    seen.answers.byKey["/var/lib/etcd/member"] = .file(ObservedFile(kind: .folder, mode: 0o700, owner: .root))
    #expect(Preflight.lostData(host, seen)?.what == "/var/lib/etcd/member cannot be read")
    seen.answers.byKey["/var/lib/etcd/member"] = .file(ObservedFile(kind: .folder, mode: 0o700, owner: ann))
    #expect(Preflight.lostData(host, seen)?.code == "member.data-lost")
  }

  @Test func `Status warns of a data disk that is nearly full`() async throws {
    try await TemporaryFolder.with { folder in
      var settings = try TrialRun(in: folder).execution.settings
      (settings.spec, settings.plugins.serviceManager) = (spec, Manager())
      var seen = seen(on: "/var/lib/etcd")
      seen.answers.holdData(host.layout)
      let survey = ClusterSurvey(observed: ["a": seen], failures: [])
      let findings = try await ClusterRun(settings).memberFindings(survey)
      #expect(findings.map(\.what) == ["9 MiB are free on the disk of etcd's data (/var/lib/etcd)"])
    }
  }

  private struct Manager: ServiceManager {
    func probes(for member: MemberContext) async throws(PluginError) -> [Probe] { [] }
    func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply {
      ServiceReply()
    }
  }

  @Test func `Empty hosts may be a lost cluster, so a restore is named before an empty cluster`() throws {
    let survey = ClusterSurvey(observed: ["a": ObservedHost(name: "a")], failures: [])
    let fix = try #require(survey.notFounded(spec)?.fix)
    #expect(fix.hasPrefix("if it existed before, restore") && fix.contains("new, empty cluster"))
  }

  /// - Parameter threads: The state, the id and the number of waits of each thread, as they were printed.
  private func vitals(threads: [(String, Int, Int)] = [], received: String = "", metrics: String = "") -> MemberVitals {
    let text = threads.map { "State:\t\($0)\nPid:\t\($1)\nvoluntary_ctxt_switches:\t\($2)\n" }.joined()
    return MemberVitals(
      host: host,
      answers: ProbeAnswers([
        "core.threads": .command(status: 0, output: Array(text.utf8)),
        "core.received": .command(status: 0, output: Array(received.utf8)),
        EtcdSurvey.metricsKey: .http(status: 200, body: Array(metrics.utf8)),
      ]))
  }

  @Test func `A disk that completes no write is named, and one that is only busy is not`() {
    let (idle, waiting) = ("S (sleeping)", "D (disk sleep)")
    let stuck = vitals(threads: [(idle, 7, 1), (waiting, 8, 40), (idle, 7, 1), (waiting, 8, 40)])
    #expect(stuck.stall?.what == "the disk of /var/lib/etcd does not complete writes")
    #expect(vitals(threads: [(idle, 7, 1), (waiting, 8, 40), (idle, 7, 1), (waiting, 8, 55)]).stall == nil)
    #expect(vitals().stall == nil)
  }

  @Test func `A member that catches up says how far behind it is`() {
    let id = ObservedClusters.id(1)
    var leader = EtcdMemberStatus(
      memberID: id, clusterID: id, leaderID: id, version: "3.5.16", raftIndex: 2_000_000, raftAppliedIndex: 2_000_000)
    leader.databaseSize = 250 << 20
    let following = "etcd_server_has_leader 1\n"
    func lag(applied: String) -> String? {
      vitals(metrics: following + "etcd_server_proposals_applied_total \(applied)\n").lag(behind: leader)?.what
    }
    #expect(lag(applied: "1.9995e+06") == "the member is 500 entries behind the leader")
    #expect(lag(applied: "2e+06") == nil && lag(applied: "0") == nil)
    #expect(
      vitals(received: "\(12 << 20)\n", metrics: following).lag(behind: leader)?.what.contains("12 of 250 MiB") == true)
  }

  @Test func `A member without a leader is not said to be catching up`() throws {
    let leader = try #require(ObservedClusters(states: [.healthy]).observation.members[0].status)
    let metrics = "etcd_server_has_leader 0\netcd_server_proposals_applied_total 94\n"
    #expect(vitals(metrics: metrics).lag(behind: leader) == nil)
  }

  @Test func `A member with the data of another one is named before it is started`() {
    let other = HostSpec(name: "b", address: .loopbackV4)
    func findings(owner: Int) -> [String] {
      var spec = spec
      spec.hosts.append(other)
      var observed: [String: ObservedHost] = [:]
      for (host, id) in zip(spec.hosts, [1, 2] as [UInt64]) {
        let record = MemberRecord(
          cluster: "prod", member: host.name, token: "t", clusterID: "9", memberID: "\(ObservedClusters.id(id))")
        var answers = ProbeAnswers([host.layout.memberRecord: .file(ObservedFile(kind: .regular, content: record.json))]
        )
        answers.holdData(host.layout)
        observed[host.name] = ObservedHost(name: host.name, answers: answers)
      }
      // A record of type 1 whose data has the member's id and the cluster's.
      let said = "owner 8 1 16 0 26 4 8 \(owner) 16 9\n"
      observed["a"]?.answers.byKey[Preflight.ownerID] = .command(status: 0, output: Array(said.utf8))
      return ClusterRun.SurveyResult(observed: observed, failures: []).lostData(spec).map(\.what)
    }
    #expect(findings(owner: 2) == ["/var/lib/etcd holds the data of b, not of a"])
    // Its own; and that of a learner, which has no record yet.
    #expect(findings(owner: 1).isEmpty && findings(owner: 3).isEmpty)
  }

  @Test func `If most members have lost their data, a pause does not hide that a restore is needed`() {
    var (paused, lost) = (MemberTrouble(), MemberTrouble())
    paused.cause = .paused("infra0", since: Instant(secondsSinceEpoch: 0), .error)
    lost.isDataLost = seen(on: "/").hasLostData(host)
    let observation = ObservedClusters(states: [.unreachable, .unreachable, .unreachable]).observation
    let health = ClusterHealth(observation, trouble: ["infra0": paused, "infra1": lost, "infra2": lost])
    #expect(health.findings.first?.fix.contains("quorate restore --from-member") == true)
    #expect(!seen(on: "/", recorded: "/var/lib/etcd").hasLostData(host))
  }

  @Test func `A member that was only stopped has no cause to fix`() {
    var stopped = MemberTrouble(failure: "nothing runs it: its supervisor has ended")
    stopped.isStopped = true
    let observation = ObservedClusters(states: [.healthy, .healthy, .unreachable]).observation
    #expect(ClusterHealth(observation, trouble: ["infra2": stopped]).findings.map(\.fix) == ["quorate apply starts it"])
  }

  @Test func `A member that has lost its data gets one error`() async throws {
    try await TemporaryFolder.with { folder in
      var settings = try TrialRun(in: folder).execution.settings
      (settings.spec, settings.plugins.serviceManager) = (spec, Manager())
      let survey = ClusterRun.SurveyResult(observed: ["a": seen(on: "/")], failures: [])
      let health = await ClusterRun(settings).health(in: survey).health
      #expect(survey.findings(health, after: [], spec).filter { $0.host == "a" }.map(\.code) == ["member.data-lost"])
    }
  }

  @Test func `The error of a member behind a closed peer port names the port`() {
    var blocked = MemberTrouble()
    blocked.cause = Finding(
      .error, code: "host.peer-port", host: "infra0", what: "infra0 cannot reach infra2 on 2380", fix: "open it")
    let observation = ObservedClusters(states: [.healthy, .healthy, .unhealthy]).observation
    let own = ClusterHealth(observation, trouble: ["infra0": blocked]).findings.first { $0.host == "infra2" }
    #expect(own?.why == "infra0 cannot reach infra2 on 2380" && own?.fix == "open it")
  }

  @Test func `A member that was not asked is unknown, and does not count against the quorum`() {
    var observation = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation
    observation.members.removeLast(2)
    let health = ClusterHealth(observation)
    #expect(health.unknownVoters == 2 && health.hasQuorum && !health.isHealthy)
    #expect(!health.findings.contains { $0.code == "etcd.quorum-lost" })
    let down = ClusterHealth(ObservedClusters(states: [.unhealthy, .unreachable, .unreachable]).observation)
    #expect(down.unknownVoters == 0 && !down.hasQuorum)
  }
}
