import Foundation
import Testing

@testable import QuorateCore

/// Which of a host's steps are taken back when one of them fails.
@Suite struct FailedTurnTests {
  /// Carries out a turn that replaces a member's file and restarts it, with further steps.
  ///
  /// - Returns: The failure, what the file has afterwards, and how often the member was restarted.
  private func fail(
    before: [Step] = [], between: [Step] = [], after: [Step] = []
  ) async throws -> (failure: RunFailure, file: String, restarts: Int) {
    try await TemporaryFolder.with { folder in
      try folder.write("answers", Self.answers, mode: 0o644)
      try await folder.writeProgram("curl", "#!/bin/sh\ncat \"${0%/*}/answers\"\n")
      try folder.write("member.unit", "old", mode: 0o600)
      try folder.write("restarts", "", mode: 0o600)
      let member = try RestlessMember(refusals: 0)
      defer { member.end() }
      let run = try TrialRun(in: folder, programs: folder.path)
      let restart = HostCommand(["sh", "-c", "printf . >>\"$0\"", folder.path + "/restarts"])
      var input = PlannerInputs().input(isFounded: true)
      input.hosts[0].host = run.execution.plan.spec.hosts[0]
      input.hosts[0].host.ports.metrics = member.port
      input.hosts[0].service.restart = [restart]
      let write = Step.write(
        FileChange(
          file: DesiredFile(path: folder.path + "/member.unit", mode: 0o600, text: "new"),
          seen: ObservedFile(kind: .regular, mode: 0o600, fingerprint: ObservedFile.planned, content: Array("old".utf8))
        ))
      let health = Step.awaitHealth(endpoint: input.hosts[0].host.metricsEndpoint, seconds: 60, restarted: false)
      let turn = HostSteps(host: "infra0", steps: before + [write] + between + [.execute(restart), health] + after)
      var stage = Stage(id: .update, after: [], rollout: .oneAtATime(gate: GateRule()), hosts: [turn])
      stage.undoing = [try #require(MemberUndoing(input: input).steps(for: turn))]
      var progress = TurnProgress()
      let result = await run.execution.runSteps(of: turn, .update, SlotValues(), &progress)
      let failure = try #require(throws: RunFailure.self) { try result.get() }
      let told = await run.execution.takenBack(
        "infra0", stage, failure, progress, before: await run.execution.observe())
      return (told, String(decoding: try folder.read("member.unit"), as: UTF8.self), try folder.read("restarts").count)
    }
  }

  /// What curl prints for the member list, the status, the alarms and the health of an etcd 3.7.
  private static let answers = """
    {"header":{"cluster_id":"1","member_id":"2"},"members":[{"ID":"2","name":"infra0","peerURLs":["https://127.0.0.1:2380"]}]}
    #200
    {"header":{"cluster_id":"1","member_id":"2"},"version":"3.7.1","leader":"2","storageVersion":"3.7.0","downgradeInfo":{}}
    #200
    {}
    #200
    {"health":"true","reason":""}
    #200

    """

  @Test func `If etcd refuses a downgrade, no member is restarted to roll it back`() async throws {
    let (failure, file, restarts) = try await fail(before: [.etcd(.enableDowngrade(to: Version(3, 4)))])
    #expect(failure.why.hasSuffix("invalid downgrade target version; the member was not restarted"), "\(failure)")
    #expect(file == "old" && restarts == 0)
  }

  @Test func `If a step fails before the restart, the files go back and the member keeps running`() async throws {
    let (failure, file, restarts) = try await fail(between: [.makeFolder(path: "/dev/null/x", mode: 0o700, owner: nil)])
    #expect(failure.why.hasSuffix("the member was not restarted"), "\(failure)")
    #expect(file == "old" && restarts == 0)
  }

  @Test func `A member that became healthy keeps what it got, whatever fails afterwards`() async throws {
    let (_, file, restarts) = try await fail(after: [.execute(HostCommand(["false"]))])
    #expect(file == "new" && restarts == 1)
  }

  @Test func `A member whose data was moved does not get the manifest with the old folder back`() throws {
    var input = PlannerInputs().input(isFounded: true)
    input.hosts[0].observed.answers.byKey[HostLayout().staticPodManifest] = .file(PlannerInputs().seen("other"))
    #expect(Planner(input).bootstrap().stages.first?.undoing.map(\.host) == ["a"])
    input.moves.data["a"] = MemberMoves.Data(folder: "/old", stop: [])
    #expect(Planner(input).bootstrap().stages.first?.undoing == [])
  }
}
