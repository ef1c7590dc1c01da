/// The fields of a protobuf message (protobuf.dev, "Encoding"). If a field that is not repeated comes twice, the last
/// one wins.
struct ProtobufFields: EtcdFields {
  let path: String
  private var numbers: [UInt64: UInt64] = [:]
  private var pieces: [(field: UInt64, bytes: ArraySlice<UInt8>)] = []

  init(_ bytes: ArraySlice<UInt8>, path: String = "") throws {
    self.path = path
    var rest = bytes
    while !rest.isEmpty {
      guard let tag = rest.popVarint(), read(tag, &rest) else {
        throw MalformedMessage(path, "is not a protobuf message")
      }
    }
  }

  /// Reads one field's value; false if it is malformed.
  private mutating func read(_ tag: UInt64, _ rest: inout ArraySlice<UInt8>) -> Bool {
    switch tag & 7 {
    case 0:
      numbers[tag >> 3] = rest.popVarint()
      return numbers[tag >> 3] != nil
    case 1, 5:
      let size = tag & 7 == 1 ? 8 : 4
      defer { rest = rest.dropFirst(size) }
      return rest.count >= size
    case 2:
      guard let bytes = rest.popLengthDelimited() else { return false }
      pieces.append((tag >> 3, bytes))
      return true
    default: return false
    }
  }

  func has(_ name: String) -> Bool { true }
  func unsigned(_ number: UInt64, _ name: String) -> UInt64 { numbers[number] ?? 0 }
  func signed(_ number: UInt64, _ name: String) -> Int64 { Int64(bitPattern: unsigned(number, name)) }
  func truth(_ number: UInt64, _ name: String) -> Bool { unsigned(number, name) != 0 }
  func enumeration(_ number: UInt64, _ name: String) -> String { String(unsigned(number, name)) }
  func bytes(_ number: UInt64, _ name: String) -> [UInt8] { Array(all(number).last ?? []) }
  func text(_ number: UInt64, _ name: String) -> String { texts(number, name).last ?? "" }

  func texts(_ number: UInt64, _ name: String) -> [String] {
    all(number).map { EtcdGateway.printable(String(decoding: $0, as: UTF8.self)) }
  }

  func message(_ number: UInt64, _ name: String) throws -> (any EtcdFields)? { try messages(number, name).last }

  func messages(_ number: UInt64, _ name: String) throws -> [any EtcdFields] {
    try all(number).map { try ProtobufFields($0, path: name) }
  }

  private func all(_ field: UInt64) -> [ArraySlice<UInt8>] { pieces.filter { $0.field == field }.map(\.bytes) }
}

extension Collection<UInt8> where SubSequence == Self {
  /// Removes and returns a protobuf varint; nil if it is truncated or too long.
  package mutating func popVarint() -> UInt64? {
    var value: UInt64 = 0
    for shift in stride(from: UInt64(0), to: 64, by: 7) {
      guard let byte = popFirst() else { return nil }
      value |= UInt64(byte & 0x7F) << shift
      if byte < 0x80 { return value }
    }
    return nil
  }

  /// Removes a protobuf length and that many bytes, and returns the bytes; nil if they are truncated.
  package mutating func popLengthDelimited() -> Self? {
    guard let length = popVarint(), length <= UInt64(count) else { return nil }
    defer { removeFirst(Int(length)) }
    return prefix(Int(length))
  }
}
