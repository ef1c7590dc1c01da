/// Members that the cluster has, or had until lately, on hosts that the configuration no longer has.
struct UnlistedMembers {
  private let facts: ClusterFacts
  /// By the host's name; without a member: the cluster has removed it already.
  private let candidates: [String: (member: EtcdMember?, host: HostSpec)]

  /// - Parameter survey: What was seen of the hosts that are known.
  init(_ survey: ClusterSurvey, _ settings: RunSettings) {
    let known = settings.spec.hosts + settings.otherHosts
    let facts = ClusterFacts(survey.cluster(settings.spec, besides: settings.otherHosts))
    var candidates: [String: (member: EtcdMember?, host: HostSpec)] = [:]
    for member in facts.list ?? [] where facts.host(of: member) == nil && member.hasStarted {
      guard let host = HostSpec(of: member, like: settings.spec.hosts.first),
        !known.contains(where: { $0.name == host.name })
      else { continue }
      candidates[host.name] = (member, host)
    }
    for host in Self.removedMembers(survey, facts, settings.spec)
    where !known.contains(where: { $0.name == host.name }) {
      candidates[host.name] = candidates[host.name] ?? (nil, host)
    }
    (self.facts, self.candidates) = (facts, candidates)
  }

  /// The hosts that they should be on, at the addresses that the members know.
  var hosts: [HostSpec] { candidates.values.map(\.host).sorted { $0.name < $1.name } }

  /// Whether a host's record names the very member that should be there.
  func isFound(on host: HostSpec, _ observed: ObservedHost?) -> Bool {
    let record = observed?.record(host.layout)
    guard let member = candidates[host.name]?.member else {
      let holdsData = observed?.hasData(host.layout) == true
      return holdsData && record?.member == host.name && record?.clusterID == facts.clusterID?.description
    }
    return record?.memberID == member.id.description
  }

  /// Hosts whose members the cluster has removed, while the others' files still name them: a run ended between the two, and
  /// may not have stopped them.
  private static func removedMembers(
    _ survey: ClusterSurvey, _ facts: ClusterFacts, _ spec: ClusterSpec
  ) -> [HostSpec] {
    guard let list = facts.list, let first = spec.hosts.first else { return [] }
    let urls = Set(list.flatMap(\.peerURLs).map(ClusterFacts.plain))
    var hosts: [String: HostSpec] = [:]
    for host in spec.hosts {
      for (name, url) in survey.observed[host.name]?.initialCluster(host.layout) ?? [:] {
        guard !urls.contains(ClusterFacts.plain(url)), !list.contains(where: { $0.name == name }) else { continue }
        hosts[name] = HostSpec(name: name, peerURL: url, like: first)
      }
    }
    return hosts.values.sorted { $0.name < $1.name }
  }
}
