internal import QuorateContracts

/// A request to etcd, built field by field in both encodings: protobuf, and the gateway's JSON, in which 64-bit numbers
/// are strings and bytes are base64. Each field has its number and name from `rpc.proto`. Default values (0, false,
/// empty) are left out, as proto3 requires.
struct EtcdRequest {
  private(set) var protobuf: [UInt8] = []
  private(set) var members: [(String, JSONText)] = []

  var json: [UInt8] { Array(JSONText.object(members).line.utf8) }

  func with(_ field: UInt8, _ name: String, _ value: UInt64) -> Self { with(field, name, value, .string("\(value)")) }

  func with(_ field: UInt8, _ name: String, signed value: Int64) -> Self {
    with(field, name, UInt64(bitPattern: value), .string("\(value)"))
  }

  func with(_ field: UInt8, _ name: String, _ value: Bool) -> Self { with(field, name, value ? 1 : 0, .boolean(true)) }

  /// Adds the case of an enumeration.
  func with(_ field: UInt8, _ name: String, case value: (number: UInt64, name: String)) -> Self {
    with(field, name, value.number, .string(value.name))
  }

  func with(_ field: UInt8, _ name: String, bytes: [UInt8]) -> Self {
    with(field, name, chunks: [bytes], .string(Base64.encode(bytes)))
  }

  func with(_ field: UInt8, _ name: String, _ text: String) -> Self {
    with(field, name, chunks: [Array(text.utf8)], .string(text))
  }

  func with(_ field: UInt8, _ name: String, _ texts: [String]) -> Self {
    with(field, name, chunks: texts.map { Array($0.utf8) }, .list(texts.map { .string($0) }))
  }

  func with(_ field: UInt8, _ name: String, _ message: EtcdRequest) -> Self {
    with(field, name, chunks: [message.protobuf], .object(message.members))
  }

  /// Adds a repeated message. None of them may be empty.
  func with(_ field: UInt8, _ name: String, _ messages: [EtcdRequest]) -> Self {
    with(field, name, chunks: messages.map(\.protobuf), .list(messages.map { .object($0.members) }))
  }

  private func with(_ field: UInt8, _ name: String, _ value: UInt64, _ json: JSONText) -> Self {
    adding(value == 0 ? [] : Self.varint(UInt64(field) << 3) + Self.varint(value), name, json)
  }

  private func with(_ field: UInt8, _ name: String, chunks: [[UInt8]], _ json: JSONText) -> Self {
    let tag = Self.varint(UInt64(field) << 3 | 2)
    return adding(chunks.filter { !$0.isEmpty }.flatMap { tag + Self.varint(UInt64($0.count)) + $0 }, name, json)
  }

  private func adding(_ bytes: [UInt8], _ name: String, _ json: JSONText) -> Self {
    bytes.isEmpty ? self : Self(protobuf: protobuf + bytes, members: members + [(name, json)])
  }

  private static func varint(_ value: UInt64) -> [UInt8] {
    value < 0x80 ? [UInt8(value)] : [UInt8(truncatingIfNeeded: value) | 0x80] + varint(value >> 7)
  }
}
