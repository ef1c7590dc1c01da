internal import QuorateCore

/// A piece of HTML. Text that is interpolated into one is always escaped, so no name from a cluster can become markup.
struct HTML: ExpressibleByStringInterpolation {
  private(set) var text: String

  struct StringInterpolation: StringInterpolationProtocol {
    var text = ""

    init(literalCapacity: Int, interpolationCount: Int) {}

    mutating func appendLiteral(_ literal: StaticString) { text += literal.description }

    mutating func appendInterpolation(_ plain: String) {
      for scalar in plain.unicodeScalars {
        switch scalar {
        case "<", ">", "&", "\"", "'": text += "&#\(scalar.value);"
        default: text.unicodeScalars.append(scalar.steersTerminal ? "\u{FFFD}" : scalar)
        }
      }
    }

    mutating func appendInterpolation(_ number: Double) { text += "\(Double((number * 10).whole) / 10)" }
    mutating func appendInterpolation(_ markup: HTML) { text += markup.text }
    mutating func appendInterpolation(_ pieces: [HTML]) { text += pieces.map(\.text).joined(separator: "\n") }
  }

  init(stringLiteral markup: StaticString) { text = markup.description }
  init(stringInterpolation: StringInterpolation) { text = stringInterpolation.text }
}
