import Testing

@testable import QuorateCore

/// What an upgrade does with the user's own flags.
@Suite struct UpgradeFlagTests {
  /// The plan for members that run etcd 3.4 with one extra argument.
  private func plan(to etcd: Version, with argument: EtcdArgument) async throws -> Plan {
    let inputs = PlannerInputs()
    let hosts = ["a", "b", "c"].map(inputs.host)
    var spec = ClusterSpec(
      name: "prod", kubernetesVersion: Version(1, 20, 2), hosts: hosts, transport: PluginChoice("t"),
      issuer: PluginChoice("i"), serviceManager: PluginChoice("s"), manifestWriter: PluginChoice("m"))
    spec.extraArguments = [argument]
    spec.etcdVersion = etcd
    var observed: [String: ObservedHost] = [:]
    for host in hosts {
      let record = MemberRecord(
        cluster: "prod", member: host.name, token: "t0", clusterID: "1", memberID: "2", serviceManager: "s")
      observed[host.name] = ObservedHost(
        name: host.name,
        answers: ProbeAnswers([
          host.layout.memberRecord: .file(inputs.seen(String(decoding: record.json, as: UTF8.self)))
        ]))
    }
    return try await ClusterRun.quiet(spec).plan(
      .upgrade(UpgradeRequest(etcd: etcd)), survey: ClusterSurvey(observed: observed, failures: []))
  }

  @Test func `A flag that the new etcd no longer knows is named, and no member is touched`() async throws {
    let debug = EtcdArgument(name: "debug", value: "true")
    let refused = try await plan(to: Version(3, 5, 16), with: debug)
    #expect(refused.isRefused)
    let findings = refused.findings.filter { $0.code == "etcd.flag-unknown" }
    #expect(findings.map(\.host) == ["a", "b", "c"] && findings.allSatisfy { $0.severity == .error })
    #expect(findings.first?.what == "etcd 3.5.16 no longer has the flag `debug`")
    #expect(findings.first?.fix == "write `log-level: debug` instead")
    // The running etcd knows the flag.
    let same = try await plan(to: Version(3, 4, 23), with: debug)
    #expect(!same.findings.contains { $0.code.hasPrefix("etcd.flag") }, "\(same.findings)")
  }
}
