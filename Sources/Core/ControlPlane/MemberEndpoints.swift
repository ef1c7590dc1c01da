/// Which member an API server's endpoint stands for.
struct MemberEndpoints: Sendable {
  /// The configuration's hosts, then those that leave it.
  private let hosts: [HostSpec]
  /// The hosts of the cluster's members, by the client URLs that the members advertise.
  private let advertised: [String: String]
  /// The hosts whose members have a vote; the configuration's, if no member says.
  let voters: [String]
  /// Those of them that serve.
  let serving: Set<String>

  init(_ spec: ClusterSpec, others: [HostSpec] = [], _ observation: ClusterObservation) {
    let facts = ClusterFacts(observation)
    let name = { (member: EtcdMember) in facts.host(of: member)?.host ?? member.label }
    hosts = spec.hosts + others
    advertised = Dictionary(
      facts.voters.flatMap { member in member.clientURLs.map { (ClusterFacts.plain($0), name(member)) } }
    ) { first, _ in first }
    voters = facts.list == nil ? spec.hosts.map(\.name) : facts.voters.map(name)
    serving = Set(facts.voters.filter { facts.serves($0, apartFromAlarms: true) }.map(name))
  }

  /// The host that an endpoint leads to; nil if it is none of the cluster's.
  func host(at url: String) -> String? {
    hosts.first { isEndpoint(url, of: $0) }?.name ?? advertised[ClusterFacts.plain(url)]
  }

  /// Whether an endpoint is a host's as the configuration describes it: by its address, or by a name that only its
  /// certificate has.
  func isEndpoint(_ url: String, of host: HostSpec) -> Bool {
    let url = ClusterFacts.plain(url)
    guard url != ClusterFacts.plain(host.clientURL) else { return true }
    return url.hasSuffix(":\(host.ports.client)") && !hosts.contains { ClusterFacts.plain($0.clientURL) == url }
      && certified(for: url) == [host.name]
  }

  /// Whether an endpoint has a name that several members' certificates have, as a load balancer does.
  func isShared(_ url: String) -> Bool { host(at: url) == nil && certified(for: ClusterFacts.plain(url)).count > 1 }

  /// Whether a list has an endpoint for each of these hosts, and no other.
  func isList(_ urls: [String], of wanted: [HostSpec]) -> Bool {
    urls.allSatisfy { url in wanted.contains { isEndpoint(url, of: $0) } }
      && wanted.allSatisfy { host in urls.contains { isEndpoint($0, of: host) } }
  }

  /// The list for these hosts. If one of the lists in use is right, it is that one: kubeadm compares their order too.
  func list(of wanted: [HostSpec], like lists: [[String]]) -> [String] {
    lists.first { isList($0, of: wanted) }
      ?? wanted.map { host in lists.joined().first { isEndpoint($0, of: host) } ?? host.clientURL }
  }

  /// The hosts whose server certificates are for an endpoint's name.
  private func certified(for url: String) -> [String] {
    guard let start = url.firstRange(of: "://")?.upperBound else { return [] }
    let end = url.lastIndex(of: ":").flatMap { $0 > start ? $0 : nil } ?? url.endIndex
    let name = String(url[start..<end].filter { $0 != "[" && $0 != "]" })
    let wildcard = "*" + name.drop { $0 != "." }
    return hosts.filter { host in
      ([host.name] + host.serverSANs).contains { $0.lowercased() == name || $0.lowercased() == wildcard }
    }.map(\.name)
  }
}
