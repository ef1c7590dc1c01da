import Testing

@testable import QuorateBundle

/// What is said about the state that a run left.
@Suite struct RunStateTests {
  private func text(roots: [String?]) throws -> String {
    let address = try #require(IPAddress("10.0.0.6"))
    let hosts = roots.enumerated().map { HostSpec(name: "infra\($0.offset)", address: address, root: $0.element) }
    let orders = hosts.map { host in
      CertificateOrder(
        host: host.name, role: .server,
        profile: CertificateProfile(commonName: host.name, isServer: true, isClient: true, keyAlgorithm: .ecdsaP256),
        reasons: [])
    }
    let plan = Plan(
      goal: .bootstrap,
      spec: ClusterSpec(
        name: "prod", kubernetesVersion: nil, hosts: hosts, transport: PluginChoice("ssh"), issuer: PluginChoice("csr"),
        serviceManager: PluginChoice("process"), manifestWriter: PluginChoice("unit-file")),
      token: "prod-1", madeAt: Instant(secondsSinceEpoch: 0), authority: .new,
      stages: [Stage(id: .files, after: [], rollout: .together, certificates: orders, hosts: [])], findings: [],
      alreadyRight: [:])
    let pending = RunFailure(stage: .files, code: "issuer.pending", what: "certificates are awaited", why: "")
    return RunState(report: RunReport(outcome: .failed, failures: [pending]), plan: plan).text
  }

  @Test func `Keys that wait for their certificates are reported in their place, even below a host's root`() throws {
    let place = "/etc/kubernetes/quorate/pending"
    #expect(try text(roots: [nil, nil]).hasPrefix("the keys wait on their hosts, in \(place); no member was touched"))
    let below = try text(roots: ["/a", "/b"])
    #expect(below.hasPrefix("the keys wait on their hosts, in /a\(place), /b\(place); no member"), "\(below)")
  }

  @Test func `A run that finished an earlier one's work does not say that nothing changed`() throws {
    let plan = Plan(
      goal: .bootstrap,
      spec: ClusterSpec(
        name: "prod", kubernetesVersion: nil, hosts: [], transport: PluginChoice("ssh"), issuer: PluginChoice("csr"),
        serviceManager: PluginChoice("process"), manifestWriter: PluginChoice("unit-file")),
      token: "prod-1", madeAt: Instant(secondsSinceEpoch: 0), authority: .new, stages: [], findings: [],
      alreadyRight: [:])
    let report = RunReport(outcome: .interrupted)
    #expect(RunState(report: report, plan: plan).text == "nothing was changed on any host")
    let before = "what an interrupted run left is finished, and nothing else was changed"
    #expect(RunState(report: report, plan: plan, changedBefore: before).text == before)
  }
}
