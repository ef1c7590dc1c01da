internal import QuorateContracts

/// A configuration's text, checked so that an editor and a YAML parser see the same characters.
package struct SourceText: Sendable {
  /// The file as the user named it.
  package let file: String
  /// The scalars of each line, without its end.
  package let lines: [[Unicode.Scalar]]
  /// The number of the last line that is not empty, or 1.
  private let lastLine: Int

  /// The largest text that is read, in bytes.
  package static let sizeLimit = 1 << 20

  /// Splits a file's bytes into lines.
  ///
  /// - Returns: Nil if the bytes are not readable text; `findings` says why.
  package init?(file: String, bytes: [UInt8], limit: Int = sizeLimit, findings: inout FindingCollector) {
    self.file = file
    guard bytes.count <= limit else {
      findings.add(Self.tooLarge(file: file, limit: limit))
      return nil
    }
    let text = TextEncoding.text(of: bytes)
    var lines: [[Unicode.Scalar]] = [[]]
    var line: [Unicode.Scalar] = []
    var iterator = text.bytes.makeIterator()
    var decoder = UTF8()
    var previous: Unicode.Scalar?
    var offset = 0
    while case .scalarValue(let scalar) = decoder.decode(&iterator) {
      let position = { SourcePosition(file: file, line: lines.count, column: line.count + 1) }
      if offset == text.firstGuess {
        findings.warning(
          "yaml.encoding", at: position(), "the file is not UTF-8, and is read as Windows-1252",
          why: "this byte is not valid in UTF-8", fix: "save the file as UTF-8")
      }
      offset += UTF8.width(scalar)
      if scalar == "\n" || scalar == "\r" {
        if !(scalar == "\n" && previous == "\r") {
          lines[lines.count - 1] = Self.withPlainSpaces(line)
          lines.append([])
          line.removeAll(keepingCapacity: true)
        }
      } else if let name = Self.name(ofForbidden: scalar) {
        findings.error(
          "yaml.control-character", at: position(), "the file contains \(name)",
          why: "editors do not show it, and YAML does not allow it or reads it as the end of the line",
          fix: "remove it")
        return nil
      } else {
        line.append(scalar)
      }
      previous = scalar
    }
    lines[lines.count - 1] = Self.withPlainSpaces(line)
    self.lines = lines
    lastLine = (lines.lastIndex { !$0.isEmpty } ?? 0) + 1
  }

  /// A line with plain spaces in place of characters that only look like one. These come from a web page, or from a
  /// key that was held too long. Within quotes they stay.
  private static func withPlainSpaces(_ line: [Unicode.Scalar]) -> [Unicode.Scalar] {
    guard line.contains(where: { $0.isOtherSpace }) else { return line }
    var line = line
    var quote: Unicode.Scalar?
    for index in line.indices {
      let scalar = line[index]
      if quote == scalar {
        quote = nil
      } else if quote == nil, scalar == "\"" || scalar == "'" {
        // Within a word, it is an apostrophe.
        if index == 0 || " \t:,-[{(=".unicodeScalars.contains(line[index - 1]) { quote = scalar }
      } else if quote == nil, scalar.isOtherSpace {
        // Between two words, it belongs to a text.
        let before = index == 0 || " :-,[{?".unicodeScalars.contains(line[index - 1])
        let after = index + 1 == line.count || " :,]}#".unicodeScalars.contains(line[index + 1])
        if before || after || line[index + 1].isOtherSpace { line[index] = " " }
      }
    }
    return line
  }

  /// The finding for a file of more than ``sizeLimit`` bytes.
  static func tooLarge(file: String, limit: Int = sizeLimit) -> Finding {
    Finding(
      .error, code: "config.file.too-large", position: SourcePosition(file: file, line: 1, column: 1),
      what: "the file is larger than \(limit >> 20) MiB",
      why: limit > sizeLimit ? "no inventory is that large" : "such a file takes a few kilobytes",
      fix: "check that `\(file)` is the right file")
  }

  private static func name(ofForbidden scalar: Unicode.Scalar) -> String? {
    switch scalar.value {
    case 0x09: nil
    case 0: "a NUL character"
    case 0x00...0x1F, 0x7F...0x9F: "the control character \(scalar.notation)"
    case 0x2028, 0x2029: "the line separator \(scalar.notation)"
    case 0x202A...0x202E, 0x2066...0x2069: "the text direction mark \(scalar.notation)"
    case 0xFEFF, 0xFFFE, 0xFFFF: "the byte order mark \(scalar.notation)"
    default: nil
    }
  }

  /// The position, or the end of the text if it is after that.
  func position(line: Int, column: Int) -> SourcePosition {
    guard line > lastLine else { return SourcePosition(file: file, line: max(line, 1), column: max(column, 1)) }
    return SourcePosition(file: file, line: lastLine, column: lines[lastLine - 1].count + 1)
  }

  /// The positions of the next `${` from a position on, in its line and the few below it.
  func marks(from position: SourcePosition, upTo limit: Int) -> [SourcePosition] {
    var marks: [SourcePosition] = []
    for number in position.line..<min(position.line + limit, lines.count + 1) {
      let line = lines[number - 1]
      var column = number == position.line ? position.column - 1 : 0
      while column + 1 < line.count, marks.count < limit {
        if line[column] == "$", line[column + 1] == "{" {
          marks.append(SourcePosition(file: file, line: number, column: column + 1))
        }
        column += 1
      }
    }
    return marks
  }

  /// The character at a place; nil at a line's end.
  func scalar(at position: SourcePosition) -> Unicode.Scalar? {
    guard lines.indices.contains(position.line - 1) else { return nil }
    let line = lines[position.line - 1]
    return line.indices.contains(position.column - 1) ? line[position.column - 1] : nil
  }
}

extension Unicode.Scalar {
  /// `U+0007`.
  var notation: String {
    let digits = String(value, radix: 16, uppercase: true)
    return "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
  }
}
