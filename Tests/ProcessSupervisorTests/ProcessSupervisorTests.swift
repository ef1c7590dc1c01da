import LoadedPlugins
import ProcessSupervisor
import QuorateContracts
import QuorateTesting
import Testing

@Suite struct ProcessSupervisorTests {
  @Test func `It keeps the contract of service managers`() async throws {
    #expect(
      try await ServiceManagerConformance(ProcessSupervisor(), nonsense: EveryTest.inputs(200)).violations() == [])
  }

  @Test(.enabled(if: LoadedPlugin.isBuilt("process")), arguments: [false, true])
  func `It also keeps it when loaded from its library`(isolated: Bool) async throws {
    let manager = LoadedPlugin.serviceManager("process", isolated: isolated)
    #expect(try await ServiceManagerConformance(manager, nonsense: 20).violations() == [])
  }

  private func reply(_ answers: [String: ProbeAnswer]) async throws -> ServiceReply {
    let member = try #require(MemberFixture.member())
    return try await ProcessSupervisor().service(for: member, answers: ProbeAnswers(answers))
  }

  @Test func `Files belong to the logged-in user`() async throws {
    let reply = try await reply([
      "/proc/self/fd": .file(ObservedFile(kind: .folder, owner: FileOwner(user: "ann", group: "staff")))
    ])
    #expect(reply.owner == FileOwner(user: "ann", group: "staff"))
    #expect(!reply.hardeningRestarts && reply.needsStart)
  }

  @Test func `A supervisor that could not be looked for is not taken for a stopped one`() async throws {
    let reply = try await reply([
      "/proc/self/fd": .file(ObservedFile(kind: .folder, owner: .root)),
      "process.running": .command(status: 124, output: []),
    ])
    #expect(!reply.needsStart && reply.findings.map(\.code) == ["host.silent"])
  }

  @Test func `A host that does not report its logged-in user is refused`() async throws {
    let reply = try await reply([:])
    #expect(reply.findings.map(\.code) == ["host.unknown-user"])
  }

  @Test func `A member that keeps ending is reported with its log`() async throws {
    let reply = try await reply([
      "/proc/self/fd": .file(ObservedFile(kind: .folder, owner: FileOwner(user: "root", group: "root"))),
      "process.running": .command(status: 0, output: Array("supervisor 12\n".utf8)),
      "/etc/kubernetes/quorate/member.state": .file(
        ObservedFile(kind: .regular, content: Array("failing: etcd ended with status 1\n".utf8))),
    ])
    #expect(!reply.needsStart)
    #expect(reply.findings.map(\.code) == ["member.failing"])
    #expect(reply.findings.first?.fix.hasSuffix("member.log") == true)
  }

  @Test(arguments: [
    ("", "stopped", "member.not-running", "it was stopped"),
    ("", "running 12", "member.not-running", "its supervisor was ended"),
    ("rebooted\n", "running 12", "member.not-running", "the host was rebooted since"),
    ("member 12\n/usr/bin/etcd\n", "running 12", "member.unsupervised", "nothing would restart the member"),
  ])
  func `A founded member without a supervisor is reported, and started`(
    _ running: String, _ state: String, _ code: String, _ why: String
  ) async throws {
    let answers = ProbeAnswers([
      "/proc/self/fd": .file(ObservedFile(kind: .folder, owner: FileOwner(user: "root", group: "root"))),
      "process.running": .command(status: 0, output: Array(running.utf8)),
      "/etc/kubernetes/quorate/member.state": .file(
        ObservedFile(kind: .regular, content: Array((state + "\n").utf8))),
    ])
    let founded = try #require(MemberFixture.member(phase: .existing))
    let reply = try await ProcessSupervisor().service(for: founded, answers: answers)
    #expect(reply.needsStart)
    #expect(reply.findings.map(\.code) == [code])
    #expect(reply.findings.first?.why.hasPrefix(why) == true)
    #expect(reply.findings.first?.fix.hasPrefix("quorate apply starts") == true)
    let fresh = try #require(MemberFixture.member())
    #expect(try await ProcessSupervisor().service(for: fresh, answers: answers).findings == [])
  }
}
