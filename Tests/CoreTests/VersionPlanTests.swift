import Testing

@testable import QuorateCore

/// What a plan does if members run another version than they would start with.
@Suite struct VersionPlanTests {
  /// - Parameters:
  ///   - running: The members' versions, in the hosts' order.
  ///   - program: The version of the program on the hosts; nil: the image decides.
  private func input(running: [String], wanted: Version, program: Version? = nil) throws -> PlanInput {
    var input = PlannerInputs().input(isFounded: true)
    for index in input.hosts.indices {
      input.hosts[index].etcdVersion = program ?? wanted
      input.hosts[index].existing.etcdVersion = program
      input.hosts[index].service.restartUnchanged = [HostCommand(["restart"])]
    }
    let cluster = try #require(EtcdID(99))
    input.observation = ClusterObservation(
      members: try zip(input.spec.hosts, running).enumerated().map { index, pair in
        let id = try #require(EtcdID(UInt64(index + 1)))
        return MemberObservation(
          of: pair.0, health: .healthy,
          status: EtcdMemberStatus(memberID: id, clusterID: cluster, leaderID: id, version: pair.1))
      })
    return input
  }

  @Test func `apply does not change the minor version`() throws {
    let up = Planner(try input(running: ["3.4.23", "3.4.23", "3.4.23"], wanted: Version(3, 5, 16))).bootstrap()
    let finding = try #require(up.findings.first { $0.code == "upgrade.needed" })
    #expect(finding.severity == .error && finding.fix == "quorate upgrade --to 3.5.16")
    let down = Planner(try input(running: ["3.5.16", "3.5.16", "3.5.16"], wanted: Version(3, 4, 13))).bootstrap()
    #expect(down.findings.first { $0.code == "upgrade.needed" }?.why.contains("etcd does not go back") == true)
  }

  @Test func `A new patch version is not treated as an upgrade`() throws {
    let plan = Planner(try input(running: ["3.4.23", "3.4.23", "3.4.23"], wanted: Version(3, 4, 13))).bootstrap()
    #expect(plan.findings.isEmpty && plan.isEmpty)
  }

  @Test func `While one member still runs the old version, the others can go back to it`() throws {
    let plan = Planner(try input(running: ["3.5.16", "3.5.16", "3.4.23"], wanted: Version(3, 4, 13))).bootstrap()
    #expect(!plan.findings.contains { $0.code == "upgrade.needed" })
  }

  @Test func `A member that is down is repaired even if another version is pending`() throws {
    var changed = try input(
      running: ["3.4.23", "3.4.23", "3.4.23"], wanted: Version(3, 5, 16), program: Version(3, 5, 16))
    changed.observation.members[2].status = nil
    changed.hosts[2].isHealthy = false
    changed.hosts[2].service.needsStart = true
    changed.hosts[2].service.start = [HostCommand(["start"])]
    let plan = Planner(changed).bootstrap()
    #expect(!plan.isRefused, "\(plan.findings)")
    #expect(plan.findings.first { $0.code == "upgrade.needed" }?.severity == .warning)
    #expect(plan.stages.map(\.id) == [.starting] && plan.stages.first?.hosts.map(\.host) == ["c"])
  }

  @Test func `A member that is down does not come up with the configuration's new minor version`()
    throws
  {
    var changed = try input(running: ["3.5.16", "3.5.16", "3.5.16"], wanted: Version(3, 6, 4))
    changed.observation.members[2].status = nil
    changed.hosts[2].isHealthy = false
    let finding = try #require(Planner(changed).bootstrap().findings.first { $0.code == "upgrade.needed" })
    #expect(finding.severity == .error && finding.what.contains("c would come up as 3.6"))
    #expect(finding.fix.hasPrefix("set the version that runs: `etcd: {version: 3.5.16}`"))
    // In the middle of an upgrade, it may be either version.
    changed.observation.members[1].status?.version = "3.6.4"
    #expect(!Planner(changed).bootstrap().findings.contains { $0.what.contains("c would come up") })
  }

  @Test func `Members whose program was replaced are restarted one at a time`() throws {
    let changed = try input(
      running: ["3.5.15", "3.5.16", "3.5.15"], wanted: Version(3, 5, 21), program: Version(3, 5, 16))
    let plan = Planner(changed).bootstrap()
    #expect(plan.stages.map(\.id) == [.update])
    #expect(plan.stages.first?.hosts.map(\.host) == ["a", "c"])
    let steps = plan.steps(for: "a").flatMap(\.steps)
    #expect(steps.contains(.execute(HostCommand(["restart"]))))
    #expect(
      steps.last == .awaitHealth(endpoint: changed.hosts[0].host.metricsEndpoint, seconds: 180, restarted: true))
  }

  @Test(arguments: [Version(3, 5, 16), nil])
  func `If hosts have their own program, the plan says before an upgrade that it must be replaced`(
    _ program: Version?
  ) throws {
    var changed = try input(
      running: ["3.4.23", "3.4.23", "3.4.23"], wanted: Version(3, 5, 16), program: program)
    changed.takesSnapshot = false
    let path = changed.hosts[0].host.layout.staticPodManifest
    for index in changed.hosts.indices {
      changed.hosts[index].observed.answers.byKey[path] = .file(PlannerInputs().seen("manifest of 3.4"))
    }
    let plan = Planner(changed).upgrade(UpgradeRequest(etcd: Version(3, 5, 16)))
    let note = try #require(plan.findings.first { $0.code == "upgrade.way-back" }, "\(plan.findings)")
    #expect(note.why.contains("install it again") == (program != nil))
  }

  @Test func `An upgrade is refused if the hosts still have the old program`() throws {
    var changed = try input(
      running: ["3.4.23", "3.4.23", "3.4.23"], wanted: Version(3, 5, 16), program: Version(3, 4, 23))
    changed.spec.etcdVersion = Version(3, 5, 16)
    let plan = Planner(changed).upgrade(UpgradeRequest(etcd: Version(3, 5, 16)))
    #expect(plan.findings.filter { $0.code == "upgrade.program" }.map(\.host) == ["a", "b", "c"])
    // If there is no upgrade path to that version, its installation is not proposed.
    changed.spec.etcdVersion = Version(3, 5, 1)
    let codes = Planner(changed).upgrade(UpgradeRequest(etcd: Version(3, 5, 1))).findings.map(\.code)
    #expect(codes.contains("upgrade.faulty") && !codes.contains("upgrade.program"))
    changed = try input(running: ["3.4.23", "3.4.23", "3.4.23"], wanted: Version(3, 5, 16), program: Version(3, 5, 16))
    changed.spec.etcdVersion = Version(3, 5, 16)
    changed.takesSnapshot = false
    let upgrade = Planner(changed).upgrade(UpgradeRequest(etcd: Version(3, 5, 16)))
    #expect(!upgrade.isRefused, "\(upgrade.findings)")
    #expect(upgrade.stages.map(\.id) == [.update])
  }

  @Test func `Authentication that no member reports is not taken for off`() throws {
    let changed = try input(
      running: ["3.4.23", "3.4.23", "3.4.23"], wanted: Version(3, 5, 16), program: Version(3, 5, 16))
    var request = UpgradeRequest(etcd: Version(3, 5, 16))
    request.isAuthenticationUnknown = true
    #expect(Planner(changed).upgrade(request).findings.contains { $0.code == "upgrade.authentication" })
  }

  @Test(arguments: [
    ("3.4.23", Version(3, 5, 1), ["error upgrade.faulty"]),
    ("3.5.16", Version(3, 5, 9), ["warning upgrade.older-release"]),
    ("3.4.23", Version(3, 5, 16), []),
  ])
  func `An upgrade to a version of Kubernetes judges the etcd that the hosts have, not kubeadm's`(
    _ running: String, _ program: Version, _ expected: [String]
  ) throws {
    var changed = try input(running: [running, running, running], wanted: Version(3, 5, 21), program: program)
    changed.takesSnapshot = false
    let findings = Planner(changed).upgrade(UpgradeRequest(etcd: Version(3, 5, 21))).findings
    #expect(findings.filter { $0.severity != .note }.map { "\($0.severity) \($0.code)" } == expected)
  }

  @Test(arguments: [
    (Version(3, 5, 1), "upgrade.faulty", true), (Version(3, 6, 4), "upgrade.learners", true),
    (Version(3, 4, 23), "upgrade.downgrade", false), (Version(3, 5, 30), nil, false),
  ])
  func `A host's own etcd is judged before its member joins or is started`(
    _ program: Version, _ code: String?, _ concernsStoppedMember: Bool
  ) throws {
    var changed = try input(
      running: ["3.5.16", "3.5.16", "3.5.16"], wanted: Version(3, 5, 16), program: Version(3, 5, 16))
    changed.observation.members[2].status = nil
    changed.hosts[2].isHealthy = false
    (changed.hosts[2].etcdVersion, changed.hosts[2].existing.etcdVersion) = (program, program)
    let warning = Planner(changed).bootstrap().findings.first { $0.host == "c" && $0.subject == .upgrade }
    #expect(warning?.severity == (concernsStoppedMember ? .warning : nil))
    try letLastMemberJoin(&changed)
    let error = Planner(changed).bootstrap().findings.first { $0.host == "c" && $0.subject == .upgrade }
    #expect(error?.code == code)
    #expect(error.map { $0.severity == .error && $0.fix == "install etcd 3.5.16 on c first" } ?? true)
  }

  @Test(arguments: [("3.6.11", Version(3, 5, 32), "upgrade.downgrade"), ("3.5.16", Version(3, 5, 1), "upgrade.faulty")])
  func `A member that still answers is not rebuilt with an etcd that cannot join or loses writes`(
    _ running: String, _ program: Version, _ code: String
  ) throws {
    let present = try #require(Version(running))
    var changed = try input(running: [running, running, running], wanted: present, program: present)
    (changed.hosts[2].etcdVersion, changed.hosts[2].existing.etcdVersion) = (program, program)
    try letLastMemberJoin(&changed)
    #expect(EtcdVersions(input: changed).unfitPrograms.map { "\($0.severity) \($0.code)" } == ["error " + code])
  }

  /// Lets the first two members list only themselves.
  private func letLastMemberJoin(_ input: inout PlanInput) throws {
    let others = try zip(input.spec.hosts, input.observation.members).prefix(2).map { host, member in
      let id = try #require(member.status).memberID
      return EtcdMember(id: id, name: host.name, peerURLs: [host.peerURL], clientURLs: [], isLearner: false)
    }
    let first = try #require(input.observation.members[0].status)
    input.observation.members[0].memberList = EtcdMemberList(
      header: EtcdAnswerHeader(clusterID: first.clusterID, memberID: first.memberID), members: others)
    input.membership = Membership(spec: input.spec, others: [], facts: ClusterFacts(input.observation), observed: [:])
    try #require(input.membership?.joining.map(\.host) == ["c"])
  }

  /// An input whose manifests name another image than the current ones.
  private func exchanging(_ running: String, _ wanted: Version) throws -> PlanInput {
    var input = try input(running: [running, running, running], wanted: wanted)
    let path = input.hosts[0].host.layout.staticPodManifest
    for index in input.hosts.indices {
      input.hosts[index].existing.manifest = [DesiredFile(path: path, mode: 0o600, text: "image: x/etcd:\(wanted)-0\n")]
      input.hosts[index].observed.answers.byKey[path] = .file(PlannerInputs().seen("image: x/etcd:\(running)-0\n"))
    }
    return input
  }

  @Test func `No version goes down silently, whichever writer makes the manifest`() throws {
    let plan = Planner(try exchanging("3.5.15", Version(3, 5, 9))).bootstrap()
    let finding = try #require(plan.findings.first { $0.code == "upgrade.older-release" }, "\(plan.findings)")
    #expect(finding.severity == .warning)
    #expect(finding.what == "the members run etcd 3.5.15, and would come up as 3.5.9: a, b, c")
    #expect(finding.fix.hasSuffix("`etcd: {version: 3.5.15}`"))
    let up = Planner(try exchanging("3.5.9", Version(3, 5, 15))).bootstrap()
    #expect(!up.findings.contains { $0.code.hasPrefix("upgrade.") })
  }

  @Test func `No upgrade leads to a release that loses writes, and a cluster that runs one is warned`() throws {
    let plan = Planner(try exchanging("3.5.4", Version(3, 5, 1))).bootstrap()
    #expect(plan.findings.first { $0.code == "upgrade.faulty" }?.severity == .error)
    let staying = Planner(try input(running: ["3.5.1", "3.5.1", "3.5.1"], wanted: Version(3, 5, 1))).bootstrap()
    let finding = try #require(staying.findings.first { $0.code == "etcd.faulty-release" })
    #expect(finding.severity == .warning && finding.fix == "quorate upgrade --to 3.5.32")
  }

  @Test func `A cluster that is being upgraded to a sound release is not also told to leave the old one`() throws {
    let leaving = Planner(try exchanging("3.5.1", Version(3, 5, 30))).bootstrap()
    #expect(leaving.stages.map(\.id) == [.update])
    #expect(!leaving.findings.contains { $0.code == "etcd.faulty-release" }, "\(leaving.findings)")
  }

  @Test func `A new cluster gets a warning if its kubeadm would deploy a release that loses writes`() throws {
    var input = PlannerInputs().input(isFounded: false)
    for index in input.hosts.indices { input.hosts[index].etcdVersion = Version(3, 5, 0) }
    let finding = try #require(Planner(input).bootstrap().findings.first { $0.code == "etcd.faulty-release" })
    #expect(finding.severity == .warning && finding.fix.contains("`etcd: {version: 3.5.32}`"))
  }

  @Test(arguments: [
    (["3.5.16", "3.5.16", "3.4.23"], true), (["3.5.30", "3.5.30", "3.5.1"], false), (["3.4.23"], true),
  ])
  func `A cluster changes its minor version with its last member, but not for a patch`(
    _ versions: [String], _ movesOn: Bool
  ) {
    var observation = ObservedClusters(states: versions.map { _ in .healthy }).observation
    for (index, version) in versions.enumerated() { observation.members[index].status?.version = version }
    #expect(observation.movesOnWithLastMember == movesOn)
  }

  private func goingBack(_ versions: [String], allowed: Bool) throws -> PlanInput {
    var input = try exchanging("3.6.11", Version(3, 5, 32))
    input.takesSnapshot = false
    for index in input.observation.members.indices {
      input.observation.members[index].status?.version = versions[index]
      if allowed { input.observation.members[index].status?.downgradeTarget = "3.5.0" }
    }
    return input
  }

  @Test func `From 3.6 on, a cluster goes back one member at a time, and the plan says so first`() throws {
    let request = UpgradeRequest(etcd: Version(3, 5, 32))
    let plan = Planner(try goingBack(["3.6.11", "3.6.11", "3.6.11"], allowed: false)).upgrade(request)
    #expect(!plan.isRefused, "\(plan.findings)")
    let stage = try #require(plan.stages.first { $0.id == .update })
    #expect(stage.hosts.count == 3 && stage.hosts[0].steps.first == .etcd(.enableDowngrade(to: Version(3, 5, 32))))
    #expect(!stage.hosts[1].steps.contains { if case .etcd = $0 { true } else { false } })
    if case .together = stage.rollout { Issue.record("all at once") }
    // Once a member runs the older version, the cluster has that version.
    let second = Planner(try goingBack(["3.5.32", "3.6.11", "3.6.11"], allowed: false)).upgrade(request)
    #expect(!second.isRefused)
    #expect(!second.stages.flatMap(\.hosts).flatMap(\.steps).contains(.etcd(.enableDowngrade(to: Version(3, 5, 32)))))
  }

  @Test func `apply does not block a downgrade that someone has enabled`() throws {
    let refused = Planner(try goingBack(["3.6.11", "3.6.11", "3.6.11"], allowed: false)).bootstrap()
    let needed = refused.findings.first { $0.code == "upgrade.needed" }
    #expect(needed?.severity == .error && needed?.fix == "quorate upgrade --to 3.5.32")
    let plan = Planner(try goingBack(["3.6.11", "3.6.11", "3.6.11"], allowed: true)).bootstrap()
    #expect(!plan.isRefused, "\(plan.findings)")
    #expect(plan.findings.first { $0.code == "upgrade.going-back" }?.fix.hasPrefix("quorate apply") == true)
    #expect(plan.stages.map(\.id) == [.update])
  }

  @Test func `An upgrade cancels a downgrade that was started`() throws {
    var input = try input(running: ["3.6.11", "3.6.11", "3.5.32"], wanted: Version(3, 6, 11))
    input.takesSnapshot = false
    input.observation.members[0].status?.downgradeTarget = "3.5.0"
    let plan = Planner(input).upgrade(UpgradeRequest(etcd: Version(3, 6, 11)))
    #expect(plan.stages.first?.hosts.first?.steps.first == .etcd(.cancelDowngrade), "\(plan.stages)")
  }
}
