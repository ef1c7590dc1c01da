internal import QuorateContracts

/// Two lines under the same key that do not begin in the same column. This finds out which of them is wrong.
///
/// YAML readers report the second one. Just as often, the first one has a space too many.
struct IndentationFault {
  private let source: SourceText
  /// The line at fault, from 1, and how many spaces it begins with.
  private var faulty: (line: Int, indent: Int)
  /// The line that it should be aligned with.
  private var fitting: (line: Int, indent: Int)
  /// Whether that line begins a list entry. Other keys of the entry are aligned with the first key, not the dash.
  private var isInEntry = false

  /// Finds the two lines.
  ///
  /// - Parameters:
  ///   - number: The line where reading stopped, from 1.
  ///   - outermostKeys: The only keys that may begin without spaces; empty: any may.
  /// - Returns: Nil if no line above should be aligned with it.
  init?(at number: Int, in source: SourceText, outermostKeys: Set<String>) {
    guard source.lines.indices.contains(number - 1), let indent = Self.indent(of: source.lines[number - 1]) else {
      return nil
    }
    let isEntry = source.lines[number - 1][indent] == "-"
    self.source = source
    // Go up to the key that both lines belong to: the first line that is indented less.
    var first: (line: Int, indent: Int)?
    var count = 0
    var parent: (line: Int, indent: Int)?
    for line in stride(from: number - 1, through: 1, by: -1) {
      guard let other = Self.indent(of: source.lines[line - 1]) else { continue }
      if other < indent || other == indent && !isEntry && Self.keyIndent(ofEntry: source.lines[line - 1]) != nil {
        parent = (line, other)
        break
      }
      guard other > indent else { return nil }
      first = (line, other)
    }
    if !isEntry, let parent, let inner = Self.keyIndent(ofEntry: source.lines[parent.line - 1]), inner > indent {
      (faulty, fitting, isInEntry) = ((number, indent), (parent.line, inner), true)
      return
    }
    if let parent, parent.indent == 0, !outermostKeys.isEmpty,
      !outermostKeys.contains(Self.key(of: source.lines[parent.line - 1]))
    {
      (faulty, fitting) = (parent, (number, indent))
      return
    }
    guard let first, let parent, Self.opensBlock(source.lines[parent.line - 1]) else { return nil }
    for line in first.line..<number where Self.indent(of: source.lines[line - 1]) == first.indent { count += 1 }
    var countBelow = 0
    for line in number...source.lines.count {
      guard let other = Self.indent(of: source.lines[line - 1]) else { continue }
      if other < indent { break }
      if other == indent { countBelow += 1 }
    }
    let isFirstAtFault = count < countBelow || count == countBelow && indent - parent.indent == 2
    faulty = isFirstAtFault ? first : (number, indent)
    fitting = isFirstAtFault ? (number, indent) : first
  }

  /// The finding, at the line at fault.
  var finding: Finding {
    let spaces = { (count: Int) in count == 1 ? "1 space" : "\(count) spaces" }
    if isInEntry {
      return Finding(
        .error, code: "config.yaml.syntax",
        position: SourcePosition(file: source.file, line: faulty.line, column: faulty.indent + 1),
        what: "this line is neither a key of the entry that begins in line \(fitting.line), nor another entry",
        why: "all keys of an entry begin in the same column, after its `- `",
        fix: "indent it by \(spaces(fitting.indent)) if it belongs to that entry")
    }
    return Finding(
      .error, code: "config.yaml.syntax",
      position: SourcePosition(file: source.file, line: faulty.line, column: faulty.indent + 1),
      what:
        "this line is indented by \(spaces(faulty.indent)), and line \(fitting.line), which belongs to the same level, "
        + "by \(fitting.indent)",
      why: "everything under one key begins in the same column", fix: "indent it by \(spaces(fitting.indent))")
  }

  /// The spaces that a line begins with; nil if it is empty or a comment.
  private static func indent(of line: [Unicode.Scalar]) -> Int? {
    guard let first = line.firstIndex(where: { $0 != " " }), line[first] != "#" else { return nil }
    return first
  }

  /// The width of the indentation and the `- ` before the first key of a list entry; nil if the line does not begin
  /// one, or begins one in brackets.
  private static func keyIndent(ofEntry line: [Unicode.Scalar]) -> Int? {
    guard let dash = indent(of: line), line[dash] == "-", dash + 1 < line.count, line[dash + 1] == " ",
      let first = line[(dash + 1)...].firstIndex(where: { $0 != " " }), !"{[#".unicodeScalars.contains(line[first])
    else { return nil }
    return first
  }

  /// The key that a line begins with.
  private static func key(of line: [Unicode.Scalar]) -> String {
    var key = String.UnicodeScalarView()
    key.append(contentsOf: line.prefix { $0 != ":" })
    return String(key)
  }

  /// Whether the value of a key is on the lines below: nothing follows its colon but a comment.
  private static func opensBlock(_ line: [Unicode.Scalar]) -> Bool {
    var end = line.endIndex
    if let comment = line.indices.first(where: { line[$0] == "#" && $0 > 0 && line[$0 - 1] == " " }) { end = comment }
    return line[..<end].last { $0 != " " } == ":"
  }
}
