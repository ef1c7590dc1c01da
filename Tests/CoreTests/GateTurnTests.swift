import Testing

@testable import QuorateCore

/// When a stage that goes one host at a time asks the members again.
@Suite struct GateTurnTests {
  private static func awaiting(restarted: Bool) -> Step {
    .awaitHealth(endpoint: NetworkEndpoint(address: .loopbackV4, port: 2381), seconds: 60, restarted: restarted)
  }

  private func asks(_ id: Stage.ID, _ turns: [Step]) -> [Bool] {
    let stage = Stage(
      id: id, after: [], rollout: .oneAtATime(gate: GateRule()),
      hosts: turns.enumerated().map { HostSteps(host: "infra\($0)", steps: [$1]) })
    return turns.indices.map(stage.asksMembers)
  }

  @Test func `Hardening that restarts no member asks once`() {
    #expect(asks(.hardening, Array(repeating: Self.awaiting(restarted: false), count: 3)) == [true, false, false])
  }

  @Test(arguments: [awaiting(restarted: true), .execute(HostCommand(["true"]))])
  func `Members are asked before and after every turn that may stop one`(step: Step) {
    let quiet = Self.awaiting(restarted: false)
    #expect(asks(.hardening, [quiet, quiet, step, quiet, quiet]) == [true, false, true, true, false])
  }

  @Test func `A gate that stays closed times out after a minute`() async throws {
    try await TemporaryFolder.with { folder in
      let time = SimulatedTime()
      let run = try TrialRun(in: folder, time: time).execution
      let cutOff = PlanExecution(plan: run.plan, settings: run.settings, sessions: [:], stop: StopSignal())
      #expect(await cutOff.gateOpens(for: "infra0", GateRule(), .update).verdict == .closed([.membersUnknown]))
      #expect(time.elapsed == .seconds(60))
    }
  }

  @Test func `Other stages ask before every turn, because a running member may read their files`() {
    #expect(asks(.update, Array(repeating: Self.awaiting(restarted: false), count: 3)) == [true, true, true])
  }
}
