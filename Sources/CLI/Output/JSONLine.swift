internal import QuorateBundle

/// One object of `--output json`: `type` first, then what there is to say. Unknown keys are to be ignored by readers.
struct JSONLine {
  /// A value that JSON can hold.
  typealias Value = JSONText

  private var pairs: [(String, Value)]

  init(_ type: String, _ pairs: [(String, Value)] = []) { self.pairs = [("type", .string(type))] + pairs }

  /// The line as an event: with its cluster, and the time.
  func stamped(cluster: String?) -> JSONLine {
    var line = self
    line.pairs += [("cluster", .optional(cluster)), ("time", .string(ThisMachine.moment().text))]
    return line
  }

  var value: Value { .object(pairs) }

  var text: String { value.line }
}

extension JSONText {
  static func strings(_ texts: [String]) -> JSONText { .list(texts.map { .string($0) }) }
  static func optional(_ text: String?) -> JSONText { text.map { .string($0) } ?? .null }
}
