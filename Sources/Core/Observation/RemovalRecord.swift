internal import FoundationEssentials

/// What a host keeps when its member is removed or reset: whose data is left there, and who the members were then. It
/// is in the data folder, next to that data, because a reset leaves nothing else on the host.
struct RemovalRecord: Sendable, Codable, Hashable {
  /// The cluster's name in the configuration.
  var cluster: String
  /// etcd's cluster id.
  var clusterID: String
  /// When the member was removed, as RFC 3339 writes it.
  var removedAt: String
  /// The members that stayed, as `NAME=ADDRESS`; empty if the whole cluster was reset.
  var members: [String]

  /// The file's name.
  static let name = "quorate-removed.json"

  /// The record for a host whose member is removed now; nil if it is not the member of a founded cluster.
  ///
  /// - Parameter staying: The hosts of the members that stay.
  init?(of record: MemberRecord?, staying: [HostSpec], at now: Instant) {
    guard let record, let id = record.clusterID else { return nil }
    (cluster, clusterID, removedAt) = (record.cluster, id, now.text)
    members = staying.map { "\($0.name)=\($0.address)" }
  }

  /// Reads a record; nil if the bytes are not one.
  init?(json: [UInt8]) {
    guard let record = try? JSONDecoder().decode(Self.self, from: Data(json)) else { return nil }
    self = record
  }

  /// Writes the text $3 to the file $2 in the folder $1. The folder belongs to etcd, so no link there is followed. A
  /// member is removed even if its disk takes no writes.
  private static let writeText =
    #"[ -d "$1" ] || exit 0; rm -f -- "$1/$2" && (set -C; printf '%s\n' "$3" >"$1/$2"); true"#

  /// The step that writes it. Other files are staged in Quorate's folder, which may be on another file system.
  func writing(on host: HostSpec) -> Step {
    let line = String(decoding: (try? RecordText.json(self)) ?? [], as: UTF8.self).filter { !$0.isNewline }
    return .execute(
      HostCommand(
        ["sh", "-c", Self.writeText, "quorate", host.layout.dataFolder, Self.name, line],
        summary: "record the removal in \(host.layout.removalRecord)"))
  }

  /// The finding for a configuration that still has the host; nil if no member stayed.
  func finding(on host: String) -> Finding? {
    guard !members.isEmpty else { return nil }
    return Finding(
      .error, code: .memberRemoved, host: host,
      what: HostWords.printable("the member was removed from the cluster \(cluster) on \(removedAt)"),
      why: HostWords.printable("the members were then \(members.joined(separator: ", "))"),
      fix: "this configuration is out of date: use the one that has those hosts. Do not restore onto the old hosts, "
        + "which would make a second cluster")
  }
}

extension HostLayout {
  /// The file with the ``RemovalRecord``.
  var removalRecord: String { dataFolder + "/" + RemovalRecord.name }
}

extension ObservedHost {
  /// The host's record of its member's removal; nil if it has a member again, or never had one.
  func removal(_ layout: HostLayout) -> RemovalRecord? {
    guard record(layout) == nil || !hasData(layout) else { return nil }
    return answers.file(layout.removalRecord).content.flatMap(RemovalRecord.init(json:))
  }
}
