package import QuorateContracts

/// A value of the document, with its position. Aliases are already replaced by what they stand for.
package struct ConfigurationNode: Sendable {
  /// Where the value begins.
  package var position: SourcePosition
  /// What it is.
  package var content: Content
  /// The number of values in it, itself included, aliases expanded.
  package var size: Int
  /// The position of each `${` in a text, as far as it is known.
  package var marks: [SourcePosition] = []
  /// The environment that it belongs to; nil: the rest of the file.
  package var environment: String?
  /// The outside values that a text refers to, if its ``content`` already includes them.
  package var references: [OutsideReference]?

  package init(
    position: SourcePosition, content: Content, size: Int, marks: [SourcePosition] = [], environment: String? = nil,
    references: [OutsideReference]? = nil
  ) {
    self.position = position
    self.content = content
    self.size = size
    self.marks = marks
    self.environment = environment
    self.references = references
  }

  /// The three kinds of YAML value.
  package enum Content: Sendable {
    /// Text; `isPlain` is false if quotes, a block or `!!str` make it text no matter what it looks like.
    case text(String, isPlain: Bool)
    /// A list.
    case list([ConfigurationNode])
    /// A mapping, in the order it is written, without repeated keys.
    case mapping([Entry])
    /// Something that could not be read. There is already a finding for it.
    case unreadable
  }

  /// A key and its value.
  package struct Entry: Sendable {
    package var key: String
    package var keyPosition: SourcePosition
    package var value: ConfigurationNode

    package init(key: String, keyPosition: SourcePosition, value: ConfigurationNode) {
      self.key = key
      self.keyPosition = keyPosition
      self.value = value
    }

    /// Where a finding about the value points: to the value, or to the key if there is no value.
    package var place: SourcePosition { value.isNull ? keyPosition : value.position }
  }

  /// Whether nothing, `~` or `null` is written.
  package var isNull: Bool {
    if case .text(let text, isPlain: true) = content, references == nil { return PlainText(text) == .null }
    return false
  }

  /// The entries, if it is a mapping.
  package var entries: [Entry]? { if case .mapping(let entries) = content { entries } else { nil } }

  /// The text, if it is text and not null.
  package var text: String? { if case .text(let text, _) = content, !isNull { text } else { nil } }

  /// The same value and its children, marked as part of an environment.
  package func within(environment: String) -> ConfigurationNode {
    var node = self
    node.environment = environment
    switch content {
    case .list(let elements): node.content = .list(elements.map { $0.within(environment: environment) })
    case .mapping(let entries):
      node.content = .mapping(
        entries.map { entry in
          var entry = entry
          entry.value = entry.value.within(environment: environment)
          return entry
        })
    case .text, .unreadable: break
    }
    return node
  }

  /// The entry of a key; nil if this is not a mapping, or does not have the key.
  package subscript(key: String) -> Entry? { entries?.first { $0.key == key } }
}

/// The type that YAML 1.2 (core schema) gives a text without quotes.
package enum PlainText: Equatable {
  case null, boolean(Bool), integer, decimal, text

  package init(_ text: String) {
    switch text {
    case "", "~", "null", "Null", "NULL": self = .null
    case "true", "True", "TRUE": self = .boolean(true)
    case "false", "False", "FALSE": self = .boolean(false)
    case ".inf", ".Inf", ".INF", "-.inf", "+.inf", ".nan", ".NaN", ".NAN": self = .decimal
    default: self = Self.number(Array(text.utf8))
    }
  }

  private static func number(_ bytes: [UInt8]) -> PlainText {
    func isDigit(_ byte: UInt8) -> Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) }
    if bytes.count > 2, bytes[0] == UInt8(ascii: "0"), bytes[1] == UInt8(ascii: "x") || bytes[1] == UInt8(ascii: "o") {
      let digits = bytes.dropFirst(2)
      let isHexadecimal = bytes[1] == UInt8(ascii: "x")
      let isNumber = digits.allSatisfy {
        isDigit($0) || isHexadecimal && (UInt8(ascii: "a")...UInt8(ascii: "f")).contains($0 | 0x20)
      }
      return isNumber ? .integer : .text
    }
    var rest = bytes[...]
    if let first = rest.first, first == UInt8(ascii: "-") || first == UInt8(ascii: "+") { rest = rest.dropFirst() }
    let whole = rest.prefix(while: isDigit)
    rest = rest.dropFirst(whole.count)
    if rest.isEmpty { return whole.isEmpty ? .text : .integer }
    var fraction: ArraySlice<UInt8> = []
    if rest.first == UInt8(ascii: ".") {
      fraction = rest.dropFirst().prefix(while: isDigit)
      rest = rest.dropFirst(1 + fraction.count)
    }
    guard !whole.isEmpty || !fraction.isEmpty else { return .text }
    if let first = rest.first, first | 0x20 == UInt8(ascii: "e") {
      rest = rest.dropFirst()
      if let sign = rest.first, sign == UInt8(ascii: "-") || sign == UInt8(ascii: "+") { rest = rest.dropFirst() }
      guard !rest.isEmpty, rest.allSatisfy(isDigit) else { return .text }
      return .decimal
    }
    return rest.isEmpty ? .decimal : .text
  }
}
