/// Rows of cells, in columns that are as wide as their content.
struct Table {
  var rows: [[String]]
  /// The column that is left out if the table is too wide for the terminal.
  var optional: Int?

  func show(_ console: Console, indent: String = "  ") {
    for (text, hanging) in lines(within: console.width, indent: indent) { console.result(text, hanging: hanging) }
  }

  /// Its lines, each with the column at which its last cell begins.
  func lines(within limit: Int?, indent: String) -> [(text: String, hanging: Int)] {
    var (rows, widths) = (rows, Self.widths(of: rows))
    if let optional, let limit, indent.count + widths.reduce(0, +) + 2 * (widths.count - 1) > limit {
      for index in rows.indices { rows[index].remove(at: optional) }
      widths.remove(at: optional)
    }
    return rows.map { row in
      let cells = zip(row.dropLast(), widths).map { $0.padded(to: $1) + "  " }.joined()
      let line = String((indent + cells + (row.last ?? "")).reversed().drop { $0 == " " }.reversed())
      return (line, indent.count + cells.width)
    }
  }

  private static func widths(of rows: [[String]]) -> [Int] {
    (0..<(rows.map(\.count).max() ?? 0)).map { column in
      rows.filter { $0.count > column }.map { $0[column].width }.max() ?? 0
    }
  }
}

extension StringProtocol {
  /// How many columns the text takes. Styles take none.
  var width: Int {
    split(separator: "\u{1B}", omittingEmptySubsequences: false).enumerated().reduce(0) { sum, part in
      sum + (part.offset == 0 ? part.element.count : part.element.drop { $0 != "m" }.dropFirst().count)
    }
  }
}

extension String {
  /// The text, filled with spaces up to a width.
  func padded(to width: Int) -> String { self + String(repeating: " ", count: Swift.max(0, width - self.width)) }

  /// The text in lines of a width, broken at spaces.
  ///
  /// A command of Quorate's is never broken, nor is what follows it: pasted in two lines, its first half would run.
  ///
  /// - Parameter hanging: How far lines after the first are indented.
  func wrapped(to limit: Int, hanging: Int) -> String {
    guard width > limit else { return self }
    let indent = String(repeating: " ", count: Swift.min(hanging, limit / 2))
    return split(separator: "\n", omittingEmptySubsequences: false).map { paragraph in
      var words = paragraph.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
      if let command = words.firstIndex(where: { ["quorate", "`quorate", "(quorate"].contains($0) }) {
        words[command...] = [words[command...].joined(separator: " ")]
      }
      var lines = [words.removeFirst()]
      for word in words {
        let line = lines.removeLast()
        if word.isEmpty || line.width <= indent.count || line.width + 1 + word.width <= limit {
          lines.append(line + " " + word)
        } else {
          lines += [String(line.reversed().drop { $0 == " " }.reversed()), indent + word]
        }
      }
      return lines.joined(separator: "\n")
    }.joined(separator: "\n")
  }
}
