internal import QuorateTesting
internal import Glibc

/// Writes a snapshot like etcd: the revisions of keys on the pages of a B+tree (bbolt `page.go`, `meta.go`,
/// `node.go`), and the SHA-256 of all of them. It needs little memory, so that benchmarks can make gigabytes.
package struct SnapshotMaker {
  /// Why a snapshot cannot be written.
  package struct Failure: Error { package let why: String }

  private struct Entry {
    /// For an entry of a leaf page: 1 if its value is a bucket.
    var flags: UInt32 = 0
    var key: [UInt8]
    var value: [UInt8] = []
    /// For an entry of a branch page: the page below it.
    var page: UInt64 = 0

    var size: Int { 16 + key.count + value.count }
  }

  private enum Kind: UInt16 { case branch = 1, leaf = 2, meta = 4, freeList = 16 }

  private let path: String
  private let pageSize: Int
  private let file: Int32
  private var revision: Int64 = 1
  /// The entries of the next page, and its length.
  private var entries: [Entry] = []
  private var size = 16
  /// The pages that count, each with its first key.
  private var leaves: [Entry] = []
  private var free: [UInt64] = []
  /// The number of the next page. The first ones are two meta pages and the list of free pages.
  private var next: UInt64 = 3
  private var unwritten: [UInt8]

  /// Begins a snapshot without keys.
  package init(_ path: String, pageSize: Int = 4096) throws {
    (self.path, self.pageSize) = (path, pageSize)
    unwritten = [UInt8](repeating: 0, count: 3 * pageSize)
    file = open(path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    guard file >= 0 else { throw Self.failure(path) }
  }

  /// Sets a key.
  package mutating func put(_ key: String, _ value: [UInt8]) throws { try put(Array(key.utf8), value) }

  /// Sets a key that does not have to be text, and that may end with a lease.
  package mutating func put(_ key: [UInt8], _ value: [UInt8], lease: UInt64? = nil) throws {
    revision += 1
    var message = Self.field(1, key)
    // create_revision, mod_revision and version. etcd leaves out fields that are 0 or empty.
    for (number, value) in [(2, revision), (3, revision), (4, 1)] {
      message.append(UInt8(number << 3))
      Self.append(variable: UInt64(value), to: &message)
    }
    if !value.isEmpty { message += Self.field(5, value) }
    if let lease {
      message.append(6 << 3)
      Self.append(variable: lease, to: &message)
    }
    try add(message, suffix: [])
  }

  /// Deletes a key.
  package mutating func delete(_ key: String) throws {
    revision += 1
    try add(Self.field(1, Array(key.utf8)), suffix: Array("t".utf8))
  }

  /// Raises the revision, like `etcdutl snapshot restore --bump-revision`.
  package mutating func raiseRevision(by amount: Int64) throws {
    revision += amount
    try add([], suffix: [])
  }

  /// Ends the page that revisions are written to.
  ///
  /// - Parameter isFree: Whether the page no longer belongs to the tree. bbolt leaves the old content on such a page.
  package mutating func endPage(isFree: Bool = false) throws {
    guard let first = entries.first else { return }
    let page = try write(.leaf, entries)
    if isFree {
      free += page..<next
    } else {
      leaves.append(Entry(key: first.key, page: page))
    }
    (entries, size) = ([], 16)
  }

  /// Writes the remaining pages and the checksum.
  package mutating func finish() async throws {
    defer { close(file) }
    var bucket = Entry(flags: 1, key: Array("key".utf8))
    if leaves.isEmpty, size <= pageSize / 4 {
      bucket.value = [UInt8](repeating: 0, count: 16) + Self.page(0, .leaf, entries, overflow: 0)
    } else {
      try endPage()
      while leaves.count > 1 { leaves = try branches(above: leaves) }
      Self.append(leaves.first?.page ?? 0, to: &bucket.value)
      Self.append(UInt64(0), to: &bucket.value)
    }
    let root = try write(.leaf, [bucket])
    try flush()
    for page in [UInt64(0), 1] { try write(meta(page, root: root), at: Int(page) * pageSize) }
    var list = Self.page(2, .freeList, [], overflow: 0)
    list.replaceSubrange(10..<12, with: [UInt8(free.count & 0xFF), UInt8(free.count >> 8)])
    for page in free { Self.append(page, to: &list) }
    guard list.count <= pageSize else { throw Failure(why: "\(free.count) free pages are too many") }
    try write(list, at: 2 * pageSize)
    let digest = await LocalProgram.run(["sha256sum", path]).text.prefix(64)
    let sum = stride(from: 0, to: digest.count, by: 2).compactMap { UInt8(digest.dropFirst($0).prefix(2), radix: 16) }
    guard sum.count == 32 else { throw Failure(why: "sha256sum does not work") }
    try write(sum, at: Int(next) * pageSize)
  }

  private mutating func add(_ message: [UInt8], suffix: [UInt8]) throws {
    var name: [UInt8] = []
    Self.append(revision.bigEndian, to: &name)
    name += Array("_".utf8) + [UInt8](repeating: 0, count: 8) + suffix
    let entry = Entry(key: name, value: message)
    if size + entry.size > pageSize { try endPage() }
    entries.append(entry)
    size += entry.size
  }

  /// Writes the pages above the given ones, and returns them with their first keys.
  private mutating func branches(above pages: [Entry]) throws -> [Entry] {
    var above: [Entry] = []
    var rest = pages[...]
    while let first = rest.first {
      var size = 16
      let children = rest.prefix { child in
        size += child.size
        return size <= pageSize
      }
      above.append(Entry(key: first.key, page: try write(.branch, Array(children))))
      rest = rest.dropFirst(children.count)
    }
    return above
  }

  private mutating func write(_ kind: Kind, _ entries: [Entry]) throws -> UInt64 {
    let count = (entries.reduce(16) { $0 + $1.size } + pageSize - 1) / pageSize
    defer { next += UInt64(count) }
    let bytes = Self.page(next, kind, entries, overflow: count - 1)
    unwritten += bytes
    unwritten += repeatElement(0, count: count * pageSize - bytes.count)
    if unwritten.count >= 1 << 20 { try flush() }
    return next
  }

  private mutating func flush() throws {
    try write(unwritten, at: Int(lseek(file, 0, SEEK_END)))
    unwritten.removeAll(keepingCapacity: true)
  }

  private func write(_ bytes: [UInt8], at place: Int) throws {
    var offset = 0
    while offset < bytes.count {
      let count = bytes[offset...].withUnsafeBytes { pwrite(file, $0.baseAddress, $0.count, off_t(place + offset)) }
      guard count > 0 else { throw Self.failure(path) }
      offset += count
    }
  }

  private func meta(_ page: UInt64, root: UInt64) -> [UInt8] {
    var meta: [UInt8] = []
    for value in [0xED0C_DAED, 2, UInt32(pageSize), 0] { Self.append(value, to: &meta) }
    // The root bucket and its sequence, the list of free pages, the number of pages, the transaction.
    for value in [root, 0, 2, next, page] { Self.append(value, to: &meta) }
    Self.append(meta.reduce(14_695_981_039_346_656_037) { ($0 ^ UInt64($1)) &* 1_099_511_628_211 }, to: &meta)
    return Self.page(page, .meta, [], overflow: 0) + meta
  }

  private static func page(_ id: UInt64, _ kind: Kind, _ entries: [Entry], overflow: Int) -> [UInt8] {
    var bytes: [UInt8] = []
    append(id, to: &bytes)
    append(kind.rawValue, to: &bytes)
    append(UInt16(entries.count), to: &bytes)
    append(UInt32(overflow), to: &bytes)
    // The position of an entry's key, counted from the entry's description.
    var place = 16 * entries.count
    for entry in entries {
      if kind == .leaf { append(entry.flags, to: &bytes) }
      append(UInt32(place), to: &bytes)
      append(UInt32(entry.key.count), to: &bytes)
      if kind == .leaf { append(UInt32(entry.value.count), to: &bytes) } else { append(entry.page, to: &bytes) }
      place += entry.size - 32
    }
    for entry in entries {
      bytes += entry.key
      bytes += entry.value
    }
    return bytes
  }

  private static func append(_ value: some FixedWidthInteger, to bytes: inout [UInt8]) {
    withUnsafeBytes(of: value.littleEndian) { bytes.append(contentsOf: $0) }
  }

  private static func append(variable value: UInt64, to bytes: inout [UInt8]) {
    var value = value
    while value >= 0x80 {
      bytes.append(UInt8(value & 0x7F) | 0x80)
      value >>= 7
    }
    bytes.append(UInt8(value))
  }

  /// A field of a protobuf message that has a length.
  private static func field(_ number: UInt8, _ content: [UInt8]) -> [UInt8] {
    var bytes = [number << 3 | 2]
    append(variable: UInt64(content.count), to: &bytes)
    return bytes + content
  }

  private static func failure(_ path: String) -> Failure {
    Failure(why: "cannot write \(path): \(String(cString: strerror(errno)))")
  }
}
