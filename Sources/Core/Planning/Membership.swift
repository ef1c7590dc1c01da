/// The members compared with the configuration's hosts: which are removed and which join, in which order, and whether
/// the cluster keeps its quorum all the way.
///
/// Members that are down leave first, because etcd adds no member while a voter is not connected (etcd `server.go`,
/// `mayAddMember`). Then the new ones join, as learners, one after the other. Members that serve leave last. One that
/// serves and must join again leaves at the start of its own turn, so that at most one of them is out at a time.
struct Membership: Sendable {
  /// A member that is taken out.
  struct Removal: Sendable, Hashable {
    var member: EtcdMember
    /// The host where it runs or ran: one in the configuration, one that leaves it, or what its URLs say about an
    /// unknown one.
    var host: HostSpec
    var reason: Reason
    /// Whether it serves until then: its vote may be needed for its own removal.
    var serves = false
  }

  /// Why a member is taken out.
  enum Reason: Sendable, Hashable {
    /// Its host is not in the configuration.
    case notConfigured
    /// Its data is gone: it would vote without knowing what it promised.
    case dataLost
    /// It was added with a vote and has never started.
    case neverStarted
    /// The user wants it made again from the others' data.
    case rebuilt
  }

  /// A host whose member joins.
  struct Joining: Sendable, Hashable {
    var host: String
    /// Whether data of an earlier membership is there, which is kept aside.
    var setsDataAside: Bool
    /// The members by then, itself among them: etcd compares them with the cluster's when it starts.
    var members: [HostSpec]
    /// The host's present member, if it serves: it is removed first.
    var replaces: Removal?
  }

  /// Those that are taken out first.
  private(set) var removing: [Removal] = []
  /// Those that join.
  private(set) var joining: [Joining] = []
  /// Those that serve, and are taken out last.
  private(set) var leaving: [Removal] = []
  /// Hosts whose members the cluster has removed already, by a run that ended before it stopped them.
  private(set) var leftRunning: [HostSpec] = []
  /// The alarms about data that differs from the others': rebuilding a member clears them, so they do not block it.
  private(set) var curedAlarms: [EtcdAlarm] = []
  /// The arithmetic, and what forbids it.
  var findings: [Finding] = []
  /// The size of the leader's database, in bytes.
  let databaseSize: Int64

  /// The hosts of members that are taken out, unless they are among these.
  func strangers(besides hosts: [HostSpec]) -> [HostSpec] {
    (removing + leaving).map(\.host).filter { host in !hosts.contains { $0.name == host.name } }
  }

  /// Whether no member joins or leaves.
  var isSettled: Bool { removing.isEmpty && joining.isEmpty && leaving.isEmpty && leftRunning.isEmpty }

  /// - Parameters:
  ///   - others: Hosts that are no longer in the configuration, or not yet.
  ///   - facts: What the members on all of these hosts answered; some member lists the members.
  ///   - observed: What was seen of the hosts.
  ///   - movingData: Hosts whose member's data is there, in another folder than the configuration's.
  ///   - rebuilding: What the user wants made again.
  init(
    spec: ClusterSpec, others: [HostSpec], facts: ClusterFacts, observed: [String: ObservedHost],
    movingData: Set<String> = [], rebuilding: RebuildRequest? = nil
  ) {
    let members = facts.list ?? []
    databaseSize =
      facts.voters.compactMap { facts.status(of: $0) }.first(where: \.isLeader)?.databaseSize
      ?? facts.voters.compactMap { facts.status(of: $0)?.databaseSize }.max() ?? 0
    // An alarm may name a member other than the one that differs, for example if that one leads.
    if rebuilding != nil { curedAlarms = facts.alarms.filter { $0.kind == .corrupt } }
    var places: [(member: EtcdMember?, host: HostSpec)] = []
    var rejoining: [Removal] = []
    // A member with wrong data goes before anybody copies it. A learner may have done so already.
    let wrong = spec.hosts.filter { $0.name == rebuilding?.host && facts.differs($0.name) }
    for member in members {
      let name = facts.host(of: member)?.host
      if let host = spec.hosts.first(where: { $0.name == name }) {
        places.append((member, host))
        let isRebuilt = rebuilding.map { isDue($0, member, host, facts) } == true || member.isLearner && !wrong.isEmpty
        let reason =
          movingData.contains(host.name) ? nil : Self.reason(member, on: host, observed[host.name], facts)
        guard let reason = isRebuilt ? .rebuilt : reason else { continue }
        let removal = Removal(member: member, host: host, reason: reason, serves: facts.serves(member))
        if removal.serves, !member.isLearner { rejoining.append(removal) } else { removing.append(removal) }
      } else {
        let known = others.first { $0.name == name }
        guard let host = known ?? HostSpec(of: member) else { continue }
        places.append((member, host))
        let removal = Removal(member: member, host: host, reason: .notConfigured)
        if facts.serves(member) { leaving.append(removal) } else { removing.append(removal) }
      }
    }
    // etcd adds no member while there is a learner: existing ones leave, or get their vote, before others join.
    removing = removing.filter(\.member.isLearner) + removing.filter { !$0.member.isLearner }
    places.removeAll { place in removing.contains { $0.member == place.member } }
    let learners = places.filter { $0.member?.isLearner == true && spec.hosts.contains($0.host) }.map(\.host)
    let first = wrong + learners
    for host in first + spec.hosts.filter({ !first.contains($0) }) {
      let member = places.first { $0.host == host }?.member
      let replaced = rejoining.first { $0.host == host }
      guard member?.isLearner != false || replaced != nil else { continue }
      if member == nil { places.append((nil, host)) }
      let isSpecOrder = Set(places.map(\.host)) == Set(spec.hosts)
      joining.append(
        Joining(
          host: host.name,
          setsDataAside: (member == nil || replaced != nil) && observed[host.name]?.hasRemains(host.layout) == true,
          members: isSpecOrder ? spec.hosts : places.map(\.host), replaces: replaced))
    }
    leftRunning = others.filter { host in
      !places.contains { $0.host.name == host.name } && !removing.contains { $0.host.name == host.name }
        && observed[host.name].map { Self.isLeftRunning(host, $0, facts) } == true
    }
    judge(facts)
  }

  /// The error that the voters which a joining member could copy differ, or the note that this is unknown. It copies
  /// whichever leads, and wrong data would gain a vote.
  func unprovenSources(in observation: ClusterObservation) -> [Finding] {
    guard let first = joining.first else { return [] }
    let gone = removing.map(\.host.name) + [first.host]
    let sources = ClusterObservation(
      members: observation.members.filter { $0.status?.isLearner == false && !gone.contains($0.host) })
    switch HashComparison(sources) {
    case .different:
      guard var finding = observation.hashesDiffer else { return [] }
      finding.what = "\(first.host) could copy wrong data if it joined now: \(finding.what)"
      return [finding]
    case .notComparable(let why) where sources.members.count > 1:
      return [
        Finding(.note, code: "etcd.not-compared", what: "the data that \(first.host) copies was not compared", why: why)
      ]
    default: return []
    }
  }

  /// Why a member of a configured host cannot stay as it is; nil: it can.
  private static func reason(
    _ member: EtcdMember, on host: HostSpec, _ seen: ObservedHost?, _ facts: ClusterFacts
  ) -> Reason? {
    guard let seen, !seen.hasData(host.layout), DataMount(host: host, seen: seen).missing == nil,
      !DataMount(host: host, seen: seen).isUnknown, seen.closedDataFolder(host.layout) == nil, seen.dataReadError == nil
    else { return nil }
    // One whose data was deleted under it serves from files that are open still, until it is restarted.
    guard member.hasStarted else { return member.isLearner || facts.serves(member) ? nil : .neverStarted }
    return .dataLost
  }

  /// Whether a host that leaves has a member of this same cluster, which no longer lists it.
  private static func isLeftRunning(_ host: HostSpec, _ seen: ObservedHost, _ facts: ClusterFacts) -> Bool {
    let record = seen.record(host.layout)
    return seen.hasData(host.layout) && record?.member == host.name && record?.clusterID == facts.clusterID?.description
      && facts.clusterID != nil
  }

  /// Whether a member is made again now. A learner is already joining: an earlier run was interrupted.
  private mutating func isDue(
    _ rebuilding: RebuildRequest, _ member: EtcdMember, _ host: HostSpec, _ facts: ClusterFacts
  ) -> Bool {
    guard rebuilding.host == host.name, member.hasStarted, !member.isLearner else { return false }
    guard !rebuilding.evenIfHealthy, facts.serves(member, apartFromAlarms: true), !facts.differs(host.name),
      !curedAlarms.contains(where: { $0.memberID == member.id })
    else { return true }
    // Not an error: an earlier run may have ended before it could report that this is done.
    findings.append(
      Finding(
        .note, code: "members.healthy", host: host.name, what: "\(host.name) is healthy, and is not rebuilt",
        why: "it serves, and its data is not known to differ from the other members'",
        fix: "to rebuild it anyway: quorate member rebuild \(host.name) --even-if-healthy"))
    return false
  }
}

extension HostSpec {
  /// What a member's URLs say about the host that it runs on; nil if they cannot be read.
  ///
  /// - Parameter other: A host of the same cluster: what URLs do not say is taken to be as there.
  init?(of member: EtcdMember, like other: HostSpec? = nil) {
    self.init(name: member.label, peerURL: member.peerURLs.first, clientURL: member.clientURLs.first, like: other)
  }

  /// The same for the host in a member's URLs.
  init?(name: String, peerURL: String?, clientURL: String? = nil, like other: HostSpec?) {
    func endpoint(_ url: String?) -> (IPAddress, UInt16)? {
      guard let url, let mark = url.firstRange(of: "://"), let colon = url.lastIndex(of: ":"), colon > mark.upperBound,
        let port = UInt16(url[url.index(after: colon)...].prefix { $0.isNumber }),
        let address = IPAddress(String(url[mark.upperBound..<colon].filter { $0 != "[" && $0 != "]" }))
      else { return nil }
      return (address, port)
    }
    guard let peer = endpoint(peerURL) else { return nil }
    var ports = MemberPorts()
    ports.peer = peer.1
    if let client = endpoint(clientURL) { ports.client = client.1 }
    if let other { ports.metrics = other.ports.metrics }
    self.init(
      name: name, address: peer.0, root: other?.root, ports: ports,
      dataFolder: other?.dataFolder ?? "/var/lib/etcd")
  }
}

/// Which member is made again from the other members' data.
public struct RebuildRequest: Sendable, Codable, Hashable {
  /// Its host, by name.
  public var host: String
  /// Whether that is done to a member that serves as well.
  public var evenIfHealthy: Bool

  /// Makes a request.
  public init(host: String, evenIfHealthy: Bool = false) {
    self.host = host
    self.evenIfHealthy = evenIfHealthy
  }
}
