import Testing

@testable import QuorateCore

/// Hosts `a` to `e`, of which tests make clusters.
protocol FiveHosts {}

extension FiveHosts {
  var hosts: [HostSpec] {
    (1...5).compactMap { number in
      IPAddress("10.0.0.\(number)").map { HostSpec(name: ["a", "b", "c", "d", "e"][number - 1], address: $0) }
    }
  }

  /// The members' answers: each of these is a voter, and the first one that serves leads.
  ///
  /// - Parameter neverStarted: Members that the others know only from the flags with which the cluster was founded.
  func facts(
    _ members: [String], serving: [String], learners: [String] = [], alarms: [EtcdAlarm] = [],
    neverStarted: [String] = []
  ) throws -> ClusterFacts {
    var ids: [String: EtcdID] = [:]
    for (index, host) in hosts.enumerated() { ids[host.name] = EtcdID(UInt64(index + 1)) }
    let cluster = try #require(EtcdID(99))
    let list = hosts.filter { members.contains($0.name) }.compactMap { host in
      ids[host.name].map {
        EtcdMember(
          id: $0, name: host.name, peerURLs: [host.peerURL],
          clientURLs: neverStarted.contains(host.name) ? [] : [host.clientURL], isLearner: learners.contains(host.name))
      }
    }
    let leader = serving.first.flatMap { ids[$0] }
    return ClusterFacts(
      ClusterObservation(
        members: hosts.map { host in
          guard serving.contains(host.name), let id = ids[host.name] else {
            return MemberObservation(of: host, health: .unreachable("it is off"))
          }
          return MemberObservation(
            of: host, health: alarms.isEmpty ? .healthy : .unhealthy("an alarm stands"),
            memberList: EtcdMemberList(header: EtcdAnswerHeader(clusterID: cluster, memberID: id), members: list),
            status: EtcdMemberStatus(memberID: id, clusterID: cluster, leaderID: leader, version: "3.4.13"),
            alarms: alarms)
        }))
  }

  func spec(_ names: [String]) -> ClusterSpec {
    ClusterSpec(
      name: "prod", kubernetesVersion: Version(1, 20, 2),
      hosts: names.compactMap { name in hosts.first { $0.name == name } },
      transport: PluginChoice("t"), issuer: PluginChoice("i"), serviceManager: PluginChoice("s"),
      manifestWriter: PluginChoice("m"))
  }

  func errors(_ membership: Membership) -> [String] {
    membership.findings.filter { $0.severity == .error }.map(\.code)
  }
}
