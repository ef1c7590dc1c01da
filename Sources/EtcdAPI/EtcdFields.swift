/// The fields of a message from etcd, whether it came as protobuf or as the gateway's JSON.
///
/// A field is named by its number in `rpc.proto`, and by its JSON key in lowercase without underscores. A missing field
/// is 0, false or empty. Text is safe to print.
protocol EtcdFields {
  /// Where the message is in the response, for errors; empty for the response itself.
  var path: String { get }
  /// Whether a field is known to be present. Protobuf leaves out default values, so there it always is.
  func has(_ name: String) throws -> Bool
  func unsigned(_ number: UInt64, _ name: String) throws -> UInt64
  func signed(_ number: UInt64, _ name: String) throws -> Int64
  func truth(_ number: UInt64, _ name: String) throws -> Bool
  /// The name of an enumeration's case, or its number as text.
  func enumeration(_ number: UInt64, _ name: String) throws -> String
  func bytes(_ number: UInt64, _ name: String) throws -> [UInt8]
  func text(_ number: UInt64, _ name: String) throws -> String
  func texts(_ number: UInt64, _ name: String) throws -> [String]
  func message(_ number: UInt64, _ name: String) throws -> (any EtcdFields)?
  func messages(_ number: UInt64, _ name: String) throws -> [any EtcdFields]
}

/// What is wrong with a message.
struct MalformedMessage: Error {
  let why: String

  /// - Parameter fault: The rest of a sentence whose subject is the path: `has no id`.
  init(_ path: String, _ fault: String) { why = "\(path.isEmpty ? "it" : path) \(fault)" }
}

/// How to read one kind of response, from either encoding.
package struct EtcdResponse<Value>: Sendable {
  /// Its name in errors: `a member list`.
  package let what: String
  private let reader: @Sendable (any EtcdFields) throws -> Value

  init(_ what: String, _ read: @escaping @Sendable (any EtcdFields) throws -> Value) {
    self.what = what
    reader = read
  }

  package func read(json: [UInt8]) throws(EtcdFormatError) -> Value { try read { try EtcdGatewayFields(json) } }

  package func read(protobuf: ArraySlice<UInt8>) throws(EtcdFormatError) -> Value {
    try read { try ProtobufFields(protobuf) }
  }

  private func read(from fields: () throws -> any EtcdFields) throws(EtcdFormatError) -> Value {
    do { return try reader(try fields()) } catch {
      throw EtcdFormatError(what, (error as? MalformedMessage)?.why ?? "it is not a JSON object")
    }
  }
}
