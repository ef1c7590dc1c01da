/// A list of patterns of ssh_config(5): `*` and `?`, and `!` for what must not match. Upper and lower case differ.
package struct SSHHostPattern {
  private let patterns: [String]
  private let parts: [(isNegated: Bool, text: [UInt8])]

  package init(_ patterns: [String]) {
    self.patterns = patterns
    parts = patterns.map { ($0.hasPrefix("!"), Array($0.utf8.dropFirst($0.hasPrefix("!") ? 1 : 0))) }
  }

  /// The patterns that are plain names.
  package var names: [String] { patterns.filter { !$0.hasPrefix("!") && !$0.contains { $0 == "*" || $0 == "?" } } }

  /// Whether one of the patterns matches, and none of the negated ones does.
  package func matches(_ name: String) -> Bool {
    let name = Array(name.utf8)
    var isMatched = false
    for part in parts where part.isNegated || !isMatched {
      guard Self.matches(part.text, name) else { continue }
      if part.isNegated { return false }
      isMatched = true
    }
    return isMatched
  }

  /// Matches without recursion, so that no pattern takes long.
  package static func matches(_ pattern: [UInt8], _ name: [UInt8]) -> Bool {
    var (p, n) = (0, 0)
    var star: (pattern: Int, name: Int)?
    while n < name.count {
      if p < pattern.count, pattern[p] == UInt8(ascii: "*") {
        star = (p, n)
        p += 1
      } else if p < pattern.count, pattern[p] == UInt8(ascii: "?") || pattern[p] == name[n] {
        (p, n) = (p + 1, n + 1)
      } else if let last = star {
        star = (last.pattern, last.name + 1)
        (p, n) = (last.pattern + 1, last.name + 1)
      } else {
        return false
      }
    }
    return pattern[p...].allSatisfy { $0 == UInt8(ascii: "*") }
  }
}

/// A line of ssh_config(5).
package enum SSHConfigLine {
  /// `Keyword argument ...` or `Keyword=argument`. An argument with spaces is in quotes of either kind, or has a
  /// backslash before each space. A backslash before anything but a quote, a space or another backslash is an
  /// ordinary character.
  package static func words(_ line: [Unicode.Scalar]) -> [(text: String, column: Int)] {
    var words: [(text: String, column: Int)] = []
    var index = 0
    let isBlank = { (scalar: Unicode.Scalar) in scalar == " " || scalar == "\t" }
    while index < line.count {
      while index < line.count, isBlank(line[index]) || words.count == 1 && line[index] == "=" { index += 1 }
      guard index < line.count, line[index] != "#" else { break }
      let start = index
      var word = String.UnicodeScalarView()
      var quote: Unicode.Scalar?
      while index < line.count {
        let scalar = line[index]
        let next = index + 1 < line.count ? line[index + 1] : nil
        if scalar == "\\", let next, "\"'\\".unicodeScalars.contains(next) || next == " " && quote == nil {
          word.append(next)
          index += 1
        } else if scalar == quote {
          quote = nil
        } else if quote == nil, scalar == "\"" || scalar == "'" {
          quote = scalar
        } else if quote == nil, isBlank(scalar) || words.isEmpty && scalar == "=" {
          break
        } else {
          word.append(scalar)
        }
        index += 1
      }
      words.append((String(word), start))
    }
    return words
  }
}
