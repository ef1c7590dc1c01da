/// A value in a YAML text, as far as a pod's manifest needs it.
///
/// The contracts and the planner use no library but libc; libyaml, which reads configurations, is above them. So this
/// reads what kubeadm writes and what people make of it by hand: block mappings and lists, lists in brackets, plain
/// and quoted scalars over any number of lines, and comments. Anything else (anchors, tags, mappings in braces) is
/// read as plain text.
package enum ManifestYAML: Equatable {
  case text(String)
  case list([ManifestYAML])
  case map([String: ManifestYAML])

  /// Reads a text; the first of several documents.
  package init(_ text: String) {
    var reader = Reader(text)
    self = reader.isAtEnd ? .text("") : reader.value(depth: 0)
  }

  /// The value of a key in a mapping.
  package subscript(_ key: String) -> ManifestYAML? { if case .map(let entries) = self { entries[key] } else { nil } }

  /// The scalar; nil for a list or a mapping.
  package var text: String? { if case .text(let text) = self { text } else { nil } }

  /// The elements of a list; empty for anything else.
  package var elements: [ManifestYAML] { if case .list(let elements) = self { elements } else { [] } }

  /// Iterates over the lines that are neither empty nor comments.
  private struct Reader {
    /// How deeply values may be nested. Anything deeper is read as text.
    private static let deepest = 32

    private var lines: [(indent: Int, text: Substring)] = []
    private var next = 0

    init(_ text: String) {
      for line in text.split(whereSeparator: \.isNewline) {
        let content = line.drop { $0 == " " }
        if line.hasPrefix("---") || line.hasPrefix("...") {
          if lines.isEmpty { continue } else { break }
        }
        guard let last = content.lastIndex(where: { $0 != " " && $0 != "\t" }) else { continue }
        lines.append((line.utf8.count - content.utf8.count, content[...last]))
      }
      skipComments()
    }

    /// Only used between values: within quotes, a line may begin with `#`.
    private mutating func skipComments() { while !isAtEnd, lines[next].text.hasPrefix("#") { next += 1 } }

    var isAtEnd: Bool { next >= lines.count }

    /// The value that begins on the next line. Reads at least one line.
    mutating func value(depth: Int) -> ManifestYAML {
      let (indent, text) = lines[next]
      guard depth < Self.deepest else { return scalar(text, inside: indent) }
      if Self.isElement(text) { return list(indent, depth) }
      return Self.key(text) == nil ? scalar(text, inside: indent - 1) : map(indent, depth)
    }

    private mutating func list(_ indent: Int, _ depth: Int) -> ManifestYAML {
      var elements: [ManifestYAML] = []
      while !isAtEnd, lines[next].indent == indent, Self.isElement(lines[next].text) {
        let text = lines[next].text
        let rest = text.dropFirst().drop { $0 == " " }
        if Self.isElement(rest) || Self.key(rest) != nil {
          // The value begins after the dash, and continues below it.
          lines[next] = (indent + text.utf8.count - rest.utf8.count, rest)
          elements.append(value(depth: depth + 1))
        } else {
          elements.append(value(rest, inside: indent, mayBeginBeside: false, depth))
        }
      }
      return .list(elements)
    }

    private mutating func map(_ indent: Int, _ depth: Int) -> ManifestYAML {
      var entries: [String: ManifestYAML] = [:]
      while !isAtEnd, lines[next].indent == indent, let (key, rest) = Self.key(lines[next].text) {
        // A list may begin in the same column as its key.
        entries[key] = value(rest, inside: indent, mayBeginBeside: true, depth)
      }
      return .map(entries)
    }

    /// The value after a dash or a key, or on the lines below.
    private mutating func value(
      _ rest: Substring, inside indent: Int, mayBeginBeside: Bool, _ depth: Int
    ) -> ManifestYAML {
      guard rest.isEmpty || rest.hasPrefix("#") else { return scalar(rest, inside: indent) }
      next += 1
      skipComments()
      guard !isAtEnd else { return .text("") }
      let below = lines[next]
      let isBeside = mayBeginBeside && below.indent == indent && Self.isElement(below.text)
      return below.indent > indent || isBeside ? value(depth: depth + 1) : .text("")
    }

    /// A scalar, or a list in brackets, that begins on the next line, with all lines below that are indented further.
    private mutating func scalar(_ first: Substring, inside indent: Int) -> ManifestYAML {
      next += 1
      var parts = [first]
      while !isAtEnd, lines[next].indent > indent {
        parts.append(lines[next].text)
        next += 1
      }
      skipComments()
      if let mark = first.first, mark == "\"" || mark == "'" {
        return .text(Self.unquoted(parts.joined(separator: " ")[...]).text)
      }
      if first.hasPrefix("|") || first.hasPrefix(">") {
        return .text(parts.dropFirst().joined(separator: first.hasPrefix("|") ? "\n" : " "))
      }
      let plain = parts.filter { !$0.hasPrefix("#") }.map(Self.withoutComment).joined(separator: " ")
      guard plain.hasPrefix("["), plain.hasSuffix("]") else { return .text(plain) }
      return .list(Self.elements(plain.dropFirst().dropLast()))
    }

    // MARK: within a line

    private static func isElement(_ text: Substring) -> Bool { text == "-" || text.hasPrefix("- ") }

    /// The key at the beginning of a line, and the text after it; nil if there is no key.
    private static func key(_ text: Substring) -> (String, rest: Substring)? {
      let key: String
      var rest: Substring
      if text.first == "\"" || text.first == "'" {
        (key, rest) = unquoted(text)
      } else {
        // A colon within a word (`https://…`) does not end a key.
        guard
          let mark = text.indices.first(where: { index in
            text[index] == ":" && (text.index(after: index) == text.endIndex || text[text.index(after: index)] == " ")
          })
        else { return nil }
        key = String(text[..<mark])
        rest = text[mark...]
        guard !key.contains(" #"), !key.hasPrefix("["), !key.hasPrefix("{") else { return nil }
      }
      guard rest.hasPrefix(": ") || rest == ":" else { return nil }
      rest = rest.dropFirst()
      return (key, rest.drop { $0 == " " })
    }

    private static func withoutComment(_ text: Substring) -> Substring {
      guard let mark = text.firstRange(of: " #") else { return text }
      let rest = text[..<mark.lowerBound]
      return rest.lastIndex { $0 != " " }.map { rest[...$0] } ?? ""
    }

    /// The elements of a list in brackets, separated by commas.
    private static func elements(_ text: Substring) -> [ManifestYAML] {
      var elements: [ManifestYAML] = []
      var rest = text.drop { $0 == " " }
      while let first = rest.first {
        if first == "\"" || first == "'" {
          let (element, behind) = unquoted(rest)
          elements.append(.text(element))
          rest = behind.drop { $0 != "," }
        } else {
          let element = rest.prefix { $0 != "," }
          elements.append(.text(String(element.lastIndex { $0 != " " }.map { element[...$0] } ?? "")))
          rest = rest.dropFirst(element.count)
        }
        rest = rest.dropFirst().drop { $0 == " " }
      }
      return elements
    }

    /// The text in quotes at the beginning of a line, and the text after the quotes.
    private static func unquoted(_ text: Substring) -> (text: String, rest: Substring) {
      guard let quote = text.first else { return ("", text) }
      var found = ""
      var rest = text.dropFirst()
      while let character = rest.popFirst() {
        if character == quote {
          // Two single quotes stand for one.
          guard quote == "'", rest.first == "'" else { return (found, rest) }
          rest = rest.dropFirst()
          found.append(quote)
        } else if character == "\\", quote == "\"" {
          found += escaped(&rest)
        } else {
          found.append(character)
        }
      }
      return (found, rest)
    }

    /// What a backslash and the characters after it stand for.
    private static func escaped(_ rest: inout Substring) -> String {
      guard let letter = rest.popFirst() else { return "" }
      let named: [Character: String] = [
        "0": "\0", "a": "\u{7}", "b": "\u{8}", "t": "\t", "n": "\n", "v": "\u{B}", "f": "\u{C}", "r": "\r",
        "e": "\u{1B}", "N": "\u{85}", "_": "\u{A0}", "L": "\u{2028}", "P": "\u{2029}",
      ]
      switch letter {
      case "x", "u", "U":
        let digits = rest.prefix(letter == "x" ? 2 : letter == "u" ? 4 : 8)
        rest = rest.dropFirst(digits.count)
        return UInt32(digits, radix: 16).flatMap(Unicode.Scalar.init).map { String(Character($0)) } ?? ""
      default: return named[letter] ?? String(letter)
      }
    }
  }
}
