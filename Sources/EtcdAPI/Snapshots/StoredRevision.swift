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
  /// Whether the key had a lease.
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
    private var rest: Slice<UnsafeRawBufferPointer>

    /// Starts before the first field.
    package init(bytes: UnsafeRawBufferPointer) { rest = bytes[...] }

    /// How many bytes were read.
    package var offset: Int { rest.startIndex }

    /// Whether all of it was read.
    package var isAtEnd: Bool { rest.isEmpty }

    /// The next varint, a field's tag or its value; nil if there is none.
    package mutating func number() -> UInt64? { rest.popVarint() }

    /// The next length-delimited value; nil if it is truncated.
    package mutating func part() -> UnsafeRawBufferPointer? {
      rest.popLengthDelimited().map { UnsafeRawBufferPointer(rebasing: $0) }
    }
  }
}
