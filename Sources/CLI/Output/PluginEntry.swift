internal import QuorateBundle
internal import QuoratePluginDirectory

/// A plugin as one of its kinds, in a list.
struct PluginEntry {
  /// What may be done with it.
  enum State: String {
    case bundled, loadable, shadowed, quarantined, refused
  }

  let name: String
  /// nil: unknown, because its manifest cannot be read.
  let kind: PluginKind?
  let version: String
  let summary: String
  let isolation: String
  var state: State
  /// The reason for the state.
  var why = ""
  var fix = ""
  let found: FoundPlugin?

  /// All plugins, bundled ones first.
  ///
  /// - Parameters:
  ///   - catalog: What was found.
  ///   - arguments: What makes another command find it too.
  static func all(_ catalog: PluginCatalog, arguments: String) -> [PluginEntry] {
    let outside = catalog.plugins.flatMap { plugin -> [PluginEntry] in
      let kinds: [PluginKind?] = plugin.manifest?.kinds.map { $0 } ?? [nil]
      return kinds.map { PluginEntry(plugin, kind: $0, arguments) }
    }
    let bundled = BundledPlugins.all.map(\.descriptor).map { descriptor in
      var entry = PluginEntry(descriptor)
      if let before = catalog.plugin(descriptor.id, as: descriptor.kind) {
        entry.state = .shadowed
        entry.why = "by \(before.path)"
      }
      return entry
    }
    return bundled + outside
  }

  private init(_ descriptor: PluginDescriptor) {
    name = descriptor.id
    kind = descriptor.kind
    version = descriptor.version
    summary = descriptor.summary
    isolation = "linked-in"
    state = .bundled
    found = nil
  }

  private init(_ plugin: FoundPlugin, kind: PluginKind?, _ arguments: String) {
    name = plugin.name
    self.kind = kind
    version = plugin.manifest?.version ?? "-"
    summary = plugin.manifest?.summary ?? ""
    isolation = plugin.manifest?.runs ?? "-"
    found = plugin
    var errors = plugin.findings
    switch plugin.state {
    case .usable:
      errors = plugin.fileFindings
      state = errors.isEmpty ? .loadable : .refused
    case .shadowed(let path):
      state = .shadowed
      why = "by \(path)"
    case .quarantined(let entry):
      state = .quarantined
      why = entry.sentence
      fix = entry.fix(plugin.name, arguments)
    case .refused: state = .refused
    }
    guard state == .refused else { return }
    errors.removeAll { $0.severity != .error }
    why = errors.sentence
    fix = errors.count == 1 ? errors[0].fix : "quorate plugins doctor\(arguments) says what to do about each"
  }

  /// - Parameter isNarrow: Whether the summary gets a line of its own.
  func text(isNarrow: Bool = false) -> String {
    let summary = isNarrow ? "\n" + "    \(summary)".wrapped(to: 80, hanging: 4) : summary
    var lines = [
      "\((kind?.rawValue ?? "-").padded(to: 15)) \(name.padded(to: 16)) \(version.padded(to: 8)) "
        + "\(isolation.padded(to: 10)) \(state.rawValue.padded(to: 11)) \(summary)"
    ]
    if let found { lines.append("    \(found.path)") }
    if !why.isEmpty { lines.append("    " + why.replacing("\n", with: "\n    ")) }
    if !fix.isEmpty { lines.append("    fix: \(fix)") }
    return lines.map { $0.trimmedEnd }.joined(separator: "\n")
  }

  var json: JSONLine {
    JSONLine(
      "plugin",
      [
        ("id", .string(name)), ("kind", .optional(kind?.rawValue)), ("version", .string(version)),
        ("summary", .string(summary)), ("isolation", .string(isolation)), ("state", .string(state.rawValue)),
        ("origin", .string(found?.place.origin.rawValue ?? "bundled")), ("manifest", .optional(found?.path)),
        ("why", .string(why)), ("fix", .string(fix)),
      ])
  }
}

extension PluginManifest {
  /// Where it runs, in one word.
  var runs: String {
    if case .executable = file { return "executable" }
    return isolation.rawValue
  }
}

extension String {
  fileprivate var trimmedEnd: String {
    var text = self
    while text.hasSuffix(" ") { text.removeLast() }
    return text
  }
}
