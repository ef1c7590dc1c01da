/// A member of a cluster, as a member's own list shows it (etcd `rpc.proto`, `Member`).
public struct EtcdMember: Sendable, Codable, Hashable {
  /// Its id.
  public var id: EtcdID
  /// Its name; empty until it has started for the first time.
  public var name: String
  /// The addresses for other members.
  public var peerURLs: [String]
  /// The addresses for clients; empty until it has started for the first time.
  public var clientURLs: [String]
  /// Whether it has no vote.
  public var isLearner: Bool

  /// Creates a member.
  public init(id: EtcdID, name: String, peerURLs: [String], clientURLs: [String] = [], isLearner: Bool = false) {
    self.id = id
    self.name = name
    self.peerURLs = peerURLs
    self.clientURLs = clientURLs
    self.isLearner = isLearner
  }

  /// Whether it has ever started: a member publishes its name when it does.
  public var hasStarted: Bool { !name.isEmpty }

  /// Its name, or its id if it has no name yet.
  public var label: String { hasStarted ? name : id.description }
}

/// The header of a member's answer (etcd `rpc.proto`, `ResponseHeader`).
public struct EtcdAnswerHeader: Sendable, Codable, Hashable {
  /// The cluster that the member is in.
  public var clusterID: EtcdID
  /// The member that answered.
  public var memberID: EtcdID
  /// The key-value store's revision; 0 if the call does not return it.
  public var revision: Int64
  /// The raft term.
  public var raftTerm: UInt64

  /// Creates a header.
  public init(clusterID: EtcdID, memberID: EtcdID, revision: Int64 = 0, raftTerm: UInt64 = 0) {
    self.clusterID = clusterID
    self.memberID = memberID
    self.revision = revision
    self.raftTerm = raftTerm
  }
}

/// The members of a cluster, according to one of them.
public struct EtcdMemberList: Sendable, Codable, Hashable {
  /// Who answered.
  public var header: EtcdAnswerHeader
  /// The members, by id.
  public var members: [EtcdMember]

  /// Creates a list; the members are sorted by id.
  public init(header: EtcdAnswerHeader, members: [EtcdMember]) {
    self.header = header
    self.members = members.sorted { $0.id < $1.id }
  }
}
