internal import Glibc

/// What an etcd restored from a snapshot must report about its keys, read from the snapshot's own file.
///
/// Nothing here trusts etcd: how many keys there are, and what their hash is, comes from the file's pages.
package struct RestoredKeys: Sendable {
  /// How many keys a client finds.
  package private(set) var count: Int64 = 0
  private let descriptor: Int32
  private let pages: SnapshotKeyPages
  /// The last revision of each key that was not deleted, in order.
  private var latest: [Place] = []

  private struct Place: Comparable {
    var main: Int64
    var sub: Int64

    static func < (left: Place, right: Place) -> Bool { (left.main, left.sub) < (right.main, right.sub) }
  }

  /// Reads a snapshot's keys. Blocks, for seconds if it is large.
  ///
  /// - Parameters:
  ///   - descriptor: The file, in plain text. It stays the caller's, and open as long as this value is used.
  ///   - pages: Where its keys are.
  ///   - folder: Where there is room for what does not fit into memory.
  /// - Throws: ``RunFailure`` if it cannot be read.
  package init(of descriptor: Int32, _ pages: SnapshotKeyPages, scratch folder: String) throws(RunFailure) {
    (self.descriptor, self.pages) = (descriptor, pages)
    var collector = KeyCollector(in: folder, digest: ValueDigest())
    try visit { collector.add($0) }
    var places: [Place] = []
    count = try collector.finish().countLive { places.append(Place(main: $0, sub: $1)) }
    latest = places.sorted()
  }

  /// The hash that etcd must give of them (`HashKV` at the snapshot's revision). Blocks, for seconds if there are many.
  ///
  /// - Parameter compacted: The revision up to which etcd has dropped history, as it says with its hash. Of revisions up to
  ///   there, it hashes only the last one of each key, whether the others are gone from its disk or not (etcd
  ///   `server/storage/mvcc/hash.go`).
  /// - Parameter countsLastDeletion: Whether a deletion at that very revision can be in the hash. Compaction keeps it since
  ///   etcd 3.4.34 and 3.5.16, and those versions leave it out of the hash; an older one that opens their data does not.
  /// - Throws: ``RunFailure`` if the file cannot be read any more.
  package func hash(compactedAt compacted: Int64, countsLastDeletion: Bool = false) throws(RunFailure) -> UInt32 {
    var hash = StoredKeysHash()
    try visit { entry in
      let place = Place(main: entry.revision.main, sub: entry.revision.sub)
      if entry.isDeletion, place.main == compacted, !countsLastDeletion { return }
      if place.main > compacted || latest.isEmpty || isLatest(place) { hash.add(entry) }
    }
    return hash.finish()
  }

  private func isLatest(_ place: Place) -> Bool {
    var range = latest.indices
    while !range.isEmpty {
      let middle = range.lowerBound + range.count / 2
      if latest[middle] == place { return true }
      range = latest[middle] < place ? (middle + 1)..<range.upperBound : range.lowerBound..<middle
    }
    return false
  }

  private func visit(_ body: (StoredRevision) -> Void) throws(RunFailure) {
    var revisions = SnapshotRevisions(pages, includesKeyless: true)
    var buffer = [UInt8](repeating: 0, count: 1 << 20)
    var offset: off_t = 0
    do throws(SnapshotFault) {
      while !revisions.isComplete {
        let read = pread(descriptor, &buffer, buffer.count, offset)
        if read < 0 && errno == EINTR { continue }
        guard read > 0 else {
          throw SnapshotFault(
            why: read < 0 ? String(cString: strerror(errno)) : "it became shorter while it was read")
        }
        offset += off_t(read)
        try buffer.withUnsafeBufferPointer { bytes throws(SnapshotFault) in
          try revisions.take(UnsafeRawBufferPointer(UnsafeBufferPointer(rebasing: bytes[..<read])), body)
        }
      }
    } catch {
      throw RunFailure(
        code: .snapshotFile, what: "the snapshot cannot be read again", why: error.why, fix: "check the disk")
    }
  }
}
