internal import FoundationEssentials

/// Reads one JSON object in any of the forms that etcd's gateways have used over the years: 64-bit numbers as text or
/// as numbers, and keys in either spelling (`cluster_id`, `clusterId`). A missing or null field is 0, false or empty.
struct EtcdGatewayFields: EtcdFields, Decodable {
  private let container: KeyedDecodingContainer<Key>
  private let keys: [String: Key]

  struct Key: CodingKey {
    let stringValue: String
    var intValue: Int? { nil }

    init(stringValue: String) { self.stringValue = stringValue }
    init?(intValue: Int) { nil }

    /// The key without underscores, in lower case: equal for every spelling.
    var plain: String { String(stringValue.filter { $0 != "_" }).lowercased() }
  }

  init(_ json: [UInt8]) throws { self = try JSONDecoder().decode(Self.self, from: Data(json)) }

  init(from decoder: any Decoder) throws {
    container = try decoder.container(keyedBy: Key.self)
    keys = Dictionary(container.allKeys.map { ($0.plain, $0) }, uniquingKeysWith: { first, _ in first })
  }

  /// The key of a field that is there and is not null.
  private func key(_ name: String) throws -> Key? {
    guard let key = keys[name], try !container.decodeNil(forKey: key) else { return nil }
    return key
  }

  var path: String { Self.path(container.codingPath) }

  func has(_ name: String) throws -> Bool { try key(name) != nil }

  func unsigned(_ number: UInt64, _ name: String) throws -> UInt64 { try integer(name, "an unsigned 64-bit number") }

  func signed(_ number: UInt64, _ name: String) throws -> Int64 { try integer(name, "a 64-bit number") }

  func truth(_ number: UInt64, _ name: String) throws -> Bool {
    try (try? value(Bool.self, name)) ?? parsed(name, "true or false") { Bool($0) } ?? false
  }

  func enumeration(_ number: UInt64, _ name: String) throws -> String {
    try (try? value(Int64.self, name)).map { String($0) } ?? text(number, name)
  }

  func bytes(_ number: UInt64, _ name: String) throws -> [UInt8] {
    try parsed(name, "base64") { Data(base64Encoded: $0).map { Array($0) } } ?? []
  }

  func text(_ number: UInt64, _ name: String) throws -> String {
    EtcdGateway.printable(try value(String.self, name) ?? "")
  }

  func texts(_ number: UInt64, _ name: String) throws -> [String] {
    (try value([String].self, name) ?? []).map(EtcdGateway.printable)
  }

  func message(_ number: UInt64, _ name: String) throws -> (any EtcdFields)? { try value(Self.self, name) }

  func messages(_ number: UInt64, _ name: String) throws -> [any EtcdFields] { try value([Self].self, name) ?? [] }

  private func integer<Number: FixedWidthInteger & Decodable>(_ name: String, _ kind: String) throws -> Number {
    if let number = try? value(Number.self, name) { return number }
    return try parsed(name, kind) { $0.utf8.count <= 20 && !$0.hasPrefix("+") ? Number($0) : nil } ?? 0
  }

  /// A value that is written as a string; nil if the field is missing.
  private func parsed<Value>(_ name: String, _ kind: String, _ parse: (String) -> Value?) throws -> Value? {
    guard let key = try key(name), let text = try value(String.self, name) else { return nil }
    guard let value = parse(text) else {
      throw MalformedMessage(Self.path(container.codingPath + [key]), "is not \(kind)")
    }
    return value
  }

  private func value<Value: Decodable>(_ type: Value.Type, _ name: String) throws -> Value? {
    guard let key = try key(name) else { return nil }
    do { return try container.decode(type, forKey: key) } catch {
      throw MalformedMessage(Self.path(container.codingPath + [key]), "is of another type")
    }
  }

  private static func path(_ keys: [any CodingKey]) -> String {
    keys.map { $0.intValue.map { "[\($0)]" } ?? $0.stringValue.filter { $0.isASCII }.prefix(40).description }
      .joined(separator: ".")
  }
}
