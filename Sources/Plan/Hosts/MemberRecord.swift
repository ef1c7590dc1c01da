import FoundationEssentials

/// What a host keeps of the cluster's identity outside etcd's data folder (`member.json`): made before the first
/// start, completed after founding. A member with a `clusterID` here and no data has lost its data.
public struct MemberRecord: Sendable, Codable, Hashable {
  /// The cluster's name in the configuration.
  public var cluster: String
  /// The member's name.
  public var member: String
  /// etcd's `--initial-cluster-token`.
  public var token: String
  /// etcd's cluster id, 16 hexadecimal digits; nil until the cluster was founded.
  public var clusterID: String?
  /// etcd's member id, likewise.
  public var memberID: String?
  /// The service manager that the member was made for, by its name in the configuration: a member is never moved to
  /// another one silently. Nil in a record that says nothing of it.
  public var serviceManager: String?
  /// The folders that were made for the member: `quorate reset` removes only these, if they are empty. Nil in a
  /// record without them.
  public var madeFolders: [String]?
  /// The validity, in seconds, of the host's certificates when all of them were last issued; nil if unknown. A
  /// certificate does not show it: before 1.31, kubeadm starts a certificate's validity with that of its CA.
  public var validitySeconds: Int64?
  /// The clusters that this one replaced through restores, the latest last: a host that was out meanwhile has a
  /// member of one of them. Nil if none is known.
  public var formerClusters: [FormerCluster]?
  /// Where the disk with the member's data is mounted; nil if the data has no disk of its own, or if that is unknown.
  package var dataMount: String?
  /// The files of a service manager that wraps another one. Those that it no longer names are removed.
  package var serviceFiles: [String]?

  /// Makes a record.
  public init(
    cluster: String, member: String, token: String, clusterID: String? = nil, memberID: String? = nil,
    serviceManager: String? = nil, validitySeconds: Int64? = nil
  ) {
    self.cluster = cluster
    self.member = member
    self.token = token
    self.clusterID = clusterID
    self.memberID = memberID
    self.serviceManager = serviceManager
    self.validitySeconds = validitySeconds
  }

  /// Whether the cluster was founded when this was written.
  public var isFounded: Bool { clusterID != nil }

  /// Reads a record; nil if the bytes are not one.
  public init?(json: [UInt8]) {
    guard json.count <= 16_384, let record = try? JSONDecoder().decode(MemberRecord.self, from: Data(json)) else {
      return nil
    }
    self = record
  }

  /// The record as its file holds it: JSON, keys sorted, one a line.
  public var json: [UInt8] { (try? RecordText.json(self, escapesSlashes: true)) ?? [10] }
}
