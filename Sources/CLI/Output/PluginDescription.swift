internal import QuorateConfiguration
internal import QuorateBundle
internal import QuoratePluginDirectory
internal import QuoratePluginHost

/// All that is known of one plugin.
struct PluginDescription {
  private let name: String
  private let version: String
  private let kinds: [PluginKind]
  private let summary: String
  private let settings: SchemaObject
  private let found: FoundPlugin?
  /// What it says of itself; nil: it was not asked, or did not answer.
  var identity: PluginIdentity?
  /// The lock file whose sums it has; nil: there is none.
  var lock: String?
  /// Whether nothing uses it and the lock file does not have it: then it is not loaded, nor asked.
  var isUnused = false

  init(bundled plugin: PluginDescriptor) {
    name = plugin.id
    version = plugin.version
    kinds = [plugin.kind]
    summary = plugin.summary
    settings = plugin.settings
    found = nil
  }

  init(_ plugin: FoundPlugin) {
    name = plugin.name
    version = plugin.manifest?.version ?? "-"
    kinds = plugin.manifest?.kinds ?? []
    summary = plugin.manifest?.summary ?? ""
    settings = plugin.manifest?.settings ?? SchemaObject()
    found = plugin
  }

  var text: String {
    let names = kinds.map(\.rawValue).joined(separator: ", ")
    var lines = ["\(name) \(version)\(names.isEmpty ? "" : " (\(names))")\(summary.isEmpty ? "" : ": \(summary)")"]
    for (title, value) in facts { lines.append("  \(title.padded(to: 10)) \(value)") }
    if !settings.keys.isEmpty { lines.append("  settings") }
    for key in settings.keys.flatMap({ $0.withParts() }) {
      var words = [key.type.phrase]
      if key.isRequired { words.append("required") }
      if key.isSecret { words.append("secret") }
      if let value = key.defaultText { words.append("default \(value)") }
      lines.append("    \(key.name.padded(to: 18)) \(words.joined(separator: ", "))")
      if !key.summary.isEmpty { lines.append("      \(key.summary)") }
    }
    return lines.joined(separator: "\n")
  }

  private var facts: [(String, String)] {
    guard let found else { return [("from", "quorate itself: it is built in")] }
    var facts = [("manifest", "\(found.path) (\(found.place.origin.phrase))")]
    if let path = found.filePath, let manifest = found.manifest {
      if case .library = manifest.file { facts.append(("library", path)) } else { facts.append(("executable", path)) }
      facts.append(("runs", Self.confinement(manifest)))
      facts.append(("contract", "\(manifest.abi)"))
    }
    if isUnused, let lock { facts.append(("not asked", "\(lock) does not have it, and nothing uses it")) }
    if let identity {
      let kinds = identity.kinds.map(\.rawValue).joined(separator: ", ")
      facts.append(
        ("says", "\(identity.id) \(identity.version) (\(kinds)), ABI \(identity.abiMajor).\(identity.abiMinor)"))
      if let lowest = identity.lowestHost { facts.append(("needs", "quorate \(lowest) or newer")) }
      facts.append(("sums", lock.map { "in \($0)" } ?? "not kept: there is no \(PluginLock.fileName)"))
    }
    return facts
  }

  private static func confinement(_ manifest: PluginManifest) -> String {
    if manifest.isolation == .inProcess { return "in quorate's own process" }
    let limits = manifest.limits
    let programs =
      !manifest.mayStartPrograms
      ? "starts no programs"
      : manifest.mayGainPrivileges ? "may start programs, sudo too" : "may start programs, sudo does not work"
    return
      "in its own process: \(programs), at most \(limits.memoryBytes >> 20) MiB and \(limits.openFiles) files, "
      + "\(limits.answer.components.seconds) s for an answer"
  }

  var json: JSONLine {
    JSONLine(
      "plugin",
      [
        ("id", .string(name)), ("version", .string(version)), ("kinds", .strings(kinds.map(\.rawValue))),
        ("summary", .string(summary)), ("origin", .string(found?.place.origin.rawValue ?? "bundled")),
        ("manifest", .optional(found?.path)), ("file", .optional(found?.filePath)),
        ("isolation", .string(found == nil ? "linked-in" : found?.manifest?.runs ?? "-")),
        ("contract", .optional(found?.manifest.map { "\($0.abi)" })), ("limits", limitsJSON),
        ("identity", identityJSON), ("lock", .optional(lock)),
        (
          "settings",
          .list(
            settings.keys.flatMap { $0.withParts() }.map { key in
              .object([
                ("name", .string(key.name)), ("type", .string(key.type.phrase)), ("words", .strings(key.type.words)),
                ("required", .boolean(key.isRequired)), ("secret", .boolean(key.isSecret)),
                ("default", .optional(key.defaultText)), ("summary", .string(key.summary)),
              ])
            })
        ),
      ])
  }

  /// What it may do; null if nothing limits it.
  private var limitsJSON: JSONLine.Value {
    guard let manifest = found?.manifest else { return .null }
    let answer: (String, JSONLine.Value) = ("answerSeconds", .integer(Int(manifest.limits.answer.components.seconds)))
    guard manifest.isolation == .child else { return .object([answer]) }
    return .object([
      answer, ("memoryMiB", .integer(Int(manifest.limits.memoryBytes >> 20))),
      ("openFiles", .integer(Int(manifest.limits.openFiles))),
      ("mayStartPrograms", .boolean(manifest.mayStartPrograms)),
      ("mayGainPrivileges", .boolean(manifest.mayGainPrivileges)),
    ])
  }

  private var identityJSON: JSONLine.Value {
    guard let identity else { return .null }
    return .object([
      ("id", .string(identity.id)), ("version", .string(identity.version)),
      ("kinds", .strings(identity.kinds.map(\.rawValue))),
      ("abi", .string("\(identity.abiMajor).\(identity.abiMinor)")), ("lowestHost", .optional(identity.lowestHost)),
    ])
  }
}

extension SchemaKey {
  /// The key, and those of the mappings below it, by their paths: `proxy.url`, `hosts[].name`.
  fileprivate func withParts() -> [SchemaKey] {
    let (parts, between) = type.parts
    return [self]
      + parts.flatMap { $0.withParts() }.map { part in
        var part = part
        part.name = name + between + part.name
        return part
      }
  }
}

extension SchemaType {
  /// The keys of the mapping, or of the mappings in the list; and what comes before them in a path.
  fileprivate var parts: (keys: [SchemaKey], between: String) {
    switch self {
    case .object(let object): (object.keys, ".")
    case .list(let element): (element.parts.keys, "[]" + element.parts.between)
    default: ([], "")
    }
  }

  /// The allowed words; empty: any text is allowed.
  fileprivate var words: [String] { if case .oneOf(let words) = self { words } else { [] } }
}
