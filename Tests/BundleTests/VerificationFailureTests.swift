import Testing

@testable import QuorateBundle

/// What is reported if hosts cannot be surveyed again after a plan was carried out.
@Suite struct VerificationFailureTests {
  private func failure(_ host: String, _ code: String = "transport.unreachable") -> RunFailure {
    RunFailure(host: host, code: code, what: "cannot survey \(host)", why: "the connection was closed")
  }

  @Test func `A connection lost in the last survey is the only fault, and is reported in one sentence`() throws {
    let lost = try #require(ClusterProblem(unverified: [failure("infra1")]))
    #expect(lost.findings[0].what == "the plan was carried out, and then the connection to infra1 was lost")
    #expect(lost.findings[0].why == "the connection was closed" && lost.cause == .unreachable)
    for text in [lost.findings[0].what, lost.findings[0].fix, lost.now] {
      #expect(!text.contains("nothing was changed") && !text.contains("still differ"))
    }
  }

  @Test func `A host with unusable answers is not said to differ from the plan`() throws {
    let lost = try #require(ClusterProblem(unverified: [failure("infra0", "host.start"), failure("infra2")]))
    #expect(lost.findings[0].what == "the plan was carried out, and then infra0, infra2 could not be looked at")
    #expect(lost.findings[0].host == nil)
  }

  @Test func `Hosts that were left out, and a check that the user cancelled, are not reported again`() {
    #expect(ClusterProblem(unverified: []) == nil)
    #expect(ClusterProblem(unverified: [failure("infra0", "host.start")], leftOut: ["infra0"]) == nil)
    #expect(ClusterProblem(unverified: [failure("infra0", "transport.cancelled")]) == nil)
  }
}
