/// JSON with its keys in the order they are given, so that what is printed stays readable and comparable.
package indirect enum JSONText: Sendable {
  case string(String), integer(Int), boolean(Bool), null
  /// Written with up to three decimal places.
  case number(Double)
  case list([JSONText])
  case object([(String, JSONText)])

  /// The text on one line, without a line end.
  package var line: String {
    switch self {
    case .list(let elements): "[" + elements.map(\.line).joined(separator: ",") + "]"
    case .object(let members):
      "{" + members.map { Self.quoted($0.0) + ":" + $0.1.line }.joined(separator: ",") + "}"
    default: lines()
    }
  }

  /// The text for people, indented by two spaces, without a line end after it.
  package func lines(indentation: Int = 0) -> String {
    let inner = String(repeating: "  ", count: indentation + 1)
    let outer = String(repeating: "  ", count: indentation)
    switch self {
    case .string(let text): return Self.quoted(text)
    case .integer(let number): return String(number)
    case .number(let number): return String((number * 1000).rounded() / 1000)
    case .boolean(let value): return value ? "true" : "false"
    case .null: return "null"
    case .list(let elements):
      let isShort = elements.allSatisfy { if case .string(let text) = $0 { text.count < 30 } else { false } }
      let texts = elements.map { $0.lines(indentation: indentation + 1) }
      if elements.isEmpty || isShort && elements.count <= 8 { return "[" + texts.joined(separator: ", ") + "]" }
      return "[\n" + texts.map { inner + $0 }.joined(separator: ",\n") + "\n\(outer)]"
    case .object(let members):
      if members.isEmpty { return "{}" }
      let lines = members.map { "\(inner)\(Self.quoted($0.0)): \($0.1.lines(indentation: indentation + 1))" }
      return "{\n" + lines.joined(separator: ",\n") + "\n\(outer)}"
    }
  }

  /// A string as RFC 8259 section 7 writes it. Characters that could control a terminal are escaped too.
  private static func quoted(_ text: String) -> String {
    var result = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": result += "\\\""
      case "\\": result += "\\\\"
      case "\u{8}": result += "\\b"
      case "\u{C}": result += "\\f"
      case "\n": result += "\\n"
      case "\r": result += "\\r"
      case "\t": result += "\\t"
      case _ where scalar.steersTerminal:
        let digits = String(scalar.value, radix: 16)
        result += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result + "\""
  }
}

extension Unicode.Scalar {
  /// Whether it is a control character (C0, DEL, C1), or changes the direction in which what follows is read.
  package var steersTerminal: Bool {
    value < 0x20 || (0x7F...0x9F).contains(value) || value > 0xFF && properties.isBidiControl
  }
}
