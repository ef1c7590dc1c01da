internal import FoundationEssentials

/// The record kept next to a snapshot (`FILE.json`): where it came from, when it was taken, and what it contains.
public struct SnapshotRecord: Sendable, Codable, Hashable {
  /// The version of this format.
  public var format = 1
  /// The cluster's name in the configuration.
  public var cluster: String
  /// etcd's cluster id, in hexadecimal.
  public var clusterID: String
  /// The ids of the clusters that this one replaced through restores; nil if none are known.
  public var formerClusterIDs: [String]?
  /// The member's host.
  public var member: String
  /// That member's etcd version.
  public var etcdVersion: String
  /// When it was taken (RFC 3339).
  public var takenAt: String
  /// Whether the member served a read that needs a quorum just before. If so, the snapshot contains everything
  /// acknowledged by then.
  public var isCurrent: Bool
  /// The snapshot's size and checksum, before any command it was piped through.
  public var snapshot: EtcdSnapshot
  /// What it holds.
  public var contents: SnapshotContents
  /// The program that it was piped through on its way into the file (`age`); nil: none.
  public var through: String?
  /// The file's size, in bytes.
  public var storedBytes: Int64
  /// The SHA-256 of the file, if it went through a program: it shows damage without the key. Nil: the file is plain and
  /// ends with its own checksum, or the record does not have it.
  public var storedSHA256: String?
  /// The peer URLs of the configuration's hosts at the time; nil: the record does not have them.
  var peerURLs: [String]?
  /// The clusters whose snapshots this one was restored from on hosts that did not have them; nil: none.
  package var sources: [FormerCluster]?
  /// Whether the hosts' clocks agreed with its date; nil: they did not, or were not asked.
  package var isDateConfirmed: Bool?

  /// Makes the record of a snapshot.
  ///
  /// - Parameters:
  ///   - cluster: The cluster's name in the configuration.
  ///   - through: The program that it was piped through.
  ///   - storedBytes: The file's size.
  public init(_ taken: TakenSnapshot, cluster: String, at takenAt: Instant, through: String?, storedBytes: Int64) {
    self.cluster = cluster
    clusterID = "\(taken.status.clusterID)"
    formerClusterIDs = taken.formerClusterIDs
    member = taken.host
    etcdVersion = taken.status.version
    self.takenAt = takenAt.text
    isCurrent = taken.behind == nil
    snapshot = taken.snapshot
    contents = taken.contents
    (peerURLs, sources) = (taken.peerURLs, taken.sources)
    self.through = through
    self.storedBytes = storedBytes
  }

  /// The path of a snapshot's record.
  public static func path(of snapshot: String) -> String { snapshot + ".json" }

  /// Reads a record; nil if this program does not know its format.
  public init?(json: [UInt8]) {
    guard json.count <= 1 << 20, let record = try? JSONDecoder().decode(Self.self, from: Data(json)),
      record.format == 1
    else { return nil }
    self = record
  }

  /// The record as its file contains it: JSON, with sorted keys, one per line.
  public var json: [UInt8] { (try? RecordText.json(self)) ?? [10] }
}

extension SnapshotRecord {
  /// Whether it was taken before another one, by its date, and within one second by its revision.
  package func isBefore(_ other: SnapshotRecord) -> Bool {
    (takenAt, contents.lastRevision) < (other.takenAt, other.contents.lastRevision)
  }

  /// Whether its data is older than another one's, by restores and revisions. The date only breaks a tie.
  package func hasOlderData(than other: SnapshotRecord) -> Bool {
    (lineage.count, contents.lastRevision, takenAt) < (other.lineage.count, other.contents.lastRevision, other.takenAt)
  }

  /// Whether its date is later than a moment by more than clocks usually differ.
  package func isDatedAfter(_ moment: Instant) -> Bool { Instant(takenAt)?.isFuture(at: moment) == true }

  /// Why a file of this size cannot hold the snapshot; nil: it can.
  package func fault(ofSize bytes: Int64) -> String? {
    guard bytes == storedBytes else { return "it has \(bytes) bytes, and its record says \(storedBytes)" }
    // No program compresses better: the checksum, the members' ids and each entry's revision take room.
    let least = min(snapshot.bytes, max(200, contents.keys / 4, snapshot.bytes / 100_000))
    guard let through, bytes < least else { return nil }
    return "\(through) made \(bytes) bytes of \(snapshot.bytes), which is too few to hold them"
  }
}
