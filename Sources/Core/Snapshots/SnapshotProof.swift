internal import FoundationEssentials

/// What a trial restore of a snapshot showed (`quorate snapshot prove`): kept next to the snapshot, in the same store.
///
/// It speaks of the snapshot. A trial that could not begin, because this machine has no etcd or no room, leaves none.
public struct SnapshotProof: Sendable, Codable, Hashable {
  /// What the etcd that was restored from the snapshot said of its data.
  public struct Answer: Sendable, Codable, Hashable {
    /// The key-value store's revision.
    public var revision: Int64
    /// How many keys it has, as a client counts them. Earlier revisions of a key and what etcd keeps for itself are not
    /// among them, unlike in ``SnapshotContents/keys``.
    public var keys: Int64
    /// The hash of the key-value store (`HashKV`).
    public var hash: UInt32

    /// Makes a value.
    public init(revision: Int64, keys: Int64, hash: UInt32) {
      (self.revision, self.keys, self.hash) = (revision, keys, hash)
    }
  }

  /// The version of this format.
  public var format = 1
  /// When it was tried (RFC 3339).
  public var triedAt: String
  /// Why the snapshot is not proven, as a sentence without a full stop; nil: it is.
  public var failure: String?
  /// What etcd answered; nil: it never came so far.
  public var answer: Answer?
  /// The version of the etcd that it was tried with; nil: it never came so far.
  public var etcdVersion: String?
  /// How long the snapshot took from the store to this machine, in seconds; 0 if it was here already.
  public var fetchSeconds: Double
  /// How long it took until etcd served what was fetched, in seconds; nil: it never did.
  public var restoreSeconds: Double?
  /// Whether this is no trial: the file was only read, and its bytes are not the ones that were taken.
  package var isDamage: Bool?

  /// Whether etcd served exactly what the snapshot says it holds.
  public var isProven: Bool { failure == nil }

  /// Makes a value.
  public init(
    triedAt: Instant, failure: String? = nil, answer: Answer? = nil, etcdVersion: String? = nil,
    fetchSeconds: Double = 0, restoreSeconds: Double? = nil
  ) {
    self.triedAt = triedAt.text
    self.failure = failure
    self.answer = answer
    self.etcdVersion = etcdVersion
    self.fetchSeconds = fetchSeconds
    self.restoreSeconds = restoreSeconds
  }

  /// Reads a proof; nil if this program does not know its format.
  public init?(json: [UInt8]) {
    guard json.count <= 1 << 20, let proof = try? JSONDecoder().decode(Self.self, from: Data(json)), proof.format == 1
    else { return nil }
    self = proof
  }

  /// The proof as its file contains it: JSON, with sorted keys, one per line.
  public var json: [UInt8] {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .prettyPrinted, .withoutEscapingSlashes]
    return Array((try? encoder.encode(self)) ?? Data()) + [10]
  }

  private static let mark = ".proof-"

  /// The name of a proof's file: `prod-20261129T060512Z.db.proof-20261130T031500Z`.
  ///
  /// Each trial has its own name, because a store replaces no file. The name does not end with `.json`, so that nothing takes
  /// it for a snapshot's record.
  public static func name(of snapshot: String, at moment: Instant) -> String {
    snapshot + mark + moment.text.filter { $0 != ":" && $0 != "-" }
  }

  /// The time in the name of a proof's file.
  static func moment(in name: String) -> Instant? {
    var text = Array(name.suffix(16))
    guard text.count == 16 else { return nil }
    for (place, mark) in [(13, ":"), (11, ":"), (6, "-"), (4, "-")] as [(Int, Character)] {
      text.insert(mark, at: place)
    }
    return Instant(String(text))
  }

  /// The name of the snapshot that a file proves; nil: it is not a proof.
  public static func snapshot(provenBy name: String) -> String? {
    let time = name.suffix(16)
    let rest = name.dropLast(16)
    guard rest.count > mark.count, rest.hasSuffix(mark),
      String(time.map { "0"..."9" ~= $0 ? "0" : $0 }) == "00000000T000000Z"
    else { return nil }
    return String(rest.dropLast(mark.count))
  }
}
