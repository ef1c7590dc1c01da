import Testing

@testable import QuorateCore

@Suite struct PreflightTests {
  private func findings(_ record: MemberRecord, hasData: Bool, manager: String = "s") throws -> [Finding] {
    let host = HostSpec(name: "a", address: .loopbackV4)
    let spec = ClusterSpec(
      name: "prod", kubernetesVersion: Version(1, 20, 2), hosts: [host], transport: PluginChoice("t"),
      issuer: PluginChoice("i"), serviceManager: PluginChoice(manager), manifestWriter: PluginChoice("m"))
    var observed = ObservedHost(name: "a", answers: ProbeAnswers())
    observed.answers.byKey[host.layout.memberRecord] = .file(
      ObservedFile(kind: .regular, size: record.json.count, content: record.json))
    if hasData { observed.answers.holdData(host.layout) }
    let identity = ClusterIdentity(spec: spec, records: ["a": record], newToken: "t")
    return Preflight(spec: spec, observed: ["a": observed], identity: identity).findings
  }

  @Test(arguments: [nil, "SHA256:x"])
  func `Cloned hosts are recognised by what they have in common, and the error says how to change it`(
    _ fingerprint: String?
  ) throws {
    let hosts = ["a", "b"].map { HostSpec(name: $0, address: .loopbackV4) }
    let spec = ClusterSpec(
      name: "prod", kubernetesVersion: Version(1, 20, 2), hosts: hosts, transport: PluginChoice("t"),
      issuer: PluginChoice("i"), serviceManager: PluginChoice("s"), manifestWriter: PluginChoice("m"))
    var observed: [String: ObservedHost] = [:]
    for host in hosts {
      var seen = ObservedHost(name: host.name, answers: ProbeAnswers())
      seen.hostKeyFingerprint = fingerprint
      seen.answers.byKey[ObservedHost.machineIDPath] = .file(
        ObservedFile(kind: .regular, size: 2, content: Array("7\n".utf8)))
      observed[host.name] = seen
    }
    let identity = ClusterIdentity(spec: spec, records: [:], newToken: "t")
    let finding = try #require(
      Preflight(spec: spec, observed: observed, identity: identity).findings.first { $0.code == "hosts.same-machine" })
    #expect(finding.why == "both have the machine id 7" + (fingerprint == nil ? "" : " and the same host key"))
    #expect(finding.fix.contains("rm /etc/machine-id && systemd-machine-id-setup"))
  }

  private func record(_ manager: String?, isFounded: Bool) -> MemberRecord {
    MemberRecord(
      cluster: "prod", member: "a", token: "t", clusterID: isFounded ? "1" : nil, memberID: isFounded ? "2" : nil,
      serviceManager: manager)
  }

  @Test(arguments: [(true, true), (true, false), (false, true)])
  func `A member is not moved to another service manager`(_ isFounded: Bool, _ hasData: Bool) throws {
    let finding = try #require(
      try findings(record("other", isFounded: isFounded), hasData: hasData).first {
        $0.code == "member.other-service-manager"
      })
    #expect(finding.severity == .error)
    #expect(finding.what == "the member is run by other, but the configuration says s")
    #expect(finding.fix.contains("{plugin: other}"))
  }

  @Test func `A host that was prepared but never started a member may change its service manager`() throws {
    let found = try findings(record("other", isFounded: false), hasData: false)
    #expect(found.map(\.code) == ["host.prepared-otherwise"])
    #expect(found.first?.severity == .warning)
  }

  @Test(arguments: ["s", nil])
  func `A record with the same service manager, or none, leads to no finding`(_ manager: String?) throws {
    #expect(try findings(record(manager, isFounded: true), hasData: true).isEmpty)
  }

  /// A service manager whose members were stopped.
  private struct Stopped: ServiceManager {
    func probes(for member: MemberContext) async throws(PluginError) -> [Probe] { [] }
    func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply {
      let finding = Finding(
        .warning, code: "member.not-running", host: member.host.name, what: "the member does not run",
        why: "it was stopped", fix: "quorate apply starts it")
      return ServiceReply(findings: [finding])
    }
  }

  @Test(arguments: [true, false]) func `A stopped member is planned to start, unless its data is gone`(
    _ hasData: Bool
  ) async throws {
    let host = HostSpec(name: "a", address: .loopbackV4)
    let spec = ClusterSpec(
      name: "prod", kubernetesVersion: Version(1, 20, 2), hosts: [host], transport: PluginChoice("t"),
      issuer: PluginChoice("i"), serviceManager: PluginChoice("s"), manifestWriter: PluginChoice("m"))
    var settings = await ClusterRun.quiet(spec).settings
    settings.plugins.serviceManager = Stopped()
    let run = ClusterRun(settings)
    let record = record("s", isFounded: true).json
    var observed = ObservedHost(name: "a", answers: ProbeAnswers())
    observed.answers.byKey[host.layout.memberRecord] = .file(
      ObservedFile(kind: .regular, size: record.count, content: record))
    if hasData { observed.answers.holdData(host.layout) }
    let survey = ClusterSurvey(observed: ["a": observed], failures: [])
    let expected = [hasData ? "member.not-running" : "member.data-lost"]
    func relevant(_ findings: [Finding]) -> [String] {
      findings.map(\.code).filter { ["member.not-running", "member.data-lost"].contains($0) }
    }
    // What `status` and `health` print, and what a plan does.
    let shown = try await run.memberFindings(survey)
    let planned = try await PlanPreparation(run.assessment).input(of: survey, for: .bootstrap).findings
    #expect(relevant(survey.lostData(spec) + shown) == expected)
    #expect(relevant(planned) == expected)
  }

  @Test func `An adopted member that only the operator's side can ask is known to belong to the cluster`() {
    let host = HostSpec(name: "a", address: .loopbackV4)
    var spec = ClusterSpec(
      name: "prod", kubernetesVersion: Version(1, 20, 2), hosts: [host], transport: PluginChoice("t"),
      issuer: PluginChoice("i"), serviceManager: PluginChoice("s"), manifestWriter: PluginChoice("m"))
    spec.adopted = AdoptedCluster(clusterID: ObservedClusters.cluster.description)
    var observed = ObservedHost(name: "a", answers: ProbeAnswers())
    observed.answers.holdData(host.layout)
    let identity = ClusterIdentity(spec: spec, records: [:], newToken: "t")
    let member = EtcdMember(
      id: ObservedClusters.id(1), name: "a", peerURLs: [host.peerURL], clientURLs: [], isLearner: false)
    let list = EtcdMemberList(
      header: EtcdAnswerHeader(clusterID: ObservedClusters.cluster, memberID: member.id), members: [member])
    func codes(_ members: [MemberObservation]) -> [String] {
      Preflight(
        spec: spec, observed: ["a": observed], members: ClusterObservation(members: members), identity: identity
      ).findings.map(\.code)
    }
    #expect(!codes([MemberObservation(of: host, health: .healthy, memberList: list)]).contains("data.foreign"))
    #expect(codes([]).contains("data.foreign"))
  }
}
