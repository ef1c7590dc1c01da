import Testing

@testable import QuorateCore

@Suite struct ClusterHealthTests {
  private func codes(_ observation: ClusterObservation) -> [String] { ClusterHealth(observation).findings.map(\.code) }

  @Test func `Three healthy members of one cluster are healthy, and one may fail`() {
    let health = ClusterHealth(ObservedClusters(states: [.healthy, .healthy, .healthy]).observation)
    #expect(health.isHealthy && health.findings.isEmpty)
    #expect(health.voters == 3 && health.quorum == 2 && health.margin == 1)
    #expect(health.leaderID == ObservedClusters.id(1))
    #expect(health.clusterIDs == [ObservedClusters.cluster])
  }

  @Test func `The margin is how many members may still fail, and is negative if some must come back`() {
    for count in 1...7 {
      for down in 0...count {
        let states = (0..<count).map { $0 < count - down ? ObservedClusters.State.healthy : .unreachable }
        let health = ClusterHealth(ObservedClusters(states: states).observation)
        guard down < count else {
          #expect(!health.hasQuorum && health.findings.contains { $0.code == "etcd.members-unknown" })
          continue
        }
        #expect(health.margin == count - down - (count / 2 + 1))
        #expect(health.hasQuorum == (health.margin >= 0))
        #expect(health.findings.contains { $0.code == "etcd.quorum-lost" } == !health.hasQuorum)
      }
    }
  }

  @Test func `A member that is down is a finding with its host and the reason`() throws {
    let health = ClusterHealth(ObservedClusters(states: [.healthy, .healthy, .unreachable]).observation)
    let finding = try #require(health.findings.first)
    #expect(
      finding.code == "etcd.member-unreachable" && finding.host == "infra2" && finding.why == "connection refused")
    #expect(health.findings.count == 1 && health.hasQuorum)
  }

  @Test func `Two clusters are found`() {
    let codes = codes(ObservedClusters(states: [.healthy, .healthy, .healthy], split: true).observation)
    #expect(codes.contains("etcd.cluster-split"))
  }

  @Test func `An alarm names the member that raised it`() {
    let health = ClusterHealth(ObservedClusters(states: [.healthy, .healthy, .healthy], alarm: true).observation)
    #expect(health.findings.map(\.what) == ["the NOSPACE alarm is active on infra0"])
  }

  @Test func `A cluster whose only fault is an alarm has its quorum, and is not sent to restore`() {
    var observation = ObservedClusters(states: [.healthy, .healthy, .healthy], alarm: true).observation
    // etcd calls every member unhealthy in this case (`etcdserver/api/etcdhttp/metrics.go`, `checkHealth`).
    for index in observation.members.indices {
      observation.members[index].health = .unhealthy("etcd says: ALARM NOSPACE")
    }
    let health = ClusterHealth(observation)
    #expect(health.findings.map(\.code) == ["etcd.alarm"] && !health.isHealthy)
    #expect(health.hasQuorum && health.healthyVoters == 3 && health.leaderID != nil)
    #expect(health.findings[0].what == "the NOSPACE alarm is active on infra0")
    #expect(health.findings[0].fix.contains("quorate alarms"))
  }

  @Test func `Members that elect a leader have not lost their quorum, and are not sent to restore`() {
    var observation = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation
    for index in observation.members.indices {
      observation.members[index].health = .unhealthy("etcd says: RAFT NO LEADER")
      observation.members[index].status?.leaderID = nil
    }
    let health = ClusterHealth(observation)
    #expect(health.findings.contains { $0.code == "etcd.no-leader" } && !health.isHealthy)
    #expect(!health.findings.contains { $0.code == "etcd.quorum-lost" || $0.fix.contains("restore") })
  }

  @Test func `A member with damaged data is named with etcd's own reason and the command that helps`() {
    let broken = MemberTrouble(failure: "etcd ended with status 2", reason: "failed to open database: invalid database")
    let one = ClusterHealth(
      ObservedClusters(states: [.healthy, .healthy, .unreachable]).observation, trouble: ["infra2": broken])
    #expect(one.findings.map(\.code) == ["etcd.member-unreachable"])
    #expect(one.findings[0].why == "etcd ended with status 2: failed to open database: invalid database")
    #expect(one.findings[0].fix.contains("quorate member rebuild infra2"))
    // No data is left that could be given to two members.
    let two = ClusterHealth(
      ObservedClusters(states: [.unhealthy, .unreachable, .unreachable]).observation,
      trouble: ["infra1": broken, "infra2": broken])
    #expect(!two.findings.contains { $0.fix.contains("rebuild") })
    #expect(two.findings.first { $0.code == "etcd.quorum-lost" }?.fix.contains("quorate restore") == true)
    // For a slow member, no command is proposed that removes its data.
    let slow = ClusterHealth(
      ObservedClusters(states: [.healthy, .healthy, .unreachable]).observation, trouble: ["infra2": MemberTrouble()])
    #expect(slow.findings.map(\.fix) == [""] && slow.findings[0].what == "the member does not answer")
  }

  @Test func `A learner is a warning, not an unhealthy member`() {
    let health = ClusterHealth(ObservedClusters(states: [.healthy, .healthy, .healthy], learner: .behind).observation)
    #expect(health.isHealthy)
    #expect(health.findings.map(\.code) == ["etcd.learner"])
    #expect(health.findings.first?.why == "it has not caught up yet")
    #expect(health.voters == 3)
  }

  @Test func `Members that differ from the configuration are found`() {
    var observation = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation
    for index in observation.members.indices {
      observation.members[index].memberList?.members[0].name = "old"
      observation.members[index].memberList?.members[1].peerURLs = ["https://10.9.9.9:2380"]
      observation.members[index].memberList?.members[2].clientURLs = ["https://10.9.9.9:2379"]
    }
    #expect(codes(observation) == ["etcd.member-name", "etcd.member-peer-url", "etcd.member-client-url"])
    observation.members.removeLast()
    #expect(codes(observation).contains("etcd.member-not-configured"))
    let stranger = MemberObservation(
      host: "infra9", peerURL: "https://10.0.0.99:2380", clientURL: "https://10.0.0.99:2379",
      health: .unreachable("connection refused"))
    observation.members.append(stranger)
    #expect(codes(observation).contains("etcd.member-missing"))
  }

  @Test func `A member that calls itself healthy but answers no client is an error`() {
    var observation = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation
    observation.members[2].memberList = nil
    observation.members[2].status = nil
    observation.members[2].alarms = nil
    #expect(codes(observation) == ["etcd.member-silent"])
    #expect(ClusterHealth(observation).healthyVoters == 2)
  }

  @Test func `An IPv6 address counts as the same in every spelling`() {
    var observation = ObservedClusters(states: [.healthy]).observation
    observation.members[0].peerURL = "https://[fd00::1]:2380"
    observation.members[0].clientURL = "https://[fd00::1]:2379"
    observation.members[0].memberList?.members[0].peerURLs = ["https://[fd00:0:0::1]:2380"]
    observation.members[0].memberList?.members[0].clientURLs = ["https://[FD00::0001]:2379/"]
    #expect(codes(observation).isEmpty)
  }

  @Test func `Different versions of etcd are a warning`() {
    var observation = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation
    observation.members[1].status?.version = "3.5.16"
    #expect(codes(observation) == ["etcd.versions-differ"])
    #expect(ClusterHealth(observation).isHealthy)
  }

  @Test func `A verdict and an observation can be written and read back`() throws {
    var cluster = ObservedClusters(states: [.healthy, .unhealthy, .unreachable], learner: .behind, alarm: true)
    cluster.hashes = [1, 2, nil]
    let observation = cluster.observation
    #expect(try Coded.again(observation) == observation)
    #expect(try Coded.again(ClusterHealth(observation)) == ClusterHealth(observation))
    let gate = HealthGate(target: "infra0", acceptsDowntime: true)
    #expect(try Coded.again(gate) == gate)
    #expect(try Coded.again(gate.judge(observation)) == gate.judge(observation))
  }
}

@Suite struct HashComparisonTests {
  private func cluster(_ hashes: [UInt32?]) -> ClusterObservation {
    ObservedClusters(states: hashes.map { _ in .healthy }, hashes: hashes).observation
  }

  @Test func `Equal hashes at the same revision are equal`() {
    #expect(HashComparison(cluster([5, 5, 5])) == .equal(hash: 5, revision: 10))
  }

  @Test func `Different hashes at the same revision are listed by host`() {
    let observation = cluster([5, 6, 5])
    #expect(HashComparison(observation) == .different(revision: 10, hashes: ["infra0": 5, "infra1": 6, "infra2": 5]))
    let finding = ClusterHealth(observation).findings.first
    #expect(finding?.what == "the members' hashes differ at revision 10")
    #expect(finding?.why == "infra1 differs from the majority: infra0 5, infra1 6, infra2 5")
    #expect(finding?.fix.hasPrefix("quorate member rebuild infra1 ") == true)
  }

  @Test func `A member without a hash does not hide that the others differ, and neither of them is blamed`() {
    let observation = cluster([5, 6, nil])
    #expect(HashComparison(observation) == .different(revision: 10, hashes: ["infra0": 5, "infra1": 6]))
    #expect(observation.hashesDiffer?.fix.hasPrefix("no majority shows which data is right") == true)
    #expect(cluster([5, 5, 6, nil, nil]).oddMembers.isEmpty)
  }

  @Test func `A host that is still to join does not count against the majority`() {
    var observation = cluster([5, 6, 5])
    observation.members.append(MemberObservation(host: "new", peerURL: "", clientURL: "", health: .unreachable("off")))
    #expect(observation.oddMembers == ["infra1"])
  }

  @Test func `A member that refuses to start beside members that differ is not told to copy them`() {
    let observation = ObservedClusters(states: [.unreachable, .healthy, .healthy], hashes: [nil, 6, 5]).observation
    let trouble = MemberTrouble(failure: "etcd ended", reason: "found data inconsistency with peers")
    let own = ClusterHealth(observation, trouble: ["infra0": trouble]).findings.first { $0.host == "infra0" }
    #expect(own?.fix.hasPrefix("its data may be the right one") == true)
  }

  @Test func `Members that refuse to start beside one that differs are not called damaged, and call for no restore`() {
    let observation = ObservedClusters(states: [.unreachable, .unreachable, .healthy]).observation
    let trouble = MemberTrouble(failure: "etcd ended", reason: "found data inconsistency with peers")
    let text = ClusterHealth(observation, trouble: ["infra0": trouble, "infra1": trouble]).findings
      .map { "\($0.what) \($0.fix)" }.joined(separator: "\n")
    #expect(text.contains("its data differs from another member's") && text.contains("its data may be the right one"))
    #expect(!text.contains("damaged") && !text.contains("--from-member") && !text.contains("rebuild"), "\(text)")
  }

  @Test(arguments: [true, false]) func `No member is restarted while the members differ`(restarts: Bool) async throws {
    try await TemporaryFolder.with { folder in
      let run = try TrialRun(in: folder).execution
      var plan = run.plan
      let wait = Step.awaitHealth(endpoint: plan.spec.hosts[0].metricsEndpoint, seconds: 1, restarted: restarts)
      let turn = HostSteps(host: "infra0", steps: [wait])
      plan.stages = [Stage(id: .update, after: [], rollout: .oneAtATime(gate: GateRule()), hosts: [turn])]
      let refusals = await run.assessment.differingData(beforeRestartsOf: plan, cluster([5, 6, 5]))
      #expect(refusals.map(\.code) == (restarts ? ["etcd.hashes-differ"] : []))
      #expect(await run.assessment.differingData(beforeRestartsOf: plan, cluster([5, 5, 5])).isEmpty)
      plan.spec.extraArguments = [EtcdArgument(name: "feature-gates", value: "InitialCorruptCheck=false")]
      #expect(await run.assessment.differingData(beforeRestartsOf: plan, cluster([5, 6, 5])).isEmpty)
    }
  }

  @Test func `A member that differs from the majority is the last to be asked for a snapshot`() {
    let observation = cluster([5, 6, 5])
    #expect(ClusterHealth(observation).snapshotSources(observation) == ["infra2", "infra0", "infra1"])
  }

  @Test func `A member that differs from the majority does not take over from the leader`() async throws {
    try await TemporaryFolder.with { folder in
      let trial = try TrialRun(in: folder)
      _ = try await trial.execution.changeEtcd(
        .moveLeader(to: nil), of: "infra0", .update, knowing: cluster([5, 6, 5]))
      await trial.execution.moveLeader(awayFrom: "infra0", .update, sparing: [], cluster([5, 6, 5]))
      #expect(trial.member.asked == [ObservedClusters.id(3), ObservedClusters.id(3)])
    }
  }

  @Test func `A member that differs from the majority is not made the leader on request`() {
    var input = PlannerInputs().input(isFounded: true)
    input.observation = cluster([5, 6, 5])
    #expect(Planner(input).plan(.moveLeader(to: "infra1")).findings.map(\.code) == ["etcd.hashes-differ"])
    #expect(!Planner(input).plan(.moveLeader(to: "infra2")).isRefused)
  }

  @Test func `Hashes cannot be compared if revision, compact revision or version differ`() {
    var revision = cluster([5, 6, 5])
    revision.members[1].hash?.revision = 11
    #expect(
      HashComparison(revision) == .notComparable("the members differ in revision: infra0 10, infra1 11, infra2 10"))
    var compacted = cluster([5, 6, 5])
    compacted.members[2].hash?.compactRevision = 4
    #expect(
      HashComparison(compacted)
        == .notComparable("the members differ in compact revision: infra0 -1, infra1 -1, infra2 4"))
    var version = cluster([5, 6, 5])
    version.members[0].status?.version = "3.5.16"
    #expect(
      HashComparison(version)
        == .notComparable("the members differ in etcd version: infra0 3.5.16, infra1 3.4.23, infra2 3.4.23"))
    var unknown = cluster([5, 6, 5])
    unknown.members[1].status = nil
    #expect(HashComparison(unknown) == .notComparable("infra1's etcd version is not known"))
  }

  @Test func `A hash of the database file, a missing hash and a single member cannot be compared`() {
    var whole = cluster([5, 6, 5])
    whole.members[0].hash?.compactRevision = nil
    #expect(
      HashComparison(whole)
        == .notComparable("infra0 gave a hash of its database file: etcd 3.4.23 offers no other one this way"))
    #expect(HashComparison(cluster([5, nil, 5])) == .notComparable("infra1 gave none"))
    #expect(HashComparison(cluster([nil, nil, 5])) == .notComparable("only infra2 gave one"))
    #expect(HashComparison(cluster([nil, nil, nil])) == .notComparable("no member gave one"))
    #expect(HashComparison(cluster([5])) == .notComparable("there is only one member"))
  }

  @Test
  func `If etcd's authentication keeps this program out, the missing user is named, and no restore is advised`() {
    var observation = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation
    for index in observation.members.indices {
      observation.members[index].denial = EtcdDenial(.user, user: "kube-etcd-healthcheck-client")
    }
    let seeing = ClusterHealth(observation)
    #expect(seeing.isHealthy && seeing.findings.map(\.code) == ["etcd.denied"])
    #expect(seeing.findings.first?.why.contains("no user kube-etcd-healthcheck-client") == true)
    // Newer versions do not even list the members.
    for index in observation.members.indices {
      (observation.members[index].memberList, observation.members[index].status) = (nil, nil)
    }
    let blind = ClusterHealth(observation)
    #expect(!blind.isHealthy && blind.findings.filter { $0.severity == .error }.map(\.code) == ["etcd.denied"])
    #expect(!blind.findings.contains { $0.fix.contains("restore") || $0.fix.contains("apply") })
  }
}
