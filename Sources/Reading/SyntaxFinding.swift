internal import QuorateContracts

/// Explains a libyaml error in a sentence. libyaml's own message is the fallback.
struct SyntaxFinding {
  let source: SourceText
  /// The only keys that may begin without spaces; empty: any may.
  var outermostKeys: Set<String> = []

  func finding(for fault: YAMLFault) -> Finding {
    switch fault {
    case .syntax(let problem, let place, let context, let opening):
      return explain(
        problem, context: context, at: source.position(line: place.line, column: place.column),
        opening: opening.map { source.position(line: $0.line, column: $0.column) })
    case .character(let problem):
      return plain(problem, at: source.position(line: 1, column: 1))
    case .tooDeep(let place):
      return DocumentReader.tooDeep(at: source.position(line: place.line, column: place.column))
    case .noMemory:
      return plain("it could not be read", at: source.position(line: 1, column: 1))
    }
  }

  /// The position of a reference without quotes that YAML reads as a mapping: in the same line, before the fault.
  private func unquotedReference(at position: SourcePosition) -> SourcePosition? {
    let marks = source.marks(from: SourcePosition(file: position.file, line: position.line, column: 1), upTo: 1)
    guard let mark = marks.first, mark.column < position.column + 2 else { return nil }
    let before = SourcePosition(file: mark.file, line: mark.line, column: mark.column - 1)
    return source.scalar(at: before).map { "\"'$".unicodeScalars.contains($0) } == true ? nil : mark
  }

  private func explain(
    _ problem: String, context: String, at position: SourcePosition, opening: SourcePosition?
  ) -> Finding {
    if let tab = tab(around: position) {
      return error(
        "tab", at: tab, "there is a tab in the indentation", why: "YAML indents with spaces only",
        fix: "replace it with spaces")
    }
    if let pasted = pastedLine { return pasted }
    let begin = opening ?? position
    if let mark = unquotedReference(at: position) {
      return syntax(
        at: mark, "`${` is without quotes between brackets",
        why: "between `{` and `}`, YAML reads the brace as the beginning of another mapping",
        fix: "put the value in quotes: `\"${env:NAME}\"`")
    }
    if ["did not find expected key", "did not find expected '-' indicator"].contains(problem),
      let finding = IndentationFault(at: position.line, in: source, outermostKeys: outermostKeys)?.finding
    {
      return finding
    }
    switch problem {
    case "found character that cannot start any token":
      let character = source.scalar(at: position).map { "`\($0)`" } ?? "this character"
      return syntax(at: position, "a value cannot begin with \(character)", fix: "put the value in quotes")
    case "mapping values are not allowed in this context":
      return syntax(
        at: position, "there is a `:` where no key can be",
        why: "the line is indented more than the keys it belongs to, or its value holds `: `",
        fix: "line the key up with its neighbours, or put the value in quotes")
    case "did not find expected key":
      return syntax(
        at: position, "this line does not belong to the mapping that begins in line \(begin.line)",
        why: "all keys of a mapping begin in the same column (here: \(begin.column))",
        fix: "line it up, and close what is opened with a quote or bracket above it")
    case "did not find expected '-' indicator":
      return syntax(
        at: position, "this line does not belong to the list that begins in line \(begin.line)",
        why: "all entries of a list begin with `- ` in the same column (here: \(begin.column))", fix: "line it up")
    case "could not find expected ':'":
      if let finding = keyFault(at: begin) { return finding }
      return syntax(
        at: begin, "there is a key without `:`", fix: "write `key: value`, or put a longer text in quotes")
    case "did not find expected ',' or ']'":
      return syntax(
        at: position, "the list that `[` opens in line \(begin.line), column \(begin.column) does not continue here",
        why: "an entry is followed by `,` or `]`", fix: "add the `,` or the `]`")
    case "did not find expected ',' or '}'":
      return syntax(
        at: position, "the mapping that `{` opens in line \(begin.line), column \(begin.column) does not continue here",
        why: "an entry is followed by `,` or `}`", fix: "add the `,` or the `}`")
    case "found unexpected end of stream", "found unexpected document indicator":
      return syntax(at: begin, "a quoted text begins here, but does not end", fix: "add the closing quote")
    case "found unknown escape character", "did not find expected hexdecimal number":
      return syntax(
        at: position, "this is not an escape that YAML knows", why: "in double quotes `\\` begins an escape",
        fix: "write `\\\\`, or use single quotes")
    case "block sequence entries are not allowed in this context":
      return syntax(at: position, "a list cannot begin here", fix: "begin it on its own line")
    case "mapping keys are not allowed in this context":
      return syntax(at: position, "there is a `?` where no key can be", fix: "put the value in quotes")
    case "did not find expected <document start>":
      return syntax(
        at: position, "this does not belong to the document above it",
        why: "a mapping's keys begin in the same column, and a file holds one mapping", fix: "line it up, or remove it")
    case "did not find expected alphabetic or numeric character":
      return syntax(
        at: begin, "`&` begins an anchor, but no name follows", fix: "put the value in quotes, or name the anchor")
    case "found undefined tag handle":
      return syntax(
        at: position, "`!` begins a tag, but this tag is not known", fix: "put a text that begins with `!` in quotes")
    case "found incompatible YAML document":
      return syntax(at: position, "the file says that it is another version of YAML", fix: "remove the line `%YAML`")
    case "did not find expected node content":
      return syntax(at: position, "a value is missing here", fix: "write it, or remove the `,`")
    default:
      return plain(context.isEmpty ? problem : "\(context), \(problem)", at: position)
    }
  }

  /// A line that was pasted by accident: the end of a page's code block, or a mark of a git merge conflict.
  private var pastedLine: Finding? {
    for (index, line) in source.lines.enumerated() {
      let place = SourcePosition(file: source.file, line: index + 1, column: 1)
      if line.starts(with: "```".unicodeScalars) {
        return syntax(at: place, "this line marks a code block, and is not part of the file", fix: "remove it")
      }
      if ["<<<<<<< ", ">>>>>>> "].contains(where: { line.starts(with: $0.unicodeScalars) }) {
        return syntax(
          at: place, "git has merged two versions of the file here, and left both",
          fix: "keep one of them, and remove the lines with `<<<<<<<`, `=======` and `>>>>>>>`")
      }
    }
    return nil
  }

  /// What is missing in a line that should begin with a key, if that can be seen.
  private func keyFault(at position: SourcePosition) -> Finding? {
    guard source.lines.indices.contains(position.line - 1) else { return nil }
    let line = source.lines[position.line - 1].drop { $0 == " " }
    if line.first == "{", source.lines[..<(position.line - 1)].last?.first(where: { $0 != " " }) == "-" {
      return syntax(at: position, "this entry of the list lacks its `- `", fix: "write `- {…}`")
    }
    guard let colon = line.firstIndex(of: ":"), colon > line.startIndex, colon + 1 < line.endIndex,
      line[colon + 1] != " ", line[colon + 1] != "/", line[..<colon].allSatisfy({ $0.properties.isAlphabetic })
    else { return nil }
    return syntax(
      at: SourcePosition(file: position.file, line: position.line, column: colon + 1),
      "there is no space after this `:`", why: "YAML takes the key and its value for one word",
      fix: "put a space after it")
  }

  /// A tab at the position, or in the indentation of its line.
  private func tab(around position: SourcePosition) -> SourcePosition? {
    guard source.lines.indices.contains(position.line - 1) else { return nil }
    let line = source.lines[position.line - 1]
    let indentation = line.prefix { $0 == " " || $0 == "\t" }
    var column = indentation.firstIndex(of: "\t").map { $0 + 1 }
    if column == nil, source.scalar(at: position) == "\t" { column = position.column }
    return column.map { SourcePosition(file: source.file, line: position.line, column: $0) }
  }

  private func plain(_ problem: String, at position: SourcePosition) -> Finding {
    syntax(at: position, "this is not valid YAML: \(problem)")
  }

  private func syntax(at position: SourcePosition, _ what: String, why: String = "", fix: String = "") -> Finding {
    error("syntax", at: position, what, why: why, fix: fix)
  }

  private func error(
    _ code: String, at position: SourcePosition, _ what: String, why: String = "", fix: String = ""
  ) -> Finding {
    Finding(.error, code: "config.yaml." + code, position: position, what: what, why: why, fix: fix)
  }
}
