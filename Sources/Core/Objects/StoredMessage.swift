/// An object of one of Kubernetes' own kinds as it is stored, or a part of it: a protobuf message. It points into the value.
struct StoredMessage {
  private struct Field {
    var number: UInt64
    /// With its tag and length.
    var whole: Range<Int>
    /// Nil: it is a number.
    var content: UnsafeRawBufferPointer?
  }

  /// Four bytes that come before a message (kubernetes `apimachinery/pkg/runtime/serializer/protobuf/protobuf.go`,
  /// `protoEncodingPrefix`).
  private static let magic: [UInt8] = Array("k8s".utf8) + [0]

  private let bytes: UnsafeRawBufferPointer
  private let fields: [Field]

  private init?(_ bytes: UnsafeRawBufferPointer) {
    var message = StoredRevision.Message(bytes: bytes)
    var fields: [Field] = []
    while !message.isAtEnd {
      let start = message.offset
      guard let tag = message.number() else { return nil }
      let content = tag & 7 == 2 ? message.part() : nil
      guard content != nil || tag & 7 == 0 && message.number() != nil else { return nil }
      fields.append(Field(number: tag >> 3, whole: start..<message.offset, content: content))
    }
    (self.bytes, self.fields) = (bytes, fields)
  }

  /// The object in a value; nil if that is encrypted, or no such message.
  static func object(in value: UnsafeRawBufferPointer) -> StoredMessage? { envelope(value)?[2] }

  /// `Unknown { bytes raw = 2 }` (kubernetes `apimachinery/pkg/runtime/generated.proto`).
  private static func envelope(_ value: UnsafeRawBufferPointer) -> StoredMessage? {
    value.starts(with: magic) ? StoredMessage(UnsafeRawBufferPointer(rebasing: value[magic.count...])) : nil
  }

  /// The message in a field.
  subscript(_ number: UInt64) -> StoredMessage? { content(number).flatMap { StoredMessage($0) } }

  /// The messages in a field that is a list or a map.
  func all(_ number: UInt64) -> [StoredMessage] {
    fields.filter { $0.number == number }.compactMap { $0.content.flatMap { StoredMessage($0) } }
  }

  /// The text in a field; nil if it is empty.
  func text(_ number: UInt64) -> String? {
    content(number).flatMap { $0.isEmpty ? nil : String(decoding: $0, as: UTF8.self) }
  }

  /// Whether it has a field.
  func has(_ number: UInt64) -> Bool { fields.contains { $0.number == number } }

  private func content(_ number: UInt64) -> UnsafeRawBufferPointer? { fields.first { $0.number == number }?.content }

  /// A value without one field of its metadata, and otherwise the same; nil if it is no such message.
  static func value(_ value: UnsafeRawBufferPointer, withoutMetadata number: UInt64) -> SecretBytes? {
    guard let envelope = envelope(value), let object = envelope[2], let metadata = object[1] else { return nil }
    let rest = metadata.fields.filter { $0.number != number }.map { Piece.kept(metadata.bytes[$0.whole]) }
    let pieces = [Piece.new(magic)] + envelope.pieces(replacing: 2, by: object.pieces(replacing: 1, by: rest))
    return SecretBytes(count: pieces.reduce(0) { $0 + $1.count }) { target in
      var offset = 0
      for piece in pieces {
        let place = UnsafeMutableRawBufferPointer(rebasing: target[offset..<(offset + piece.count)])
        switch piece {
        case .kept(let bytes): place.copyBytes(from: bytes)
        case .new(let bytes): place.copyBytes(from: bytes)
        }
        offset += piece.count
      }
    }
  }

  /// A part of a new value. What is kept may be secret, so it is copied only once.
  private enum Piece {
    case kept(Slice<UnsafeRawBufferPointer>)
    case new([UInt8])

    var count: Int {
      switch self {
      case .kept(let bytes): bytes.count
      case .new(let bytes): bytes.count
      }
    }
  }

  /// This message with another content in the first field of a number below 16.
  private func pieces(replacing number: UInt8, by content: [Piece]) -> [Piece] {
    guard let old = fields.first(where: { $0.number == UInt64(number) })?.whole else { return [.kept(bytes[...])] }
    var head: [UInt8] = [number << 3 | 2]
    var length = content.reduce(0) { $0 + $1.count }
    while length >= 0x80 {
      head.append(UInt8(length & 0x7F) | 0x80)
      length >>= 7
    }
    head.append(UInt8(length))
    let before: [Piece] = [.kept(bytes[..<old.lowerBound]), .new(head)]
    return before + content + [Piece.kept(bytes[old.upperBound...])]
  }
}
