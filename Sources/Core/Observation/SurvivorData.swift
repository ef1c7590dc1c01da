/// What is left of a cluster on one host, read without starting its member.
public struct SurvivorData: Sendable, Codable, Hashable {
  /// The host's name.
  public var host: String
  /// The index of the last log entry that the member knows to be committed; nil if it cannot be read.
  public var committedIndex: UInt64?
  /// The cluster that the log belongs to; nil if it cannot be read.
  public var clusterID: EtcdID?
  /// The member that the log belongs to; nil if it cannot be read.
  var memberID: EtcdID?
  /// The size of the data in bytes.
  public var bytes: Int64

  /// Makes a value.
  public init(host: String, committedIndex: UInt64?, clusterID: EtcdID?, bytes: Int64) {
    self.host = host
    self.committedIndex = committedIndex
    self.clusterID = clusterID
    self.bytes = bytes
  }

  /// Reads the output of `restore.sh look`: the size, and the bytes of two records of the log (etcd `walpb.Record`).
  /// One has the ids of the member and the cluster (`etcdserverpb.Metadata`), the other how far the log is committed
  /// (`raftpb.HardState`).
  init(host: String, looked text: String) {
    self.init(host: host, committedIndex: nil, clusterID: nil, bytes: 0)
    for line in text.split(whereSeparator: \.isNewline) {
      let words = line.split(separator: " ")
      let numbers = words.dropFirst()
      switch words.first {
      case "size"?: bytes = numbers.first.flatMap { Int64($0) }.map { $0 << 10 } ?? 0
      case "owner"?:
        let owner = ProtobufFields(record: numbers.compactMap { UInt8($0) })
        (memberID, clusterID) = (owner?.number(1).flatMap(EtcdID.init), owner?.number(2).flatMap(EtcdID.init))
      case "state"?: committedIndex = ProtobufFields(record: numbers.compactMap { UInt8($0) })?.number(3)
      default: break
      }
    }
  }

  /// `infra1 (committed index 1532)`.
  public var text: String {
    "\(host) (\(committedIndex.map { "committed index \($0)" } ?? "its log cannot be read"))"
  }
}

extension Collection where Element == SurvivorData {
  /// The member to restore a cluster without a quorum from. Committed entries are the same on every member, so the one
  /// with the highest committed index has everything that any of them has.
  ///
  /// - Throws: ``RunFailure`` if there is none, or if they cannot be compared. It names them.
  public func best() throws(RunFailure) -> SurvivorData {
    guard let any = first else {
      throw RunFailure(
        code: "restore.no-data", what: "no host has data that can be rescued",
        why: "no data folder contains a member's data", fix: "restore the latest snapshot: quorate restore FILE")
    }
    guard count > 1 else { return any }
    let naming = "name the one to restore from: \(map { "--from-member \($0.host)" }.joined(separator: ", or "))"
    if Set(compactMap(\.clusterID)).count > 1 {
      let each = map {
        "\($0.host) has data of \($0.clusterID.map { "the cluster \($0)" } ?? "an unknown cluster")"
      }
      throw RunFailure(
        code: "restore.apart", what: "the hosts' data may not be from one cluster",
        why: each.joined(separator: "; "), fix: naming)
    }
    let known = filter { $0.committedIndex != nil }
    guard known.count == count, let best = known.max(by: { ($0.committedIndex ?? 0) < ($1.committedIndex ?? 0) }) else {
      throw RunFailure(
        code: "restore.not-compared", what: "cannot tell which member has the most data",
        why: map(\.text).joined(separator: "; "), fix: naming)
    }
    // If several are equal, the first: they have the same data.
    return first { $0.committedIndex == best.committedIndex } ?? best
  }

  /// A member that has more than this one; nil if none is known.
  public func better(than host: String) -> SurvivorData? {
    guard let own = first(where: { $0.host == host }), let best = try? best(), best.host != host,
      let most = best.committedIndex, let index = own.committedIndex, most > index
    else { return nil }
    return best
  }
}

/// The numbers and byte fields of a protobuf message (protobuf.dev, "Encoding").
private struct ProtobufFields {
  private var numbers: [UInt64: UInt64] = [:]
  private var parts: [UInt64: ArraySlice<UInt8>] = [:]

  func number(_ field: UInt64) -> UInt64? { numbers[field] }

  /// The message in a record of etcd's log; nil if there is none.
  init?(record: [UInt8]) {
    guard let data = ProtobufFields(record[...]).parts[3] else { return nil }
    self.init(data)
  }

  private init(_ message: ArraySlice<UInt8>) {
    var rest = message
    while let tag = rest.popVarint(), tag >> 3 != 0 {
      switch tag & 7 {
      case 0:
        guard let value = rest.popVarint() else { return }
        numbers[tag >> 3] = value
      case 2:
        guard let part = rest.popLengthDelimited() else { return }
        parts[tag >> 3] = part
      default: return
      }
    }
  }
}
