public import QuoratePlan

/// A YAML file of another kind than a cluster's configuration, read the same way: by a description, with the place of
/// everything, and every fault at once. `${…}` is text in it: it takes nothing from elsewhere.
public struct SettingsDocument: Sendable {
  /// Its content; nil if it is not a mapping. Faulty parts are left out.
  public let value: SettingsValue?
  /// Its faults, in the order of the text.
  public let findings: [Finding]
  /// The place of each part.
  public let positions: ConfigurationPositions

  /// Reads a file's bytes.
  ///
  /// - Parameters:
  ///   - file: The file's name, for positions.
  ///   - bytes: UTF-8.
  ///   - description: The allowed content.
  ///   - limit: The most bytes that are read.
  ///   - fixOfEmpty: What to do about a file with nothing in it.
  public init(
    file: String, bytes: [UInt8], as description: SchemaObject, limit: Int = 1 << 20, fixOfEmpty: String
  ) {
    var findings = FindingCollector()
    var decoded: SettingsValue?
    var positions = ConfigurationPositions()
    if let source = SourceText(file: file, bytes: bytes, limit: limit, findings: &findings) {
      var reader = DocumentReader(source: source)
      reader.fixOfEmpty = fixOfEmpty
      let root = reader.read()
      findings.merge(reader.findings)
      if let root {
        let nothing = OutsideSources(
          variable: { _ in nil }, variableNames: { [] }, file: { _ in .failure(.init(what: "which is not read")) })
        var decoder = SettingsDecoder(
          schema: ConfigurationSchema(of: description), mode: .whole,
          outside: OutsideValues(nothing, baseFolder: "/", homeFolder: nil))
        decoder.readsReferences = false
        decoded = decoder.decode(root, as: .object(description), at: "", place: root.position)
        findings.merge(decoder.findings)
        positions = decoder.positions
      }
    }
    value = decoded
    self.findings = findings.ordered
    self.positions = positions
  }

  /// The keys of a mapping in the order in which they are written.
  ///
  /// - Parameters:
  ///   - mapping: The mapping.
  ///   - path: Its path; empty: the file itself.
  public func keys(of mapping: SettingsValue, at path: String) -> [String] {
    let names = (mapping.object ?? [:]).keys.map { name -> (name: String, line: Int, column: Int) in
      let place = positions.keys[ConfigurationPositions.path(path, name)]
      return (name, place?.line ?? 0, place?.column ?? 0)
    }
    return names.sorted { ($0.line, $0.column, $0.name) < ($1.line, $1.column, $1.name) }.map(\.name)
  }
}

extension ConfigurationPositions {
  /// The path of a key's value: `a.b`, or `a["b c"]` if the key is not a plain word.
  public static func path(_ parent: String, key: String) -> String { path(parent, key) }
}
