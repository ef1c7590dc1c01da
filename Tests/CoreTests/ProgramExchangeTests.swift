import QuorateTesting
import Testing

@testable import QuorateCore

/// Plans that replace an etcd that Quorate has installed, one member at a time.
@Suite struct ProgramExchangeTests {
  private let old = String(repeating: "0a", count: 32)
  private let new = String(repeating: "0b", count: 32)
  private let tool = String(repeating: "0c", count: 32)
  private let layout = HostLayout()

  /// The record that Quorate wrote when it installed the present version.
  private func record(_ folder: String) -> InstalledRecord {
    InstalledRecord(
      items: [HostInstallation.Item(name: "etcd", version: "v3.4.23", origin: "a mirror")],
      files: [InstalledRecord.File(path: folder + "/etcd", sha256: old)])
  }

  /// Members that run 3.4.23 and are going to run 3.5.16. The hosts' answers are already those with the new version.
  ///
  /// - Parameters:
  ///   - folder: Where the programs are.
  ///   - isFetched: Whether the new version was fetched.
  private func input(
    _ folder: String = "/usr/local/bin", isFetched: Bool = true, record: InstalledRecord? = nil
  ) throws -> PlanInput {
    let version = Version(3, 5, 16)
    var input = PlannerInputs().input(isFounded: true)
    input.takesSnapshot = false
    input.spec.etcdVersion = version
    let cluster = try #require(EtcdID(99))
    input.observation.members = try input.spec.hosts.enumerated().map { index, host in
      let id = try #require(EtcdID(UInt64(index + 1)))
      return MemberObservation(
        of: host, health: .healthy,
        status: EtcdMemberStatus(memberID: id, clusterID: cluster, leaderID: id, version: "3.4.23"))
    }
    var there = FilesOnHost()
    there.seen[folder + "/etcd"] = ObservedFile(kind: .regular, mode: 0o755, fingerprint: "seen")
    for path in (folder + "/etcd").foldersAbove { there.seen[path] = ObservedFile(kind: .folder) }
    there.sums[folder + "/etcd"] = old
    let installation = HostInstallation(
      items: [HostInstallation.Item(name: "etcd", version: "v3.5.16", bytes: 20_000_000, origin: "a mirror")],
      files: [
        DesiredFile(path: folder + "/etcdutl", mode: 0o755, owner: .root, content: .slot("program:\(tool)")),
        DesiredFile(path: folder + "/etcd", mode: 0o755, owner: .root, content: .slot("program:\(new)")),
      ])
    for index in input.hosts.indices {
      let name = input.hosts[index].host.name
      input.hosts[index].etcdVersion = version
      input.hosts[index].existing.etcdVersion = version
      input.hosts[index].service.restartUnchanged = [HostCommand(["restart"])]
      let json = (record ?? self.record(folder)).json
      input.hosts[index].observed.answers.byKey[layout.installedRecord] = .file(
        ObservedFile(kind: .regular, mode: 0o600, fingerprint: "record", content: json))
      input.exchanges[name] = ProgramExchange(
        programs: [.init(name: "etcd", path: folder + "/etcd", present: Version(3, 4, 23), version: version)],
        planned: isFetched ? PlannedInstallation(installation: installation, there: there) : nil)
    }
    return input
  }

  private func upgrade(_ input: PlanInput) throws -> Stage {
    let plan = Planner(input).upgrade(UpgradeRequest(etcd: Version(3, 5, 16)))
    #expect(!plan.isRefused, "\(plan.findings)")
    #expect(plan.stages.map(\.id) == [.update])
    return try #require(plan.stages.first)
  }

  private func records(_ steps: [Step]) -> [InstalledRecord] {
    steps.compactMap { step in
      guard case .write(let change) = step, case .bytes(let bytes) = change.file.content else { return nil }
      return InstalledRecord(json: bytes)
    }
  }

  @Test func `Each member gets the new program at its turn, and the earlier one is kept until it is healthy`() throws {
    let stage = try upgrade(try input())
    guard case .oneAtATime = stage.rollout else {
      Issue.record("all members at once")
      return
    }
    #expect(stage.hosts.count == 3 && stage.rules.contains(.bringsPrograms))
    let steps = try #require(stage.hosts.first).steps
    #expect(
      steps.map(\.summary) == [
        "install etcd v3.5.16", "write \(layout.installedRecord)",
        "keep the present programs until the member is healthy", "write /usr/local/bin/etcdutl",
        "write /usr/local/bin/etcd", "restart", "wait until the member is healthy",
        "remove /usr/local/bin/.quorate-kept-etcd", "write \(layout.installedRecord)",
      ])
    let records = self.records(steps)
    try #require(records.count == 2)
    #expect(records[0].files.contains { $0.path == "/usr/local/bin/.quorate-kept-etcd" && $0.sha256 == old })
    #expect(records[0].files.contains { $0.sha256 == new && $0.replacedSHA256 == old })
    #expect(records[1].files.map(\.sha256) == [tool, new] && records[1].items.map(\.version) == ["v3.5.16"])
    #expect(records[1].files.allSatisfy { $0.replacedSHA256 == nil })
  }

  @Test func `If the new program does not come up, the earlier one is back before the member is restarted`() throws {
    let undoing = try #require(try upgrade(try input()).undoing.first)
    #expect(
      undoing.steps.map(\.summary) == [
        "put the earlier programs back", "remove /usr/local/bin/etcdutl", "write \(layout.installedRecord)", "restart",
        "wait until the member is healthy",
      ])
    #expect(records(undoing.steps) == [record("/usr/local/bin")])
  }

  @Test func `A full disk during an exchange restarts no member`() throws {
    let stage = try upgrade(try input())
    let (turn, undoing) = (try #require(stage.hosts.first), try #require(stage.undoing.first))
    var slots = SlotValues()
    for sum in [new, tool] { slots.set("program:\(sum)", 0, count: 5) }
    let program = try StepCompiler(
      turn.steps, stage: .update, host: PlannerInputs().host("a"), holder: "ann", slots: slots)
    func undone(failingAt operation: String, last: Bool = false) throws -> [String] {
      let names = program.operations.map(\.wire.name)
      var progress = TurnProgress()
      progress.note(
        turn.steps, program,
        failedAt: try #require(last ? names.lastIndex(of: operation) : names.firstIndex(of: operation)))
      return undoing.steps(after: progress).map(\.summary)
    }
    let files = ["put the earlier programs back", "remove /usr/local/bin/etcdutl", "write \(layout.installedRecord)"]
    #expect(try undone(failingAt: "put") == [])
    #expect(try undone(failingAt: "execute") == files)
    #expect(try undone(failingAt: "stream", last: true) == files)
    #expect(try undone(failingAt: "await") == files + ["restart", "wait until the member is healthy"])
  }

  @Test func `A host that rejoins with an older release gets the new one before its member starts`() throws {
    var input = try input()
    input.exchanges = input.exchanges.filter { $0.key == "c" }
    input.observation.members.removeLast()
    let others = try zip(input.spec.hosts, input.observation.members).map { host, member in
      EtcdMember(
        id: try #require(member.status).memberID, name: host.name, peerURLs: [host.peerURL],
        clientURLs: [host.clientURL], isLearner: false)
    }
    for index in others.indices {
      input.observation.members[index].status?.version = "3.5.16"
      input.observation.members[index].memberList = EtcdMemberList(
        header: EtcdAnswerHeader(clusterID: try #require(EtcdID(99)), memberID: others[index].id), members: others)
    }
    input.hosts[2].isHealthy = false
    input.membership = Membership(spec: input.spec, others: [], facts: ClusterFacts(input.observation), observed: [:])
    let stage = try #require(Planner(input).bootstrap().stages.first { $0.id == .joining })
    #expect(stage.rules.contains(.bringsPrograms))
    let steps = try #require(stage.hosts.first).steps.map(\.summary)
    let added = try #require(steps.firstIndex { $0.contains("as a learner") })
    #expect(steps[..<added].contains("write /usr/local/bin/etcd"))
    #expect(steps[added...].contains("remove /usr/local/bin/.quorate-kept-etcd"))
  }

  @Test func `Another release of the same minor version comes with apply, and has the same way back`() throws {
    var input = try input()
    for index in input.observation.members.indices { input.observation.members[index].status?.version = "3.5.15" }
    let plan = Planner(input).bootstrap()
    #expect(!plan.isRefused && plan.stages.map(\.id) == [.update], "\(plan.findings)")
    #expect(plan.stages.first?.undoing.count == 3 && plan.stages.first?.rules.contains(.bringsPrograms) == true)
    #expect(!plan.findings.contains { $0.code == "etcd.program" }, "the hosts do not have it yet")
  }

  @Test func `apply does not change the minor version of an etcd that Quorate has installed`() throws {
    let plan = Planner(try input(isFetched: false)).bootstrap()
    #expect(plan.findings.first { $0.severity == .error }?.fix == "quorate upgrade --to 3.5.16")
  }

  @Test(arguments: [true, false]) func `An upgrade without a source of programs says that Quorate can bring them`(
    _ hasSupply: Bool
  ) throws {
    var input = try input()
    input.exchanges = [:]
    input.hasSupply = hasSupply
    for index in input.hosts.indices {
      input.hosts[index].etcdVersion = Version(3, 4, 23)
      input.hosts[index].existing.etcdVersion = Version(3, 4, 23)
    }
    let plan = Planner(input).upgrade(UpgradeRequest(etcd: Version(3, 5, 16)))
    let finding = try #require(plan.findings.first { $0.code == "upgrade.program" }, "\(plan.findings)")
    #expect(finding.fix.contains("--install") != hasSupply)
  }

  @Test func `A program is staged beside its place, and not kept there`() throws {
    let steps = try #require(try upgrade(try input()).hosts.first).steps
    var slots = SlotValues()
    for sum in [new, tool] { slots.set("program:\(sum)", 0, count: 5) }
    let program = try StepCompiler(
      steps, stage: .update, host: PlannerInputs().host("a"), holder: "ann", slots: slots)
    let own = layout.stagingFolder(of: .update)
    #expect(
      program.operations.filter { $0.wire.name == "commit" }.map(\.wire.arguments) == [
        [own, "keep"], ["/usr/local/bin/.quorate-bin", "clear"], [own, "keep"],
      ])
  }

  @Test func `What an interrupted exchange has left is cleared away when the member is healthy`() throws {
    var begun = record("/usr/local/bin")
    begun.files = [
      InstalledRecord.File(path: "/usr/local/bin/etcd", sha256: new, replacedSHA256: old),
      InstalledRecord.File(path: "/usr/local/bin/.quorate-kept-etcd", sha256: old),
    ]
    var input = try input(record: begun)
    input.exchanges = [:]
    // The new program is in place, and the member still runs the earlier one.
    let stage = try upgrade(input)
    #expect(
      stage.hosts.first?.steps.map(\.summary) == [
        "restart", "wait until the member is healthy", "remove /usr/local/bin/.quorate-kept-etcd",
        "write \(layout.installedRecord)",
      ])
    let undoing = try #require(stage.undoing.first)
    #expect(undoing.steps.first?.summary == "put the earlier programs back")
    #expect(records(undoing.steps).first?.files == [InstalledRecord.File(path: "/usr/local/bin/etcd", sha256: old)])
  }

  @Test func `The commands on the host keep a program, and put it back if it was replaced`() async throws {
    try await TemporaryFolder.with { folder in
      let stage = try upgrade(try input(folder.path))
      let (host, undoing) = (try #require(stage.hosts.first), try #require(stage.undoing.first))
      func run(_ steps: [Step]) async throws {
        let commands = steps.compactMap { if case .execute(let command) = $0 { command } else { nil } }
        let result = await LocalProgram.run(try #require(commands.first).arguments, input: [])
        #expect(result.status == 0)
      }
      try folder.write("etcd", "old", mode: 0o755)
      // After an interruption, the next run does it again.
      for _ in 0..<2 { try await run(host.steps) }
      #expect(folder.names() == [".quorate-kept-etcd", "etcd"])
      try folder.write("etcd", "new", mode: 0o755)
      for _ in 0..<2 { try await run(undoing.steps) }
      #expect(folder.names() == ["etcd"])
      #expect(try folder.read("etcd") == Array("old".utf8))
      // If it was not replaced yet, it stays.
      try await run(host.steps)
      try await run(undoing.steps)
      #expect(folder.names() == ["etcd"])
    }
  }
}
