/// Which objects of a snapshot are wanted back.
package struct ObjectSelection: Sendable, Codable, Hashable {
  /// How a key was asked for.
  enum Match: Sendable {
    /// By its own name.
    case named
    /// With others.
    case among
  }

  /// Keys as in etcd, `/registry/configmaps/shop/prices`, or objects, `configmaps/shop/prices`. One that ends with a
  /// slash means everything below it.
  let names: [String]
  /// Namespaces, each with all that is in it.
  let namespaces: [String]
  /// kube-apiserver's `--etcd-prefix`.
  let prefix: String

  /// Makes a selection.
  package init(names: [String], namespaces: [String] = [], prefix: String = "/registry") {
    (self.names, self.namespaces, self.prefix) = (names, namespaces, prefix)
  }

  /// Its fault, as a sentence; nil: none.
  package var fault: String? {
    if names.isEmpty && namespaces.isEmpty { return "it names nothing" }
    if (names + namespaces).contains("") { return "a name is empty" }
    for name in names {
      if name.hasSuffix("/"), ObjectKeys(prefix: prefix).beginning.hasPrefix(name) {
        return "\(name) is everything that Kubernetes has; `quorate restore FILE` restores that"
      }
      if !name.contains("/") { return "\(name) is only a kind: name KIND/NAMESPACE/NAME, or \(name)/ for all of them" }
    }
    return namespaces.first { $0.contains("/") }.map { "\($0) is not the name of a namespace" }
  }

  /// The selection as the user gave it.
  package var text: String {
    (names.map { "--only \($0)" } + namespaces.map { "--namespace \($0)" }).joined(separator: " ")
  }
}

/// Tells which keys are selected.
struct SelectedKeys: Sendable {
  /// What one `--only` asks for.
  private struct Wanted {
    let word: String
    let kind: KindName
    let rest: String

    func match(_ object: StoredObject) -> ObjectSelection.Match? {
      let path = object.path
      guard path.hasPrefix(rest), kind.means(object.group.kind) else { return nil }
      return path == rest ? .named : rest.isEmpty || rest.hasSuffix("/") ? .among : nil
    }
  }

  let keys: ObjectKeys
  private let plain: [[UInt8]]
  private let objects: [Wanted]
  private let namespaces: Set<String>

  /// - Parameter definitions: The custom kinds, as far as they are known.
  init(_ selection: ObjectSelection, definitions: [KindDefinition]) {
    keys = ObjectKeys(prefix: selection.prefix)
    plain = selection.names.filter { $0.hasPrefix("/") }.map { Array($0.utf8) }
    objects = selection.names.filter { !$0.hasPrefix("/") }.map { name in
      let word = String(name.prefix { $0 != "/" })
      return Wanted(
        word: word, kind: KindName(word, definitions: definitions), rest: String(name.dropFirst(word.count + 1)))
    }
    namespaces = Set(selection.namespaces)
  }

  /// The kinds that are asked for.
  var kinds: [KindName] { objects.map(\.kind) }

  /// How a key was asked for; nil: it was not.
  ///
  /// - Parameter object: The object that it is of.
  func match(_ key: UnsafeRawBufferPointer, _ object: StoredObject?) -> ObjectSelection.Match? {
    var isAmong = false
    for wanted in plain where key.starts(with: wanted) {
      if key.count == wanted.count { return .named }
      if wanted.last == UInt8(ascii: "/") { isAmong = true }
    }
    guard let object else { return isAmong ? .among : nil }
    for wanted in objects {
      guard let match = wanted.match(object) else { continue }
      if match == .named { return .named }
      isAmong = true
    }
    let namespace = object.group.kind == StoredObject.namespaces ? object.name : object.group.namespace
    return isAmong || namespace.map(namespaces.contains) == true ? .among : nil
  }

  /// The first word that has selected objects of several kinds, and these kinds.
  func ambiguity(among found: [StoredObject]) -> (word: String, kinds: [String])? {
    for wanted in objects {
      let kinds = Set(found.filter { wanted.match($0) != nil }.map(\.group.kind))
      if kinds.count > 1 { return (wanted.word, kinds.sorted()) }
    }
    return nil
  }
}
