/// What is known of a key while snapshots are compared. Its value is not: only a digest.
struct KeyRecord {
  /// The revision of the transaction that changed it last, and the change's place there.
  var revision: Int64 = 0
  var place: Int64 = 0
  /// Of the value (``ValueDigest``).
  var digest: UInt64 = 0
  /// What was found out: whether it was deleted, or how it changed.
  var mark: UInt32 = 0
  /// The length of the key, which follows the record.
  var keySize: UInt32
  /// The size of key and value at this change.
  var bytes: UInt32 = 0
  /// Whether the value is one that a kube-apiserver has encrypted.
  var isEncrypted = false
  /// How many changes of the key are stored, and their size together.
  var changes: Int64 = 1
  var allBytes: Int64 = 0

  static let size = MemoryLayout<KeyRecord>.size

  /// Whether this is the later one of two changes of a key.
  func isNewer(than other: KeyRecord) -> Bool { (revision, place) > (other.revision, other.place) }

  /// The later one of two changes of a key, which then counts both.
  func merging(_ other: KeyRecord) -> KeyRecord {
    var newer = isNewer(than: other) ? self : other
    (newer.changes, newer.allBytes) = (changes + other.changes, allBytes + other.allBytes)
    return newer
  }

  /// Reads a record.
  static func read(_ bytes: UnsafeRawBufferPointer, at offset: Int) -> (KeyRecord, key: UnsafeRawBufferPointer) {
    let record = bytes.loadUnaligned(fromByteOffset: offset, as: KeyRecord.self)
    let start = offset + size
    return (record, UnsafeRawBufferPointer(rebasing: bytes[start..<(start + Int(record.keySize))]))
  }
}

/// Records one after the other, each followed by its key. The first ones may be in a file, the rest is in memory.
struct KeyRun: Sendable {
  var file: ScratchFile
  var stored: Range<Int64>
  var rest: [UInt8]
}

/// Writes a run.
struct KeyRunWriter {
  private let file: ScratchFile
  private let start: Int64
  private let limit: Int
  private var rest: [UInt8] = []

  /// - Parameter limit: How many bytes may stay in memory. Only one run at a time can be written to a file.
  init(to file: ScratchFile, limit: Int) {
    (self.file, self.limit) = (file, limit)
    start = file.size
  }

  mutating func append(_ record: KeyRecord, _ key: UnsafeRawBufferPointer) throws(RunFailure) {
    withUnsafeBytes(of: record) { rest.append(contentsOf: $0) }
    rest.append(contentsOf: key)
    if rest.count >= limit { try flush() }
  }

  /// Writes to the file what is still in memory.
  mutating func flush() throws(RunFailure) {
    try rest.withUnsafeBufferPointer { bytes throws(RunFailure) in try file.append(UnsafeRawBufferPointer(bytes)) }
    rest.removeAll(keepingCapacity: true)
  }

  /// The run.
  func finish() -> KeyRun { KeyRun(file: file, stored: start..<file.size, rest: rest) }
}

/// Reads a run from its beginning to its end.
struct KeyRunReader {
  private var run: KeyRun
  private var buffer: [UInt8] = []
  private var position = 0
  /// The record that it is at.
  private(set) var record = KeyRecord(keySize: 0)

  private static let portion = 64 << 10

  /// Starts before the first record.
  init(_ run: KeyRun) { self.run = run }

  /// Goes to the next record.
  ///
  /// - Returns: Whether there is one.
  mutating func advance() throws(RunFailure) -> Bool {
    if !buffer.isEmpty { position += KeyRecord.size + Int(record.keySize) }
    guard try fill(KeyRecord.size) else { return false }
    record = buffer.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: position, as: KeyRecord.self) }
    return try fill(KeyRecord.size + Int(record.keySize))
  }

  /// The record's key, for as long as the body runs.
  func withKey<Value>(_ body: (UnsafeRawBufferPointer) -> Value) -> Value {
    buffer.withUnsafeBytes { body(KeyRecord.read($0, at: position).key) }
  }

  /// Has so many bytes from the position on in the buffer.
  private mutating func fill(_ count: Int) throws(RunFailure) -> Bool {
    while buffer.count - position < count {
      if !run.stored.isEmpty {
        buffer.removeSubrange(..<position)
        position = 0
        let end = min(run.stored.upperBound, run.stored.lowerBound + Int64(max(Self.portion, count)))
        try run.file.read(run.stored.lowerBound..<end, into: &buffer)
        run.stored = end..<run.stored.upperBound
      } else if !run.rest.isEmpty {
        buffer.removeSubrange(..<position)
        position = 0
        if buffer.isEmpty { swap(&buffer, &run.rest) } else { buffer += run.rest }
        run.rest = []
      } else {
        return false
      }
    }
    return true
  }
}
