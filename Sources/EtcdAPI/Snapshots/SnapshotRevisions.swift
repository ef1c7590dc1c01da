/// Reads the revisions of keys while a snapshot is read for the second time.
///
/// Which pages count is known only after the first reading (``SnapshotReader``). The second reading is in file order
/// too. So the disk can read ahead, and a snapshot that is decrypted on the way needs no plain copy.
package struct SnapshotRevisions {
  private let places: SnapshotKeyPages
  /// Which of the pages comes next.
  private var next = 0
  /// How many bytes have passed in the second reading.
  private var position = 0
  /// The beginning of the next page, with its overflow.
  private var page: [UInt8] = []
  private var size: Int
  private let includesKeyless: Bool

  /// Creates a reader for the second reading of a snapshot.
  ///
  /// - Parameter includesKeyless: Whether to visit revisions that belong to no key too.
  package init(_ places: SnapshotKeyPages, includesKeyless: Bool = false) {
    self.places = places
    self.includesKeyless = includesKeyless
    size = places.pageSize
  }

  /// Takes the next bytes. Revisions are visited in the order of the pages, not by age.
  ///
  /// - Throws: ``SnapshotFault`` if these are not the bytes of the first reading.
  package mutating func take(
    _ bytes: UnsafeRawBufferPointer, _ body: (StoredRevision) -> Void
  ) throws(SnapshotFault) {
    var rest = bytes
    while next < places.pages.count {
      if page.isEmpty {
        // Only in a damaged tree do two pages claim the same bytes.
        let gap = Int(places.pages[next]) * places.pageSize - position
        guard gap >= 0 else { throw Self.fault }
        guard gap < rest.count else { break }
        rest = UnsafeRawBufferPointer(rebasing: rest[gap...])
        position += gap
      }
      let count = min(rest.count, size - page.count)
      page.append(contentsOf: rest.prefix(count))
      rest = UnsafeRawBufferPointer(rebasing: rest[count...])
      position += count
      guard page.count == size else { break }
      if size == places.pageSize {
        let more = page.withUnsafeBytes { UInt32(littleEndian: $0.loadUnaligned(fromByteOffset: 12, as: UInt32.self)) }
        size += Int(more) * places.pageSize
        guard size <= SnapshotPages.longest else { throw Self.fault }
        if more > 0 { continue }
      }
      try page.withUnsafeBufferPointer { bytes throws(SnapshotFault) in try read(UnsafeRawBufferPointer(bytes), body) }
      page.removeAll(keepingCapacity: true)
      size = places.pageSize
      next += 1
    }
    position += rest.count
  }

  /// Whether all pages have passed.
  package var isComplete: Bool { next == places.pages.count }

  private static let fault = SnapshotFault(why: "it changed while it was read")

  private func read(_ page: UnsafeRawBufferPointer, _ body: (StoredRevision) -> Void) throws(SnapshotFault) {
    guard UInt64(littleEndian: page.loadUnaligned(as: UInt64.self)) == places.pages[next],
      let elements = LeafElements(page)
    else { throw Self.fault }
    guard places.isInline else { return try read(elements, body) }
    for index in 0..<elements.count {
      guard let element = elements[index] else { throw Self.fault }
      guard element.isBucket, element.key.elementsEqual(SnapshotKeyPages.bucket) else { continue }
      // The bucket's page follows its description.
      guard element.value.count >= 16,
        let inner = LeafElements(UnsafeRawBufferPointer(rebasing: element.value[16...]))
      else { throw Self.fault }
      return try read(inner, body)
    }
    throw Self.fault
  }

  private func read(_ elements: LeafElements, _ body: (StoredRevision) -> Void) throws(SnapshotFault) {
    for index in 0..<elements.count {
      guard let element = elements[index], !element.isBucket, var revision = StoredRevision(element) else {
        throw SnapshotFault(why: "an entry among its keys is not a revision of a key: it is damaged")
      }
      // A restore that raises the revision writes an empty message at the new one (etcd
      // `etcdutl/snapshot/v3_snapshot.go`, `unsafeBumpBucketsRevision`).
      guard includesKeyless || !revision.key.isEmpty else { continue }
      revision.page = places.pages[next]
      body(revision)
    }
  }
}
