import Testing

@testable import QuorateCore

/// What is reported about a member that did not start with another version and was rolled back.
@Suite struct RollbackTests {
  /// The failure of infra2. Like the others, it had run 3.4.23.
  ///
  /// - Parameter now: The versions of the members after that; nil: one does not answer.
  private func failure(now: [String?]) -> RunFailure {
    let before = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation
    var after = before
    for (index, version) in now.enumerated() {
      if let version { after.members[index].status?.version = version } else { after.members[index].status = nil }
    }
    return RunFailure(host: "infra2", stage: .update, code: "host.await", what: "cannot wait", why: "it says nothing")
      .takenBack("infra2", before: before, now: after)
  }

  @Test func `A member runs as before if it answers with the earlier version`() {
    let failure = failure(now: ["3.4.23", "3.5.16", "3.4.23"])
    #expect(failure.code == "upgrade.taken-back")
    #expect(failure.why == "it says nothing; it was rolled back, and runs as before")
    #expect(failure.fix.hasSuffix("quorate apply with the previous version"))
  }

  @Test func `A member whose program was replaced in place is not said to run as before`() {
    let failure = failure(now: ["3.4.23", "3.5.16", "3.5.16"])
    #expect(
      failure.why == "it says nothing; its old files are back, but it runs etcd 3.5.16, not 3.4.23")
    #expect(failure.fix.contains("install etcd 3.4.23 again"))
  }

  @Test(arguments: [["3.5.16", "3.5.16", "3.5.16"], [nil, "3.5.16", "3.5.16"]] as [[String?]])
  func `Going back to a version that no member runs is not advised`(_ now: [String?]) {
    let failure = failure(now: now)
    #expect(!failure.fix.contains("install") && failure.fix.contains("no member runs etcd 3.4 any more"))
    #expect(failure.fix.hasSuffix("quorate restore FILE"))
  }

  @Test func `A member that does not report its version is not said to run as before`() {
    let failure = failure(now: ["3.4.23", "3.5.16", nil])
    #expect(failure.why.hasSuffix("its old files are back, but it does not say which etcd it runs"))
  }

  @Test func `The last member does not get an etcd older than the cluster's version`() {
    let moved = PlanExecution.MovedOn(
      before: Version(3, 4, 23), now: Version(3, 5), setting: "etcd: {version: 3.5.16}")
    let failure = RunFailure(
      host: "infra0", stage: .update, code: "host.await", what: "cannot wait", why: "it says nothing"
    )
    .leftBehind(by: moved)
    #expect(failure.code == "upgrade.moved-on")
    #expect(failure.why.contains("etcd 3.4 would no longer start"))
    #expect(failure.fix.contains("write `etcd: {version: 3.5.16}` into the configuration, and run quorate apply"))
  }
}
