import Testing

@testable import QuorateCore

/// What `quorate reset` is refused for, and what is allowed.
@Suite struct ResetPlanTests {
  @Test func `A half-founded cluster can be reset as a whole, as its error says, but not in part`() {
    var input = PlannerInputs().input(isFounded: true)
    let layout = HostLayout()
    for index in input.hosts.indices {
      input.hosts[index].observed.answers.byKey[layout.dataFolder + "/"] = .folder(["member"])
      input.hosts[index].observed.answers.holdData(layout)
    }
    input.findings = [
      Finding(.error, code: "cluster.half-founded", host: "a", what: "a has data of a cluster that c had no part in")
    ]
    let whole = Planner(input).reset(ResetRequest(deletesData: true))
    #expect(!Planner(input).reset(ResetRequest()).isRefused)
    #expect(!whole.isRefused && whole.stages.contains { $0.id == .reset }, "\(whole.findings)")
    #expect(Planner(input).reset(ResetRequest(hosts: ["a"], deletesData: true)).isRefused)
  }
}
