internal import QuorateContracts
internal import QuorateReading

extension AnsibleInventory {
  /// An inventory file as the built-in parser reads it.
  struct OwnReading {
    private(set) var groups = AnsibleGroups()
    /// Whether it is what `ansible-inventory --list` prints.
    private(set) var isAnswer = false
    /// Whether it is YAML or JSON.
    let isYAML: Bool
    /// Why only Ansible can read it, as a sentence, and the place that shows it; nil: it could be read.
    private(set) var onlyAnsible: (what: String, place: SourcePosition)?

    /// Reads a file.
    ///
    /// - Parameters:
    ///   - source: The file.
    ///   - limit: The most values that it may have.
    ///   - builder: Receives the errors.
    init(_ source: SourceText, limit: Int, _ builder: inout InventoryBuilder) {
      let start = SourcePosition(file: source.file, line: 1, column: 1)
      isYAML = Self.isYAML(source)
      if source.lines.first?.starts(with: "#!".unicodeScalars) == true {
        onlyAnsible = ("the file is a program that prints an inventory", start)
      } else if source.file.hasSuffix(".toml") {
        onlyAnsible = ("the inventory is written in TOML", start)
      } else if !isYAML {
        var ini = AnsibleINI(source: source)
        ini.read(&builder)
        groups = ini.groups
      } else {
        readYAML(source, limit: limit, &builder)
      }
    }

    private mutating func readYAML(_ source: SourceText, limit: Int, _ builder: inout InventoryBuilder) {
      var reader = DocumentReader(source: source)
      reader.ignoresTags = true
      reader.followsMergeKeys = true
      reader.limit = limit
      reader.fixOfEmpty = "name the inventory's file"
      let root = reader.read()
      builder.findings.merge(reader.findings)
      guard let root else { return }
      var yaml = AnsibleYAML()
      yaml.read(root, &builder)
      groups = yaml.groups
      isAnswer = root["_meta"] != nil
      if let (name, place) = yaml.plugin {
        onlyAnsible = ("the hosts come from Ansible's inventory plugin \(shown(name))", place)
      }
    }

    /// Whether a file is YAML (or JSON): its first significant line opens a document or a bracket, or begins with a
    /// key.
    private static func isYAML(_ source: SourceText) -> Bool {
      if [".yml", ".yaml", ".json"].contains(where: source.file.hasSuffix) { return true }
      if [".ini", ".cfg"].contains(where: source.file.hasSuffix) { return false }
      for line in source.lines {
        var view = String.UnicodeScalarView()
        view.append(contentsOf: line)
        let words = String(view).split { $0 == " " || $0 == "\t" }
        guard let word = words.first, !word.hasPrefix("#"), !word.hasPrefix(";") else { continue }
        return word.hasPrefix("---") || word.hasPrefix("{") || !word.hasPrefix("[") && word.hasSuffix(":")
      }
      return false
    }
  }
}
