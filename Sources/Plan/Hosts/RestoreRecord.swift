internal import FoundationEssentials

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
  package var options: String { bumpRevision.map { " --bump-revision \($0)" } ?? "" }

  /// Reads a record; nil if the bytes are not one.
  package init?(json: [UInt8]) {
    guard json.count <= 65_536, let record = try? JSONDecoder().decode(Self.self, from: Data(json)),
      record.id.utf8.count == 8, record.id.allSatisfy(\.isHexDigit)
    else { return nil }
    self = record
  }

  package init(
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
  package var json: [UInt8] { (try? RecordText.json(self, escapesSlashes: true)) ?? [10] }
}
