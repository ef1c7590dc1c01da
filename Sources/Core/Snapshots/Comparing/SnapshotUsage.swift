/// What fills a snapshot. It has names and sizes, and no value.
public struct SnapshotUsage: Sendable, Hashable {
  /// Some keys together, or one.
  public struct Share: Sendable, Hashable {
    /// What they are: a kind, a namespace, or one object as `configmaps shop/prices`.
    public var name: String
    /// How many of them a client finds.
    public var keys: Int64 = 0
    /// The size of those, with their values.
    public var liveBytes: Int64 = 0
    /// The size of earlier values and of deleted keys, which a compaction drops.
    public var historyBytes: Int64 = 0
    /// How many changes are stored, the last ones included.
    public var changes: Int64 = 0

    /// Both sizes together.
    public var bytes: Int64 { liveBytes + historyBytes }

    fileprivate mutating func add(_ other: Share) {
      keys += other.keys
      liveBytes += other.liveBytes
      historyBytes += other.historyBytes
      changes += other.changes
    }
  }

  /// The size of the database.
  public var fileBytes: Int64
  /// All keys.
  public var total = Share(name: "")
  /// By kind, the largest first. Keys that are not Kubernetes' count by their first folder.
  public var kinds: [Share] = []
  /// By namespace, the largest first.
  public var namespaces: [Share] = []
  /// The objects with the largest values.
  public var largest: [Share] = []
  /// The objects with the most history.
  public var mostRewritten: [Share] = []
  /// How many Secrets are stored encrypted.
  public var encryptedSecrets: Int64 = 0
  /// How many are stored in plain text.
  public var plainSecrets: Int64 = 0

  /// The rest of the database: free pages, the unused ends of others, and etcd's own records.
  public var freeBytes: Int64 { max(0, fileBytes - total.bytes) }

  /// How many objects each list of them has at most.
  package static let listed = 20
  /// Memory is bounded: kinds and namespaces beyond this many count as one.
  private static let groupLimit = 100_000

  /// Adds up the keys of a snapshot. Blocks.
  package init(of keys: CollectedKeys, named names: ObjectKeys, _ contents: SnapshotContents) throws(RunFailure) {
    fileBytes = contents.size
    var merge = try KeyMerge(keys, CollectedKeys(runs: []))
    var (kinds, namespaces): ([String: Share], [String: Share]) = ([:], [:])
    var (key, folder): ([UInt8], ArraySlice<UInt8>) = ([], [])
    var group = Self.group(of: Array("_".utf8), names)
    var sum = Share(name: "")
    func close() {
      guard sum.changes > 0 else { return }
      Self.add(sum, to: group.kind, in: &kinds)
      if let namespace = group.namespace { Self.add(sum, to: namespace, in: &namespaces) }
      sum = Share(name: "")
    }
    while let record = try merge.next(&key)?.before {
      // What a restore writes to raise the revision is a revision of no key.
      if key.isEmpty { continue }
      // Keys come in order, and those of one folder have one kind and namespace, whatever their names.
      let own = key.prefix(key.lastIndex(of: UInt8(ascii: "/")).map { $0 + 1 } ?? 0)
      if own != folder {
        close()
        (folder, group) = (Array(own)[...], Self.group(of: Array(own) + Array("_".utf8), names))
      }
      let live = record.mark == 0 ? Int64(record.bytes) : 0
      let share = Share(
        name: "", keys: record.mark == 0 ? 1 : 0, liveBytes: live, historyBytes: record.allBytes - live,
        changes: record.changes)
      sum.add(share)
      total.add(share)
      if record.mark == 0, group.kind == "secrets" {
        if record.isEncrypted { encryptedSecrets += 1 } else { plainSecrets += 1 }
      }
      Self.rank(share, by: \.liveBytes, in: &largest) { Self.name(of: key, names) }
      Self.rank(share, by: \.historyBytes, in: &mostRewritten) { Self.name(of: key, names) }
    }
    close()
    self.kinds = kinds.values.sorted { ($1.bytes, $0.name) < ($0.bytes, $1.name) }
    self.namespaces = namespaces.values.sorted { ($1.bytes, $0.name) < ($0.bytes, $1.name) }
  }

  private static func add(_ share: Share, to name: String, in shares: inout [String: Share]) {
    let name = shares.count < groupLimit || shares[name] != nil ? name : "(others)"
    shares[name, default: Share(name: name)].add(share)
  }

  private static func rank(_ share: Share, by size: (Share) -> Int64, in list: inout [Share], name: () -> String) {
    let own = size(share)
    guard own > (list.count < listed ? 0 : list.last.map(size) ?? 0) else { return }
    var named = share
    named.name = name()
    list.insert(named, at: list.firstIndex { size($0) < own } ?? list.count)
    if list.count > listed { list.removeLast() }
  }

  private static func group(of key: [UInt8], _ names: ObjectKeys) -> StoredObject.Group {
    // No kind and namespace of Kubernetes are that long.
    if key.count < 1000, let object = key.withUnsafeBytes(names.object) { return object.group }
    let end = key.dropFirst().firstIndex(of: UInt8(ascii: "/"))
    return StoredObject.Group(kind: end.map { text(key[...$0]) } ?? "(other keys)", namespace: nil)
  }

  private static func name(of key: [UInt8], _ names: ObjectKeys) -> String {
    guard key.count < 1000, let object = key.withUnsafeBytes(names.object) else { return text(key[...]) }
    return "\(object.group.kind) \(object.path)"
  }

  private static func text(_ bytes: ArraySlice<UInt8>) -> String { String(decoding: bytes.prefix(200), as: UTF8.self) }
}
