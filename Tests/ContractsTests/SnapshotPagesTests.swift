import Testing

@testable import QuorateEtcdAPI

/// Pages of a database that claim to be several pages long.
@Suite struct SnapshotPagesTests {
  private static func bytes(_ value: some FixedWidthInteger) -> [UInt8] {
    withUnsafeBytes(of: value.littleEndian) { Array($0) }
  }

  /// A page with one entry or none (bbolt `page.go`).
  private static func page(
    _ id: UInt64, overflow: UInt32, size: Int, entry: (key: String, value: String)? = nil
  ) -> [UInt8] {
    var page = bytes(id) + bytes(UInt16(2)) + bytes(UInt16(entry == nil ? 0 : 1)) + bytes(overflow)
    if let (key, value) = entry {
      page += bytes(UInt32(0)) + bytes(UInt32(16)) + bytes(UInt32(key.utf8.count)) + bytes(UInt32(value.utf8.count))
      page += Array(key.utf8) + Array(value.utf8)
    }
    return page + [UInt8](repeating: 0, count: size - page.count)
  }

  /// The first page, which says how large the pages are (bbolt `meta.go`).
  private static func first(pages: UInt64, size: Int) -> [UInt8] {
    var meta = bytes(UInt32(0xED0C_DAED)) + bytes(UInt32(2)) + bytes(UInt32(size)) + bytes(UInt32(0))
    for value in [UInt64(1), 0, 2, pages, 0] { meta += bytes(value) }
    meta += bytes(meta.reduce(UInt64(14_695_981_039_346_656_037)) { ($0 ^ UInt64($1)) &* 1_099_511_628_211 })
    let page = [UInt8](repeating: 0, count: 16) + meta
    return page + [UInt8](repeating: 0, count: size - page.count)
  }

  private static func take(_ bytes: [UInt8], _ pages: inout SnapshotPages) throws {
    try bytes.withUnsafeBytes { try pages.take($0) }
  }

  @Test func `Pages that claim the same bytes are both read`() throws {
    var pages = SnapshotPages()
    try Self.take(Self.first(pages: 6, size: 512), &pages)
    try Self.take(Self.page(1, overflow: 2, size: 512, entry: ("old", "1")), &pages)
    try Self.take(Self.page(2, overflow: 2, size: 512, entry: ("new", "2")), &pages)
    for _ in 3..<6 { try Self.take([UInt8](repeating: 0, count: 512), &pages) }
    for (id, key) in [(UInt64(1), "old"), (2, "new")] {
      #expect(pages.leaves[id]?.entries.map { String(decoding: $0.key, as: UTF8.self) } == [key])
    }
  }

  @Test func `No matter how many pages claim to be long, their bytes are stored once`() throws {
    var pages = SnapshotPages()
    let (count, size) = (UInt64(1500), 65_536)
    try Self.take(Self.first(pages: count, size: size), &pages)
    var most = 0
    for id in 1..<count {
      try Self.take(Self.page(id, overflow: 1023, size: size), &pages)
      most = max(most, pages.passing.count)
    }
    #expect(pages.seen == count)
    #expect(most > SnapshotPages.longest / 2 && most <= SnapshotPages.longest * 3 / 2)
  }

  @Test func `A page whose entries share their bytes is not data`() throws {
    var pages = SnapshotPages()
    try Self.take(Self.first(pages: 2, size: 512), &pages)
    var page = Self.bytes(UInt64(1)) + Self.bytes(UInt16(2)) + Self.bytes(UInt16(3)) + Self.bytes(UInt32(0))
    // Three entries, each with a value from its own description to nearly the end of the page.
    for _ in 0..<3 { for field in [UInt32(0), 16, 1, 400] { page += Self.bytes(field) } }
    try Self.take(page + [UInt8](repeating: 1, count: 512 - page.count), &pages)
    #expect(pages.seen == 2 && pages.leaves[1] == nil)
  }
}
