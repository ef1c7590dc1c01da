import Testing

@testable import QuorateCore

/// The versions in the answers of etcd 3.6.14 and 3.7.1, through an upgrade and a downgrade.
@Suite struct RecentEtcdTests {
  /// Three healthy members whose status has these fields.
  private func cluster(_ fields: [String]) throws -> ClusterObservation {
    var observation = ObservedClusters(states: [.healthy, .healthy, .healthy]).observation
    for (index, text) in fields.enumerated() {
      let body = #"{"header":{"cluster_id":"99", "member_id":"\#(index + 1)"}, "leader":"1", \#(text)}"#
      observation.members[index].status = try EtcdGateway.status(Array(body.utf8))
    }
    return observation
  }

  private func fields(_ version: String, storage: String, target: String? = nil) -> String {
    let downgrade = target.map { #"{"enabled":true, "targetVersion":"\#($0)"}"# } ?? "{}"
    return #""version":"\#(version)", "storageVersion":"\#(storage)", "downgradeInfo":\#(downgrade)"#
  }

  @Test func `An upgrade has not ended before every member's storage has followed`() throws {
    let (behind, done) = (fields("3.7.1", storage: "3.6.0"), fields("3.7.1", storage: "3.7.0"))
    #expect(ClusterFacts(try cluster([done, done, behind])).storageLag != nil)
    #expect(ClusterFacts(try cluster([done, done, done])).storageLag == nil)
    // Half way there is nothing to wait for.
    #expect(ClusterFacts(try cluster([behind, behind, fields("3.6.14", storage: "3.6.0")])).storageLag == nil)
  }

  @Test func `A downgrade has not ended while members still report it`() throws {
    let (enabled, done) = (fields("3.6.14", storage: "3.6.0", target: "3.6.0"), fields("3.6.14", storage: "3.6.0"))
    #expect(ClusterFacts(try cluster([done, enabled, done])).storageLag != nil)
  }

  @Test func `health and status show an enabled downgrade, and both ways out`() throws {
    let later = fields("3.6.14", storage: "3.5.0", target: "3.5.0")
    for members in [[later, later, later], [#""version":"3.5.30""#, later, later]] {
      let health = ClusterHealth(try cluster(members))
      let finding = try #require(health.findings.first { $0.code == "upgrade.going-back" })
      #expect(health.isHealthy && finding.what == "a downgrade to etcd 3.5 is enabled")
      #expect(finding.fix == "to finish it: quorate upgrade --to 3.5.32; to cancel it: quorate upgrade --to 3.6.14")
    }
    let plain = fields("3.6.14", storage: "3.6.0")
    #expect(ClusterHealth(try cluster([plain, plain, plain])).findings == [])
  }

  @Test func `A learner that calls itself healthy has no vote at the gate`() {
    let cluster = ObservedClusters(states: [.healthy, .healthy, .unreachable], learner: .caughtUp, version: "3.6.14")
    #expect(!HealthGate(target: "infra0").judge(cluster.observation).isOpen)
    #expect(ClusterHealth(cluster.observation).healthyVoters == 2)
  }
}
