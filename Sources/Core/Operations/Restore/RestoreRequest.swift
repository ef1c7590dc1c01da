internal import FoundationEssentials

/// What a restore was asked for.
public struct RestoreRequest: Sendable, Codable, Hashable {
  /// The snapshot's bytes and checksum.
  public var snapshot: EtcdSnapshot
  /// Its content.
  public var contents: SnapshotContents
  /// How the user named it, for readers.
  public var file: String
  /// The name of this restore, in folders and in the new token: eight hexadecimal digits.
  public var id: String
  /// By how much the revision is to be raised, so that clients that watch notice (`--bump-revision`); nil: not.
  public var bumpRevision: Int64?
  /// Whether the revision is raised by ``usualBump`` if no amount is given and the tools on all hosts can; nil: not.
  public var raisesRevision: Bool?
  /// Whether the control plane on the configuration's nodes is stopped while the data is exchanged; nil: not.
  public var restartsControlPlane: Bool?
  /// Whose data the snapshot holds; nil: that is not checked.
  package var origin: SnapshotOrigin?
  /// The tools that cannot raise the revision, if they were asked.
  var cannotRaise: [String]?
  /// Why hosts could not say that, by their names.
  var unknownTools: [String: String]?

  /// By how much the revision is usually raised: more than a cluster writes in a week (etcd.io, "Disaster recovery").
  public static let usualBump: Int64 = 1_000_000_000

  /// Makes a request with a new name.
  public init(file: String, snapshot: EtcdSnapshot, contents: SnapshotContents, bumpRevision: Int64? = nil) {
    self.file = file
    self.snapshot = snapshot
    self.contents = contents
    self.bumpRevision = bumpRevision
    id = String(HostSession.nonce().prefix(8))
  }

  /// The request once it was carried out: the hosts were asked, and the control plane runs again.
  var settled: RestoreRequest {
    var request = self
    (request.raisesRevision, request.restartsControlPlane, request.origin) = (nil, nil, nil)
    return request
  }
}

/// What a host keeps about a running restore (`restore.json`): written before anything else is done for it there,
/// removed when it is done or undone.
public struct RestoreRecord: Sendable, Codable, Hashable {
  /// The restore's name.
  public var id: String
  /// The token of the cluster that it makes.
  public var token: String
  /// The snapshot's checksum.
  public var sha256: String
  /// The snapshot's revision.
  public var revision: Int64
  /// The member's record before.
  public var before: MemberRecord?
  /// Whether there was data before.
  public var hadData: Bool
  /// By how much the revision is raised; nil: not.
  public var bumpRevision: Int64?
  /// The members of the cluster that it makes, as `--initial-cluster` has them; nil in a record that does not say so.
  public var members: String?

  /// The command's options besides its snapshot, each with a space before it: without them, it would continue as a
  /// different restore.
  var options: String { bumpRevision.map { " --bump-revision \($0)" } ?? "" }

  /// Reads a record; nil if the bytes are not one.
  init?(json: [UInt8]) {
    guard json.count <= 65_536, let record = try? JSONDecoder().decode(Self.self, from: Data(json)),
      record.id.utf8.count == 8, record.id.allSatisfy(\.isHexDigit)
    else { return nil }
    self = record
  }

  init(
    id: String, token: String, sha256: String, revision: Int64, before: MemberRecord?, hadData: Bool,
    bumpRevision: Int64? = nil, members: String? = nil
  ) {
    self.bumpRevision = bumpRevision
    self.members = members
    self.id = id
    self.token = token
    self.sha256 = sha256
    self.revision = revision
    self.before = before
    self.hadData = hadData
  }

  /// The record as its file holds it.
  var json: [UInt8] { (try? RecordText.json(self, escapesSlashes: true)) ?? [10] }
}
