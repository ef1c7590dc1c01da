internal import FoundationEssentials

extension PluginMessage {
  /// The version of the messages. A key may be added without changing it; it changes when the meaning of one does.
  public static let version = 1

  /// Writes a value.
  public init(_ value: some MessageValue) throws(MessageFault) {
    var attached = Attachments()
    let body = value.body(&attached)
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    do {
      self.init(
        body: Array(try encoder.encode(Versioned(body: body))), secrets: attached.secrets,
        descriptors: attached.descriptors)
    } catch {
      throw MessageFault("it cannot be written: \(Self.reason(error))")
    }
  }

  /// Reads a value.
  ///
  /// Keys that are not known are ignored.
  public func value<Value: MessageValue>(_ type: Value.Type = Value.self) throws(MessageFault) -> Value {
    let decoded: Value.Body
    do {
      decoded = try JSONDecoder().decode(OfThisVersion<Value.Body>.self, from: Data(body)).body
    } catch { throw error as? MessageFault ?? MessageFault(Self.reason(error)) }
    return try Value(body: decoded, attached: Attachments(secrets: secrets, descriptors: descriptors))
  }

  /// A body whose object has the known version.
  private struct OfThisVersion<Body: Decodable>: Decodable {
    let body: Body
    private enum Keys: String, CodingKey { case version }

    init(from decoder: any Decoder) throws {
      let version = try decoder.container(keyedBy: Keys.self).decode(Int.self, forKey: .version)
      guard version == PluginMessage.version else {
        throw MessageFault("its version is \(version), expected \(PluginMessage.version)")
      }
      body = try Body(from: decoder)
    }
  }

  /// A body with its version in the same object.
  private struct Versioned<Body: Encodable>: Encodable {
    let body: Body
    private enum Keys: String, CodingKey { case version }

    func encode(to encoder: any Encoder) throws {
      try body.encode(to: encoder)
      var keyed = encoder.container(keyedBy: Keys.self)
      try keyed.encode(PluginMessage.version, forKey: .version)
    }
  }

  /// A body's fault, and its place.
  private static func reason(_ error: any Error) -> String {
    switch error {
    case DecodingError.keyNotFound(let key, let context):
      "\(place(context.codingPath + [key])) is missing"
    case DecodingError.typeMismatch(_, let context) where !context.codingPath.isEmpty:
      "\(place(context.codingPath)) has the wrong type"
    case DecodingError.valueNotFound(_, let context): "\(place(context.codingPath)) is null"
    case DecodingError.dataCorrupted(let context):
      context.codingPath.isEmpty ? "it is not a JSON object" : "\(place(context.codingPath)) is not what it should be"
    default: "it is not a JSON object"
    }
  }

  private static func place(_ path: [any CodingKey]) -> String {
    guard !path.isEmpty else { return "it" }
    return path.reduce(into: "") { text, key in
      if let index = key.intValue { text += "[\(index)]" } else { text += (text.isEmpty ? "" : ".") + key.stringValue }
    }
  }
}
