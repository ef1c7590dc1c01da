internal import QuoratePlan

/// The hosts that an environment has besides those of the file it is laid over.
struct AddedHosts {
  /// The environment.
  var environment: String
  /// How many hosts it adds.
  var count: Int
  /// How many the file has without it.
  var base: Int
  /// Whether it lays nothing over any of the file's: then its hosts were most likely to be the only ones.
  var isApart: Bool
  /// The place of its list.
  var position: SourcePosition

  /// Compares names. Nil if the environment adds none, or if its hosts replace those of the file.
  init?(of environment: ConfigurationNode, named name: String, to root: ConfigurationNode) {
    guard let entry = environment["hosts"], !Self.replaced(by: environment).contains("hosts") else { return nil }
    let base = Self.names(root["spec"]?.value["hosts"]?.value)
    let own = Self.names(entry.value)
    let new = own.filter { !base.contains($0) }
    guard !base.isEmpty, !new.isEmpty else { return nil }
    self.environment = name
    count = new.count
    self.base = base.count
    isApart = new.count == own.count
    position = entry.keyPosition
  }

  /// The lists that replace those of the file: those named under `replace` that exist.
  static func replaced(by environment: ConfigurationNode) -> Set<String> {
    guard case .list(let elements)? = environment["replace"]?.value.content else { return [] }
    return Set(elements.compactMap(\.text)).filter { environment[$0]?.value.isNull == false }
  }

  /// `the environment `lab` adds 3 hosts to the 3 of `spec.hosts``.
  var sentence: String {
    "the environment \(shown(environment)) adds \(count == 1 ? "1 host" : "\(count) hosts") to the \(base) of `spec.hosts`"
  }

  private static func names(_ node: ConfigurationNode?) -> Set<String> {
    guard case .list(let elements)? = node?.content else { return [] }
    return Set(elements.compactMap { $0["name"]?.value.text })
  }
}
