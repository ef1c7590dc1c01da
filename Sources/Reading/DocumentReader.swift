package import QuorateContracts

/// Reads one YAML document into nodes with their positions.
///
/// People write `*.example.com` without quotes, and libyaml takes it for a broken alias. So another character stands in
/// for every `*` while it reads, and is put back: no column moves. A text without quotes that begins with one is an
/// alias (no other can), and is resolved here, within ``nodeLimit``.
package struct DocumentReader {
  /// The most values that a document may have, aliases expanded.
  static let nodeLimit = 20_000
  /// The deepest nesting.
  package static let depthLimit = 64
  static let markLimit = 16
  /// An alias counts as one more value for each so many bytes of text that it repeats.
  private static let bytesPerValue = 64

  let source: SourceText
  package var findings = FindingCollector()
  /// Whether to ignore tags, as in files of other programs.
  package var ignoresTags = false
  /// Whether `<<` merges the keys of another mapping (YAML 1.1), as in other programs' files.
  package var followsMergeKeys = false
  /// The most values that are read.
  package var limit = nodeLimit
  /// The only keys that the top-level mapping can have; empty: any. They help to explain an indentation error.
  package var outermostKeys: Set<String> = []
  /// The fix to suggest for an empty file.
  package var fixOfEmpty = "`quorate init` writes one"

  /// The placeholder for `*`.
  private var star: Unicode.Scalar = "*"
  private var anchors: [String: (node: ConfigurationNode, textBytes: Int)] = [:]
  private var nodeCount = 0
  /// The size of all keys and texts so far, aliases expanded.
  private var textBytes = 0

  package init(source: SourceText) { self.source = source }

  static func tooDeep(at position: SourcePosition) -> Finding {
    Finding(
      .error, code: "config.yaml.too-deep", position: position,
      what: "the document is nested deeper than \(depthLimit) levels", fix: "remove the brackets or indentation")
  }

  /// Reads the document. Nil if that is not possible; ``findings`` says why.
  package mutating func read() -> ConfigurationNode? { readDocuments(several: false)?.first }

  /// Reads all documents of the text; returns none if one of them cannot be read.
  package mutating func readAll() -> [ConfigurationNode] { readDocuments(several: true) ?? [] }

  private mutating func readDocuments(several: Bool) -> [ConfigurationNode]? {
    if JSONReader.mayRead(source) {
      var reader = JSONReader(source: source, limit: limit)
      do throws(JSONReader.Fault) { return [try reader.read()] } catch {
        if let finding = finding(for: error) {
          findings.add(finding)
          return nil
        }
      }
    }
    guard let unused = Self.unusedScalar(in: source.lines) else {
      findings.error("yaml.syntax", at: start, "the file uses every private character of Unicode", fix: "remove some")
      return nil
    }
    star = unused
    do {
      return try convert(YAMLDocuments(bytes), several: several)
    } catch {
      // Any other cause is already among the findings.
      if let fault = error as? YAMLFault {
        findings.add(SyntaxFinding(source: source, outermostKeys: outermostKeys).finding(for: fault))
      }
      return nil
    }
  }

  private struct Unreadable: Error {}

  /// The finding for a text that is not JSON; nil if it may be YAML. A large text was written by a program, so it is
  /// JSON that was cut off.
  private func finding(for fault: JSONReader.Fault) -> Finding? {
    switch fault {
    case .tooDeep(let place): return Self.tooDeep(at: place)
    case .tooManyValues(let place): return tooManyValues(at: place)
    case .syntax(let place, let expected):
      guard source.lines.count > 20_000 || source.lines.contains(where: { $0.count > 100_000 }) else { return nil }
      return Finding(
        .error, code: "config.yaml.syntax", position: place, what: "the JSON ends or breaks here",
        why: "expected \(expected)", fix: "write the whole file again")
    }
  }

  private func tooManyValues(at place: SourcePosition) -> Finding {
    Finding(
      .error, code: "config.yaml.too-many-values", position: place,
      what: "the document has more than \(limit) values\(limit > Self.nodeLimit ? "" : ", aliases expanded")",
      why: limit > Self.nodeLimit ? "" : "a configuration has a few dozen",
      fix: limit > Self.nodeLimit ? "name a smaller file" : "remove the aliases, or whatever is repeated")
  }

  private mutating func convert(_ text: YAMLDocuments, several: Bool) throws -> [ConfigurationNode]? {
    guard let root = try text.next() else {
      findings.error(
        "yaml.empty", at: source.position(line: 1, column: 1), "the file is empty", fix: fixOfEmpty)
      return nil
    }
    var documents = [root]
    while let next = try text.next() {
      documents.append(next)
      guard !several else { continue }
      // The mark is that of the document's content; `---` is on that line or above it.
      let last = min(next.place.line, source.lines.count)
      let line = (1...max(last, 1)).last { source.lines[$0 - 1].starts(with: "---".unicodeScalars) } ?? last
      findings.error(
        "yaml.several-documents", at: source.position(line: line, column: 1), "a second document begins here",
        why: "`---` divides a file into documents, and a configuration is one",
        fix: "keep each cluster in a file of its own")
      break
    }
    return try (several ? documents : [root]).map { try convert($0, depth: 1) }
  }

  private mutating func convert(_ node: YAMLNode, depth: Int) throws -> ConfigurationNode {
    let position = source.position(line: node.place.line, column: node.place.column)
    guard depth <= Self.depthLimit else {
      findings.add(Self.tooDeep(at: position))
      throw Unreadable()
    }
    try count(1, at: position)
    let bytesBefore = textBytes
    let converted: ConfigurationNode
    switch node.content {
    case .scalar(let written, let isPlain):
      if isPlain, written.unicodeScalars.first == star {
        return try resolve(String(restored(written).dropFirst()), at: position)
      }
      checkTag(node.tag, at: position)
      let text = restored(written)
      textBytes += text.utf8.count
      converted = ConfigurationNode(
        position: position, content: .text(text, isPlain: isPlain && node.tag != "tag:yaml.org,2002:str"), size: 1,
        marks: Interpolation.isPresent(in: text) ? source.marks(from: position, upTo: Self.markLimit) : [])
    case .sequence(let sequence):
      checkTag(node.tag, at: position)
      var elements: [ConfigurationNode] = []
      for element in sequence { elements.append(try convert(element, depth: depth + 1)) }
      converted = ConfigurationNode(
        position: position, content: .list(elements), size: elements.reduce(1) { $0 + $1.size })
    case .mapping(let mapping):
      checkTag(node.tag, at: position)
      let entries = try convert(mapping, depth: depth)
      converted = ConfigurationNode(
        position: position, content: .mapping(entries), size: entries.reduce(1) { $0 + 1 + $1.value.size })
    case .alias:
      throw Unreadable()
    }
    if let anchor = node.anchor { anchors[restored(anchor)] = (converted, textBytes - bytesBefore) }
    return converted
  }

  private mutating func convert(
    _ mapping: [(key: YAMLNode, value: YAMLNode)], depth: Int
  ) throws -> [ConfigurationNode.Entry] {
    var entries: [ConfigurationNode.Entry] = []
    var places: [String: SourcePosition] = [:]
    var merged: [ConfigurationNode] = []
    for (key, value) in mapping {
      let position = source.position(line: key.place.line, column: key.place.column)
      try count(1, at: position)
      if followsMergeKeys, case .scalar("<<", isPlain: true) = key.content {
        merged.append(try convert(value, depth: depth + 1))
        continue
      }
      guard let name = name(of: key, at: position) else {
        _ = try convert(value, depth: depth + 1)
        continue
      }
      textBytes += name.utf8.count
      let converted = try convert(value, depth: depth + 1)
      if let first = places[name] {
        findings.error(
          "yaml.repeated-key", at: position, "`\(name)` is written twice in one mapping",
          why: "it is already in line \(first.line), and only one of the two could count",
          fix: converted.entries == nil ? "remove one of them" : "keep one of them, with the keys of both")
        continue
      }
      places[name] = position
      entries.append(ConfigurationNode.Entry(key: name, keyPosition: position, value: converted))
    }
    // The mapping's own keys override merged ones, and earlier merged mappings override later ones.
    for node in merged {
      let others = if case .list(let elements) = node.content { elements } else { [node] }
      for entry in others.flatMap({ $0.entries ?? [] }) where places[entry.key] == nil {
        places[entry.key] = entry.keyPosition
        entries.append(entry)
      }
    }
    return entries
  }

  private mutating func name(of key: YAMLNode, at position: SourcePosition) -> String? {
    guard case .scalar(let text, let isPlain) = key.content, !isPlain || text.unicodeScalars.first != star else {
      findings.error(
        "yaml.key", at: position, "this key is not text",
        why: "a key is a name, not a list, a mapping or an alias", fix: "write the name")
      return nil
    }
    let name = restored(text)
    if name == "<<", isPlain {
      findings.error(
        "yaml.merge-key", at: position, "`<<` is not read",
        why: "YAML 1.2 no longer has merge keys", fix: "repeat the keys, or use an environment")
      return nil
    }
    if name.isEmpty {
      findings.error("yaml.key", at: position, "a key is missing before `:`", fix: "write the key")
      return nil
    }
    return name
  }

  private mutating func resolve(_ name: String, at position: SourcePosition) throws -> ConfigurationNode {
    guard let (node, bytes) = anchors[name] else {
      findings.error(
        "yaml.alias", at: position, "the alias `*\(name.prefix(40))` has no anchor",
        why: "there is no anchor `&\(name.prefix(40))` before it",
        fix: "write the value, or put a text that begins with `*` in quotes")
      return ConfigurationNode(position: position, content: .unreadable, size: 1)
    }
    textBytes += bytes
    try count(node.size + bytes / Self.bytesPerValue, at: position)
    return node
  }

  private mutating func count(_ nodes: Int, at position: SourcePosition) throws {
    nodeCount += nodes
    guard nodeCount <= limit else {
      findings.add(tooManyValues(at: position))
      throw Unreadable()
    }
  }

  private mutating func checkTag(_ tag: String, at position: SourcePosition) {
    if ignoresTags { return }
    switch tag {
    case "", "!", "tag:yaml.org,2002:str", "tag:yaml.org,2002:seq", "tag:yaml.org,2002:map", "tag:yaml.org,2002:int",
      "tag:yaml.org,2002:bool", "tag:yaml.org,2002:float", "tag:yaml.org,2002:null":
      break
    default:
      findings.error(
        "yaml.tag", at: position, "the tag `\(restored(tag))` is not read",
        why: "the configuration has only text, numbers, lists and mappings",
        fix: "remove it, or put a text that begins with `!` in quotes")
    }
  }

  private var start: SourcePosition { SourcePosition(file: source.file, line: 1, column: 1) }

  private func restored(_ text: String) -> String {
    guard text.unicodeScalars.contains(star) else { return text }
    var result = String.UnicodeScalarView()
    for scalar in text.unicodeScalars { result.append(scalar == star ? "*" : scalar) }
    return String(result)
  }

  /// The text that libyaml reads.
  private var bytes: [UInt8] {
    var bytes: [UInt8] = []
    for line in source.lines {
      for scalar in line {
        bytes.append(contentsOf: UTF8.encode(scalar == "*" ? star : scalar) ?? UTF8.encodedReplacementCharacter)
      }
      bytes.append(UInt8(ascii: "\n"))
    }
    return bytes
  }

  /// A character of a private use area that the text does not contain.
  private static func unusedScalar(in lines: [[Unicode.Scalar]]) -> Unicode.Scalar? {
    let used: Set<Unicode.Scalar> = lines.reduce(into: []) { set, line in
      for scalar in line where scalar.value >= 0xF0000 { set.insert(scalar) }
    }
    return (UInt32(0xF0000)...0x10FFFF).lazy.compactMap { Unicode.Scalar($0) }.first { !used.contains($0) }
  }
}

extension Finding {
  /// Whether a ``DocumentReader`` has found a key twice in one mapping.
  package var isOfRepeatedKey: Bool { code == "config.yaml.repeated-key" }
}
