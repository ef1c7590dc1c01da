/// Whether a member can serve, according to its own answer.
public enum MemberHealth: Sendable, Codable, Hashable {
  /// It answered a linearizable read, and there is no alarm.
  case healthy
  /// It answered, and it cannot serve; the reason in words.
  case unhealthy(String)
  /// It did not answer; the reason in words.
  case unreachable(String)

  /// Whether it can serve.
  public var isHealthy: Bool { self == .healthy }

  /// The reason why it cannot serve; nil if it can.
  public var reason: String? {
    switch self {
    case .healthy: nil
    case .unhealthy(let why), .unreachable(let why): why
    }
  }
}

/// What the member of one configured host answered.
public struct MemberObservation: Sendable, Codable, Hashable {
  /// The host's name in the configuration, which is the member's name.
  public var host: String
  /// The peer URL that the configuration gives the member.
  public var peerURL: String
  /// The client URL that the configuration gives the member.
  public var clientURL: String
  /// Whether it can serve.
  public var health: MemberHealth
  /// Its member list; nil if it gave none.
  public var memberList: EtcdMemberList?
  /// Its status; nil if it did not report one.
  public var status: EtcdMemberStatus?
  /// The alarms it knows of; nil if it did not say.
  public var alarms: [EtcdAlarm]?
  /// What its metrics say; nil if they were not read.
  public var metrics: EtcdMetrics?
  /// Its hash, if it was asked for.
  public var hash: EtcdHash?
  /// Which right this program lacks in etcd's authentication to manage the member; nil: none, or it was not asked.
  public var denial: EtcdDenial?
  /// Why its client endpoint does not answer, if that is known and is not about its health.
  public var silence: String?

  /// Creates an observation.
  public init(
    host: String, peerURL: String, clientURL: String, health: MemberHealth, memberList: EtcdMemberList? = nil,
    status: EtcdMemberStatus? = nil, alarms: [EtcdAlarm]? = nil, metrics: EtcdMetrics? = nil, hash: EtcdHash? = nil
  ) {
    self.host = host
    self.peerURL = peerURL
    self.clientURL = clientURL
    self.health = health
    self.memberList = memberList
    self.status = status
    self.alarms = alarms
    self.metrics = metrics
    self.hash = hash
  }

  /// Creates an observation of a configured host.
  public init(
    of host: HostSpec, health: MemberHealth, memberList: EtcdMemberList? = nil, status: EtcdMemberStatus? = nil,
    alarms: [EtcdAlarm]? = nil, metrics: EtcdMetrics? = nil, hash: EtcdHash? = nil
  ) {
    self.init(
      host: host.name, peerURL: host.peerURL, clientURL: host.clientURL, health: health, memberList: memberList,
      status: status, alarms: alarms, metrics: metrics, hash: hash)
  }

  /// The id of the member that answered there; nil if none did.
  public var memberID: EtcdID? { status?.memberID ?? memberList?.header.memberID ?? metrics?.memberID }

  /// Its cluster; nil if it did not say.
  public var clusterID: EtcdID? { status?.clusterID ?? memberList?.header.clusterID }

  /// Its etcd's version; nil if it did not say.
  public var version: String? { status?.version ?? metrics?.version }
}

/// What the member of every configured host answered, all asked at about the same time.
public struct ClusterObservation: Sendable, Codable, Hashable {
  /// One observation per host, in the configuration's order.
  public var members: [MemberObservation]

  /// Creates an observation.
  public init(members: [MemberObservation]) { self.members = members }

  /// The observation of a host.
  public subscript(host: String) -> MemberObservation? { members.first { $0.host == host } }
}
