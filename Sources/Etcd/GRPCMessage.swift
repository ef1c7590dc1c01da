internal import QuorateEtcdAPI

/// gRPC's framing of messages over HTTP/2: one byte that says whether the message is compressed, its length in four
/// bytes, and the message (gRPC's "PROTOCOL-HTTP2", "Length-Prefixed-Message").
enum GRPCMessage {
  /// The size of the prefix in bytes.
  static let prefixLength = 5

  /// A message as the body of a request.
  static func framed(_ message: EtcdRequest) -> [UInt8] {
    let count = UInt32(message.protobuf.count)
    return [0] + [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: count >> UInt32($0)) } + message.protobuf
  }

  /// The length of the message after this prefix; nil if it is compressed, which this client never offers.
  static func length(_ prefix: some Collection<UInt8>) -> Int? {
    guard prefix.count == prefixLength, prefix.first == 0 else { return nil }
    return prefix.dropFirst().reduce(0) { $0 << 8 | Int($1) }
  }

  /// Reads a body that contains exactly one message.
  static func read<Value>(_ body: [UInt8], as response: EtcdResponse<Value>) throws(EtcdFormatError) -> Value {
    let what = response.what
    guard let length = length(body.prefix(prefixLength)) else { throw EtcdFormatError(what, "it has no gRPC message") }
    guard body.count == prefixLength + length else { throw EtcdFormatError(what, "its gRPC message is cut off") }
    return try response.read(protobuf: body[prefixLength...])
  }
}
