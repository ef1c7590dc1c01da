import Testing

@testable import QuorateBundle

/// The figures under a plan.
@Suite struct PlanCountsTests {
  @Test func `A node and its stacked member count as one host`() throws {
    let host = { (name: String, address: String) in HostSpec(name: name, address: try #require(IPAddress(address))) }
    var spec = ClusterSpec(
      name: "prod", kubernetesVersion: nil, hosts: try [host("infra0", "10.0.0.11"), host("infra1", "10.0.0.12")],
      transport: PluginChoice("ssh"), issuer: PluginChoice("csr"), serviceManager: PluginChoice("process"),
      manifestWriter: PluginChoice("unit-file"))
    spec.controlPlane = [try host("cp0", "10.0.0.21")]
    let turns = ["infra0", "cp0", "etcd-cp0"].map { HostSteps(host: $0, steps: [.execute(HostCommand(["true"]))]) }
    var plan = Plan(
      goal: .migrate, spec: spec, token: "prod-1", madeAt: Instant(secondsSinceEpoch: 0), authority: .new,
      stages: [Stage(id: .tidying, after: [], rollout: .together, hosts: turns)], findings: [], alreadyRight: [:])
    plan.otherHosts = spec.stackedMembers + spec.controlPlane

    let counts = PlanCounts(plan)
    #expect(counts.hosts == 2 && counts.allHosts == 3)
  }
}
