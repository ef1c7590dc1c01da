internal import QuoratePlan
internal import QuorateReading

/// The file that etcd reads with `--config-file`, as the flags that say the same. With such a file, etcd ignores its
/// arguments and its environment.
///
/// Source: etcd `server/embed/config.go` (`configYAML`, `securityConfig`).
enum EtcdConfigurationFile {
  /// The flags in a file; nil if it is not a YAML mapping.
  static func flags(in text: String) -> [String: String]? {
    var findings = FindingCollector()
    guard let source = SourceText(file: "", bytes: Array(text.utf8), findings: &findings) else { return nil }
    var reader = DocumentReader(source: source)
    reader.followsMergeKeys = true
    guard let entries = reader.read()?.entries, !reader.findings.hasErrors else { return nil }
    var flags: [String: String] = [:]
    for entry in entries {
      guard let side = ["client-transport-security": "client", "peer-transport-security": "peer"][entry.key] else {
        flags[entry.key] = value(entry)
        continue
      }
      for inner in entry.value.entries ?? [] { flags[flag(inner.key, of: side)] = value(inner) }
    }
    return flags
  }

  /// The flag for a key under `client-transport-security` or `peer-transport-security`.
  private static func flag(_ key: String, of side: String) -> String {
    key.hasPrefix("allowed-") ? "\(side)-cert-\(key)" : side == "peer" ? "peer-\(key)" : key
  }

  /// A value as a flag takes it; nil: it is empty.
  private static func value(_ entry: ConfigurationNode.Entry) -> String? {
    var text = entry.value.text ?? ""
    if case .list(let elements) = entry.value.content { text = elements.compactMap(\.text).joined(separator: ",") }
    switch EtcdFlagTable.flags.first(where: { $0.name == entry.key })?.value {
    case .duration?, .interval?:
      // The file has nanoseconds.
      if let count = Int64(text) {
        return count.isMultiple(of: 1_000_000_000) ? "\(count / 1_000_000_000)s" : "\(count)ns"
      }
    case .boolean?:
      // etcd reads YAML 1.1.
      if ["y", "yes", "on"].contains(text.lowercased()) { return "true" }
      if ["n", "no", "off"].contains(text.lowercased()) { return "false" }
    default: break
    }
    return text.isEmpty ? nil : text
  }
}
