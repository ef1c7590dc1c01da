import Foundation

/// An object as written in the code that prints it: `JSONLine("surveyed", [("host", .string(host)), …])`.
struct ObjectInSources {
  let file: String
  /// Its type; nil: it is only known at run time.
  let type: String?
  /// Its keys, each with the type of its value; an empty type: the code does not show it.
  let keys: [(name: String, type: String)]
  /// Whether it has further keys that are added elsewhere.
  let isOpen: Bool

  /// Every object that the command prints.
  static func all() throws -> [ObjectInSources] {
    try SourceTexts.files().filter { $0.path.hasPrefix("Sources/CLI/") }.flatMap { file in
      var objects: [ObjectInSources] = []
      var rest = file.code[...]
      while let mark = rest.firstRange(of: #/(?:JSONLine|console\.object)\((?=\s*(?:"|total))/#) {
        rest = rest[mark.upperBound...]
        var call = rest
        objects.append(ObjectInSources(file.name, &call))
      }
      return objects
    }
  }

  /// Reads a call from after its first parenthesis to its end.
  private init(_ file: String, _ rest: inout Substring) {
    self.file = file
    var depth = 1
    // The call without the contents of its brackets and quotes.
    var outline = ""
    var type: String?
    var keys: [(name: String, value: String)] = []
    var last: Character = "("
    while depth > 0, let character = rest.popFirst() {
      if character == "\"" {
        let text = SourceTexts.literal(&rest, isLong: false)
        if depth == 1, outline.isEmpty { type = text }
        if depth == 3, last == "(" { keys.append((text, "")) }
      } else if "([{".contains(character) {
        depth += 1
      } else if ")]}".contains(character) {
        depth -= 1
      } else if depth == 1, !character.isWhitespace {
        outline.append(character)
      }
      if character.isWhitespace { continue }
      last = character
      if depth >= 3, !keys.isEmpty { keys[keys.count - 1].value.append(character) }
    }
    self.type = type
    self.keys = keys.map { ($0.name, Self.type(of: $0.value)) }
    isOpen = outline.drop { $0 != "," }.contains { $0 != "," }
  }

  private static func type(of value: String) -> String {
    let value = value.drop { $0 == "\"" || $0 == "," }
    let isOptional = value.contains("??.null")
    let types = [
      (".strings(", "list of texts"), (".string(", "text"), (".optional(", "text or null"), (".list(", "list of "),
      (".object(", "object"), (".integer(", "whole number"), (".number(", "number"), (".boolean(", "true or false"),
    ]
    let found = types.compactMap { mark, type in value.firstRange(of: mark).map { ($0.lowerBound, type) } }
    guard let first = found.min(by: { $0.0 < $1.0 })?.1 else { return "" }
    return isOptional ? first + " or null" : first
  }

  /// Whether a description belongs to this object.
  func isDescribed(by object: PrintedObject) -> Bool {
    guard type == nil || type == object.type, isOpen || keys.count == object.keys.count else { return false }
    return keys.allSatisfy { key in
      object.keys.contains { $0.name == key.name && (key.type.isEmpty || $0.type.hasPrefix(key.type)) }
    }
  }
}
