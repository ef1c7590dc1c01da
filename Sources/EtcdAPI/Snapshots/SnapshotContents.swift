/// What a snapshot contains.
public struct SnapshotContents: Sendable, Codable, Hashable {
  /// The checksum that `etcdctl snapshot status` prints, over all buckets, keys and values.
  public var hash: UInt32
  /// The key-value store's revision.
  public var revision: Int64
  /// The number of entries in all buckets; `etcdctl snapshot status` calls it total keys.
  public var keys: Int64
  /// The size of the database, in bytes.
  public var size: Int64
  /// The revision up to which history was compacted; nil: never.
  public var compactRevision: Int64?
  /// The version of the cluster it was taken from (`3.4.0`); nil if the snapshot does not say.
  public var clusterVersion: String?
  /// The members of the cluster it was taken from.
  public var members: [SnapshotMember]
  /// Whether etcd's own authentication is on.
  public var isAuthenticationEnabled: Bool

  /// The hash in hexadecimal, as etcdctl prints it (without leading zeros).
  public var hashText: String { String(hash, radix: 16) }
}

/// A member of the cluster that a snapshot was taken from.
public struct SnapshotMember: Sendable, Codable, Hashable {
  /// Its id.
  public var id: EtcdID?
  /// Its name.
  public var name: String
  /// Its peer URLs.
  public var peerURLs: [String]
}

/// Why the bytes are not a valid snapshot.
public struct SnapshotFault: Error, Sendable, Hashable {
  /// The reason, as a sentence without a full stop.
  public var why: String

  /// Creates a fault.
  public init(why: String) { self.why = why }
}

extension SnapshotContents {
  /// Reads the contents from the buckets (etcd `mvcc/kvstore.go`, `membership/store.go`, `auth/store.go`).
  init(_ database: SnapshotDatabase) throws(SnapshotFault) {
    guard let keys = database.buckets.first(where: { $0.name == Array("key".utf8) }) else {
      throw SnapshotFault(why: "it is a database without keys, so it is not a snapshot of etcd")
    }
    (hash, size) = (database.hash, database.size)
    self.keys = database.buckets.reduce(0) { $0 + $1.count }
    revision = keys.lastKey.flatMap { Self.number($0.prefix(8)) } ?? 0
    let entry = { (bucket: String, key: String) -> [UInt8]? in
      database.buckets.first { $0.name == Array(bucket.utf8) }?.entries.first { $0.key == Array(key.utf8) }?.value
    }
    compactRevision = entry("meta", "finishedCompactRev").flatMap { Self.number($0.prefix(8)) }
    clusterVersion = entry("cluster", "clusterVersion").flatMap {
      $0.count <= 64 ? String(validating: $0, as: UTF8.self) : nil
    }
    isAuthenticationEnabled = entry("auth", "authEnabled") == [1]
    members = (database.buckets.first { $0.name == Array("members".utf8) }?.entries ?? []).compactMap {
      try? Self.storedMember.read(json: $0.value)
    }.sorted { $0.name < $1.name }
  }

  /// A member as etcd stores it.
  private static let storedMember = EtcdResponse("a member") {
    try SnapshotMember(id: EtcdID($0.unsigned(0, "id")), name: $0.text(0, "name"), peerURLs: $0.texts(0, "peerurls"))
  }

  private static func number(_ bytes: some Collection<UInt8>) -> Int64? {
    bytes.count == 8 ? bytes.reduce(0) { $0 << 8 | Int64($1) } : nil
  }
}
