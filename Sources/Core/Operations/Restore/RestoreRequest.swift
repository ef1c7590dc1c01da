/// What a restore was asked for.
public struct RestoreRequest: Sendable, Codable, Hashable {
  /// The snapshot's bytes and checksum.
  public var snapshot: EtcdSnapshot
  /// Its content.
  public var contents: SnapshotContents
  /// How the user named it, for display.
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
