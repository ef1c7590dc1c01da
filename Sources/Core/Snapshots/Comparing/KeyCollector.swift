internal import Glibc

/// The keys of a snapshot, in runs that are sorted by key.
package struct CollectedKeys: Sendable {
  let runs: [KeyRun]
}

/// Collects the newest revision of each key of a snapshot.
///
/// Memory is bounded however many keys there are: what exceeds it is sorted, and goes to a file without a name. Runs are merged
/// when snapshots are compared.
package struct KeyCollector {
  private let file: ScratchFile
  private let digest: ValueDigest?
  private let capacity: Int
  private let accepts: (@Sendable (UnsafeRawBufferPointer) -> Bool)?
  /// Records as they came, and where each begins.
  private var records: [UInt8] = []
  private var starts: [UInt32] = []
  private var runs: [KeyRun] = []
  private var failure: RunFailure?

  /// - Parameters:
  ///   - folder: Where there is room for what does not fit into memory.
  ///   - digest: The same for all snapshots that are compared; nil: none are.
  ///   - capacity: How many bytes of records are kept in memory, at most 1 GiB.
  ///   - accepts: Which keys are collected; nil: all.
  package init(
    in folder: String, digest: ValueDigest?, capacity: Int = 32 << 20,
    accepting accepts: (@Sendable (UnsafeRawBufferPointer) -> Bool)? = nil
  ) {
    file = ScratchFile(in: folder)
    (self.digest, self.capacity, self.accepts) = (digest, capacity, accepts)
  }

  /// Adds a change of a key. Changes may come in any order.
  package mutating func add(_ revision: StoredRevision) {
    guard failure == nil, accepts?(revision.key) ?? true else { return }
    if !starts.isEmpty, records.count + KeyRecord.size + revision.key.count > capacity {
      do throws(RunFailure) { try store() } catch { failure = error }
    }
    starts.append(UInt32(records.count))
    let bytes = revision.key.count + revision.value.count
    let record = KeyRecord(
      revision: revision.revision.main, place: revision.revision.sub, digest: digest?.of(revision.value) ?? 0,
      mark: revision.isDeletion ? 1 : 0, keySize: UInt32(revision.key.count), bytes: UInt32(bytes),
      isEncrypted: revision.value.starts(with: "k8s:enc:".utf8),
      allBytes: Int64(bytes))
    withUnsafeBytes(of: record) { records.append(contentsOf: $0) }
    records.append(contentsOf: revision.key)
  }

  /// The keys.
  ///
  /// - Throws: ``RunFailure`` if there was no room for them.
  package mutating func finish() throws(RunFailure) -> CollectedKeys {
    if let failure { throw failure }
    var writer = KeyRunWriter(to: file, limit: .max)
    try sort(to: &writer)
    (records, starts) = ([], [])
    return CollectedKeys(runs: runs + [writer.finish()])
  }

  private mutating func store() throws(RunFailure) {
    var writer = KeyRunWriter(to: file, limit: 1 << 20)
    try sort(to: &writer)
    try writer.flush()
    runs.append(writer.finish())
    records.removeAll(keepingCapacity: true)
    starts.removeAll(keepingCapacity: true)
  }

  /// Writes the newest record of each key, in the order of the keys.
  private func sort(to writer: inout KeyRunWriter) throws(RunFailure) {
    try records.withUnsafeBufferPointer { buffer throws(RunFailure) in
      let bytes = UnsafeRawBufferPointer(buffer)
      let order = starts.sorted {
        let (left, right) = (KeyRecord.read(bytes, at: Int($0)), KeyRecord.read(bytes, at: Int($1)))
        let difference = left.key.difference(to: right.key)
        return difference == 0 ? left.0.isNewer(than: right.0) : difference < 0
      }
      var last: (record: KeyRecord, key: UnsafeRawBufferPointer)?
      for start in order {
        let (record, key) = KeyRecord.read(bytes, at: Int(start))
        if let same = last, same.key.difference(to: key) == 0 {
          last = (same.record.merging(record), key)
          continue
        }
        if let last { try writer.append(last.record, last.key) }
        last = (record, key)
      }
      if let last { try writer.append(last.record, last.key) }
    }
  }
}

extension UnsafeRawBufferPointer {
  /// Below zero if these bytes come first, above zero if the others do: etcd's order of keys.
  func difference(to other: UnsafeRawBufferPointer) -> Int {
    guard let own = baseAddress, let others = other.baseAddress else { return count - other.count }
    let difference = memcmp(own, others, Swift.min(count, other.count))
    return difference == 0 ? count - other.count : Int(difference)
  }
}
