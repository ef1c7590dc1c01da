/// A change of a key, as etcd stores it: the revision is the key in the bucket, and the value is a message with the
/// key and its value (etcd `storage/mvcc/revision.go`, `api/mvccpb/kv.proto`). Key and value point into the page.
package struct StoredRevision {
  /// The key that was changed; empty if the revision belongs to no key.
  package var key: UnsafeRawBufferPointer
  /// What it was set to; empty if it was deleted.
  package var value: UnsafeRawBufferPointer
  /// The revision of the transaction, and the change's place in that transaction.
  package var revision: (main: Int64, sub: Int64)
  /// Whether the key was deleted.
  package var isDeletion: Bool
  /// Whether the key was to end with a lease.
  package var hasLease = false
  /// The entry as the bucket has it.
  let entry: LeafElements.Element
  /// The page that the entry is on.
  var page: UInt64 = 0

  /// Reads an entry of the bucket `key`; nil if it is something else.
  init?(_ element: LeafElements.Element) {
    let (name, separator, tombstone) = (element.key, UInt8(ascii: "_"), UInt8(ascii: "t"))
    guard name.count == 17 || name.count == 18 && name[17] == tombstone, name[8] == separator else { return nil }
    revision = (
      Int64(bigEndian: name.loadUnaligned(as: Int64.self)),
      Int64(bigEndian: name.loadUnaligned(fromByteOffset: 9, as: Int64.self))
    )
    isDeletion = name.count == 18
    entry = element
    (key, value) = (UnsafeRawBufferPointer(start: nil, count: 0), UnsafeRawBufferPointer(start: nil, count: 0))
    var message = Message(bytes: element.value)
    while !message.isAtEnd {
      guard let tag = message.number() else { return nil }
      switch tag & 7 {
      case 0:
        guard let number = message.number() else { return nil }
        if tag >> 3 == 6 { hasLease = number != 0 }
      case 2:
        guard let part = message.part() else { return nil }
        if tag >> 3 == 1 { key = part }
        if tag >> 3 == 5 { value = part }
      default: return nil
      }
    }
  }

  /// A protobuf message, read from its beginning to its end (protobuf.dev, "Encoding").
  package struct Message {
    private let bytes: UnsafeRawBufferPointer
    /// How many bytes were read.
    package private(set) var offset = 0

    /// Starts before the first field.
    package init(bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

    /// Whether all of it was read.
    package var isAtEnd: Bool { offset == bytes.count }

    /// The next number: a field's tag, or its value. Nil if there is none.
    package mutating func number() -> UInt64? {
      var value: UInt64 = 0
      for shift in stride(from: UInt64(0), to: 64, by: 7) {
        guard offset < bytes.count else { return nil }
        let byte = bytes[offset]
        offset += 1
        value |= UInt64(byte & 0x7F) << shift
        if byte < 0x80 { return value }
      }
      return nil
    }

    /// The next value that has a length; nil if it is cut off.
    package mutating func part() -> UnsafeRawBufferPointer? {
      guard let count = number(), count <= UInt64(bytes.count - offset) else { return nil }
      defer { offset += Int(count) }
      return UnsafeRawBufferPointer(rebasing: bytes[offset..<(offset + Int(count))])
    }
  }
}
