import QuorateContracts
import QuoratePluginMessages

/// The type of a value in a message.
indirect enum BodyShape: Equatable {
  case word(String)
  case list(BodyShape)
  case map(BodyShape)
  case object(String)
}

/// A key of an object.
struct BodyField: Equatable {
  var name: String
  var isOptional: Bool
  var shape: BodyShape
}

/// The shapes of the types with which the code reads messages. Each type is asked to decode itself, and its questions
/// are recorded.
final class BodyShapes {
  /// The keys of each object, by its type's name without the module.
  private(set) var objects: [String: [BodyField]] = [:]
  /// The names, in the order in which they were found.
  private(set) var names: [String] = []

  /// The name of a type without its module: `IssueBatch.Request`.
  static func name(of type: Any.Type) -> String {
    let full = String(reflecting: type)
    let behind = full.lastIndex(of: ":").map { full[full.index(after: $0)...] } ?? Substring(full)
    return behind.split(separator: ".").dropFirst().joined(separator: ".")
  }

  /// Records a type and everything in it.
  ///
  /// - Returns: Its shape, and a meaningless value of the type.
  func note(_ type: any Decodable.Type) throws -> (shape: BodyShape, value: any Decodable) {
    switch type {
    case is String.Type: return (.word("text"), "")
    case is Bool.Type: return (.word("true or false"), false)
    case is Double.Type: return (.word("number"), 0.0)
    case is Int.Type: return (.word("whole number"), 0)
    case is Int32.Type: return (.word("whole number"), Int32(0))
    case is Int64.Type: return (.word("whole number"), Int64(0))
    case is UInt16.Type: return (.word("whole number"), UInt16(0))
    case is UInt64.Type: return (.word("whole number"), UInt64(0))
    case is SecretReference.Type: return (.word("`{\"$secret\":N}`"), SecretReference(index: 0))
    case is DescriptorReference.Type: return (.word("`{\"$descriptor\":N}`"), DescriptorReference(index: 0))
    case is SettingBody.Type: return (.word("any value"), SettingBody.null)
    case is IPAddress.Type: return (.word("IP address"), IPAddress.loopbackV4)
    case is KeyAlgorithm.Type:
      return (.word(KeyAlgorithm.allCases.map { "`\($0.rawValue)`" }.joined(separator: ", ")), KeyAlgorithm.ecdsaP256)
    case let list as any ListShaped.Type: return (.list(try note(list.element).shape), list.none)
    case let map as any MapShaped.Type: return (.map(try note(map.element).shape), map.none)
    default:
      let name = Self.name(of: type)
      let isNew = objects[name] == nil
      if isNew {
        objects[name] = []
        names.append(name)
      }
      let fields = Fields()
      let value = try type.init(from: ShapeDecoder(shapes: self, fields: fields))
      if isNew { objects[name] = fields.all }
      return (.object(name), value)
    }
  }

  final class Fields { var all: [BodyField] = [] }
}

private protocol ListShaped: Decodable {
  static var element: any Decodable.Type { get }
  static var none: Self { get }
}

extension Array: ListShaped where Element: Decodable {
  fileprivate static var element: any Decodable.Type { Element.self }
  fileprivate static var none: [Element] { [] }
}

private protocol MapShaped: Decodable {
  static var element: any Decodable.Type { get }
  static var none: Self { get }
}

extension Dictionary: MapShaped where Key == String, Value: Decodable {
  fileprivate static var element: any Decodable.Type { Value.self }
  fileprivate static var none: [String: Value] { [:] }
}

private struct ShapeDecoder: Decoder {
  let shapes: BodyShapes
  let fields: BodyShapes.Fields
  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedDecodingContainer<Key> {
    KeyedDecodingContainer(ShapeContainer<Key>(shapes: shapes, fields: fields))
  }

  func unkeyedContainer() throws -> any UnkeyedDecodingContainer { throw NoShape() }
  func singleValueContainer() throws -> any SingleValueDecodingContainer { throw NoShape() }
}

private struct NoShape: Error {}

/// Answers a synthesized `init(from:)`. It asks `contains` first if a key may be missing.
private final class ShapeContainer<Key: CodingKey>: KeyedDecodingContainerProtocol {
  let shapes: BodyShapes
  let fields: BodyShapes.Fields
  private var mayBeAbsent: Set<String> = []

  init(shapes: BodyShapes, fields: BodyShapes.Fields) {
    self.shapes = shapes
    self.fields = fields
  }

  var codingPath: [any CodingKey] { [] }
  var allKeys: [Key] { [] }

  func contains(_ key: Key) -> Bool {
    mayBeAbsent.insert(key.stringValue)
    return true
  }

  func decodeNil(forKey key: Key) -> Bool { false }

  func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
    let (shape, value) = try shapes.note(type)
    fields.all.append(
      BodyField(name: key.stringValue, isOptional: mayBeAbsent.contains(key.stringValue), shape: shape))
    guard let value = value as? Value else { throw NoShape() }
    return value
  }

  func nestedContainer<Nested: CodingKey>(keyedBy type: Nested.Type, forKey key: Key) throws
    -> KeyedDecodingContainer<Nested>
  { throw NoShape() }
  func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer { throw NoShape() }
  func superDecoder() throws -> any Decoder { throw NoShape() }
  func superDecoder(forKey key: Key) throws -> any Decoder { throw NoShape() }
}
