import Testing

@testable import QuorateCore

/// Members of a cluster whose hosts have left the configuration.
@Suite struct UnlistedMembersTests {
  private func unlisted(knowing hosts: Int) async -> UnlistedMembers {
    let spec = ClusterSpec(
      name: "prod", kubernetesVersion: Version(1, 20, 2),
      hosts: (0..<hosts).map {
        HostSpec(name: "infra\($0)", address: IPAddress("10.0.0.\($0 + 1)") ?? .loopbackV4)
      }, transport: PluginChoice("t"), issuer: PluginChoice("i"), serviceManager: PluginChoice("s"),
      manifestWriter: PluginChoice("m"))
    var survey = ClusterSurvey(observed: [:], failures: [])
    for member in ObservedClusters(states: [.healthy, .healthy, .healthy]).observation.members.prefix(hosts) {
      survey.askedFromHere[member.host] = member
    }
    return UnlistedMembers(survey, await ClusterRun.quiet(spec).settings)
  }

  /// A host with the record of a member that has this id.
  private func holding(_ id: EtcdID, _ host: HostSpec) -> ObservedHost {
    let record = MemberRecord(
      cluster: "prod", member: host.name, token: "t0", clusterID: ObservedClusters.cluster.description,
      memberID: id.description
    ).json
    var observed = ObservedHost(name: host.name)
    observed.answers.byKey[host.layout.memberRecord] = .file(
      ObservedFile(kind: .regular, size: record.count, content: record))
    return observed
  }

  @Test func `A member without a configured host is looked for at its own address`() async {
    #expect(await unlisted(knowing: 3).hosts.isEmpty)
    let hosts = await unlisted(knowing: 2).hosts
    #expect(hosts.map(\.name) == ["infra2"] && hosts.first?.address == IPAddress("10.0.0.3"))
  }

  @Test func `Only the host whose record names this member counts as its host`() async throws {
    let unlisted = await unlisted(knowing: 2)
    let host = try #require(unlisted.hosts.first)
    #expect(unlisted.isFound(on: host, holding(ObservedClusters.id(3), host)))
    #expect(!unlisted.isFound(on: host, holding(ObservedClusters.id(4), host)))
    #expect(!unlisted.isFound(on: host, ObservedHost(name: host.name)))
    #expect(!unlisted.isFound(on: host, nil))
  }
}
