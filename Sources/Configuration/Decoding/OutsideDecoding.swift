internal import QuoratePlan

/// A text of the document as it is checked: with what it takes from elsewhere in it.
struct ScalarText {
  var text: String
  /// Whether YAML's own type counts: it is written without quotes, and nothing in it is a reference.
  var isPlain: Bool
  /// What it takes from elsewhere.
  var references: [OutsideReference] = []
  /// Whether it is one reference and nothing else.
  var isWhole = false

  /// The references for a sentence: `` `${env:NAME}` ``.
  var source: String { references.map { QuorateConfiguration.shown($0.description) }.joined(separator: ", ") }

  /// Whether a part of it comes from a file. It is not shown if it is invalid: the file may be a key.
  var isFromFile: Bool { references.contains { $0.kind == .file } }

  /// The text for a sentence, with its source.
  var shown: String {
    guard !references.isEmpty else { return QuorateConfiguration.shown(text) }
    return (text.isEmpty ? "empty" : QuorateConfiguration.shown(text)) + " (from \(source))"
  }

  /// The text without what a word processor, a chat or a web page put around it: curly quotes, and spaces at its ends. Free
  /// text stays as it is, and so do the spaces of a path.
  func cleaned(for type: SchemaType) -> ScalarText {
    var mayHaveSpaces = false
    switch type {
    case .string(let form):
      guard TextCheck.isKnown(form) else { return self }
      mayHaveSpaces = [TextForm.path, TextForm.absolutePath, ConfigurationForm.dataFolder].contains(form)
    case .oneOf, .integer, .boolean, .duration: break
    default: return self
    }
    var rest = text[...]
    let isSpace = { (character: Character) in
      character == " " || character.unicodeScalars.allSatisfy(\.isOtherSpace)
    }
    if !mayHaveSpaces {
      rest = rest.drop(while: isSpace)
      while let last = rest.last, isSpace(last) { rest.removeLast() }
    }
    var cleaned = self
    if rest.count > 2, let first = rest.first, let last = rest.last, "‘’“”„‚«»".contains(first), "‘’“”«»".contains(last)
    {
      rest = rest.dropFirst().dropLast()
      // They were meant as quotes, and a text in quotes is not a number.
      if case .string = type { cleaned.isPlain = false }
    }
    guard !rest.isEmpty else { return self }
    cleaned.text = String(rest)
    return cleaned
  }
}

/// References: they are resolved if the configuration is read as a whole, and only checked if it is part of one,
/// because what is not in effect need not exist.
extension SettingsDecoder {
  /// The text of a node. Nil, perhaps with findings, if there is nothing to check.
  mutating func scalar(
    _ node: ConfigurationNode, _ written: String, isPlain: Bool, at path: String
  ) -> ScalarText? {
    if let references = node.references {
      note(path) { $0.references = references }
      return ScalarText(text: written, isPlain: false, references: references, isWhole: true)
    }
    guard readsReferences, Interpolation.isPresent(in: written) else {
      return ScalarText(text: written, isPlain: isPlain)
    }
    guard let parsed = interpolation(node, written, at: path) else { return nil }
    guard parsed.hasReferences else {
      return ScalarText(text: parsed.parts.map(Self.literal).joined(), isPlain: false)
    }
    note(path) { $0.references = parsed.references }
    guard mode == .whole, let bytes = bytes(of: parsed, node, at: path) else { return nil }
    guard let text = bytes.withBytes({ String(validating: $0, as: UTF8.self) }) else {
      findings.error(
        "outside.encoding", at: place(of: parsed.firstMark, in: node),
        "`\(path)` takes \(parsed.references.map { shown($0.description) }.joined(separator: ", ")), which is not UTF-8",
        why: "it has a byte that is not part of any character", fix: "write text there")
      return nil
    }
    return ScalarText(text: text, isPlain: false, references: parsed.references, isWhole: parsed.isWhole)
  }

  /// A secret's bytes. They never become text.
  mutating func decodeSecret(
    _ node: ConfigurationNode, _ written: String, at path: String, place: SourcePosition
  ) -> SettingsValue? {
    note(path) { $0.isSecret = true }
    guard let parsed = interpolation(node, written, at: path) else { return nil }
    note(path) { $0.references = parsed.references }
    if !parsed.hasReferences {
      findings.warning(
        "secret.literal", at: place, "`\(path)` is a secret, and it is written in the configuration",
        why: "anyone who can read the file or its history has the secret",
        fix: "take it from a file or a variable: `${file:PATH}`, `${env:NAME}`")
    }
    guard mode == .whole, let bytes = bytes(of: parsed, node, at: path) else { return nil }
    guard bytes.count > 0 else {
      findings.error(
        "empty", at: place,
        "`\(path)` is empty" + parsed.references.map { ": \(shown($0.description))" }.joined(), fix: "write the secret")
      return nil
    }
    // A part that is written in the configuration may not go on into a plan.
    let source =
      parsed.parts.count == parsed.references.count
      ? parsed.references.map { outside.absolute($0).description }.joined() : ""
    return .secret(SecretSetting(source: source, bytes: bytes))
  }

  private static func literal(_ part: Interpolation.Part) -> String {
    if case .text(let text) = part { text } else { "" }
  }

  private mutating func interpolation(
    _ node: ConfigurationNode, _ written: String, at path: String
  ) -> Interpolation? {
    do { return try Interpolation(written) } catch {
      let shows = isSecret ? "has a reference that cannot be read" : error.what
      findings.error(
        "outside.syntax", at: place(of: error.mark, in: node), "`\(path)` \(shows)", why: error.why,
        fix: isSecret ? "write `${env:NAME}` or `${file:PATH}`, or `$${` for the text `${` itself" : error.fix)
      return nil
    }
  }

  private func place(of mark: Int, in node: ConfigurationNode) -> SourcePosition {
    node.marks.indices.contains(mark) ? node.marks[mark] : node.position
  }

  /// The bytes of all parts together; nil, with a finding for each missing one, if any is missing.
  private mutating func bytes(
    of parsed: Interpolation, _ node: ConfigurationNode, at path: String
  ) -> SecretBytes? {
    var pieces: [SecretBytes] = []
    for part in parsed.parts {
      switch part {
      case .text(let text): pieces.append(SecretBytes(Array(text.utf8)))
      case .reference(let reference, let mark):
        switch outside.value(of: reference) {
        case .success(let bytes): pieces.append(bytes)
        case .failure(let missing):
          findings.error(
            reference.kind == .file ? "outside.file" : "outside.variable", at: place(of: mark, in: node),
            "`\(path)` takes \(shown(reference.description)), \(missing.what)", why: missing.why, fix: missing.fix)
        }
      }
    }
    guard pieces.count == parsed.parts.count else { return nil }
    return pieces.count == 1 ? pieces[0] : SecretBytes(joining: pieces)
  }

  /// Keeps a value's source, if the document is read as a whole.
  mutating func note(_ path: String, _ change: (inout ValueOrigin) -> Void) {
    guard var origin = origins[path] else { return }
    change(&origin)
    origins[path] = origin
  }
}
