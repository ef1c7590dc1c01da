/// Collects the selected objects of a snapshot, with their values, as its revisions pass in any order.
package struct ObjectCollector: Sendable {
  /// What the latest revision of a key says.
  private struct Latest<Value: Sendable>: Sendable {
    var revision: (main: Int64, sub: Int64)
    /// Nil: the key was deleted, or its value cannot be read.
    var value: Value?
  }

  private struct Entry {
    var match: ObjectSelection.Match
    var value: SecretBytes
    var hasLease: Bool
  }

  /// How many bytes of values are kept at most. Single objects or a namespace are a fraction of that.
  private static let limit = 512 << 20

  private let selected: SelectedKeys
  private let selection: ObjectSelection
  private var entries: [[UInt8]: Latest<Entry>] = [:]
  private var size = 0
  /// All custom kinds, and whether each Service has a selector, by path. They need not be selected to matter.
  private var kinds: [String: Latest<KindDefinition>] = [:]
  private var selectors: [String: Latest<Bool>] = [:]

  private init(_ selection: ObjectSelection, definitions: [KindDefinition]) {
    (self.selection, selected) = (selection, SelectedKeys(selection, definitions: definitions))
  }

  /// Selects objects from a snapshot.
  ///
  /// - Parameter read: Adds all revisions of the snapshot to a collector. It is called a second time if a kind has a name
  ///   that only its definition explains, such as a short one.
  /// - Throws: ``RunFailure`` if the objects are too many, or a name means several kinds; and what `read` throws.
  package static func select(
    _ selection: ObjectSelection, read: (ObjectCollector) async throws(RunFailure) -> ObjectCollector
  ) async throws(RunFailure) -> SelectedObjects {
    var collector = try await read(ObjectCollector(selection, definitions: []))
    let informed = ObjectCollector(selection, definitions: collector.definitions)
    if informed.selected.kinds != collector.selected.kinds { collector = try await read(informed) }
    return try collector.finish()
  }

  private var definitions: [KindDefinition] { kinds.values.compactMap(\.value) }

  /// Adds a change of a key.
  package mutating func add(_ revision: StoredRevision) {
    guard size <= Self.limit else { return }
    let object = selected.keys.object(revision.key)
    if let object, object.group.kind == StoredObject.definitions {
      Self.note(revision, in: &kinds[object.path]) { KindDefinition(revision.value) }
    } else if let object, object.group.kind == "services" {
      Self.note(revision, in: &selectors[object.path]) { StoredMetadata(revision.value, kind: "services")?.hasSelector }
    }
    guard let match = selected.match(revision.key, object) else { return }
    let key = Array(revision.key)
    size -= entries[key]?.value?.value.count ?? 0
    Self.note(revision, in: &entries[key]) {
      Entry(match: match, value: SecretBytes(revision.value), hasLease: revision.hasLease)
    }
    size += entries[key]?.value?.value.count ?? 0
  }

  private static func note<Value>(_ revision: StoredRevision, in latest: inout Latest<Value>?, _ read: () -> Value?) {
    if let latest, latest.revision >= revision.revision { return }
    latest = Latest(revision: revision.revision, value: revision.isDeletion ? nil : read())
  }

  /// Several events are counted and not named: they would crowd out all other names.
  private static func names(of objects: [(name: String, isEvent: Bool)]) -> [String] {
    let events = objects.count(where: \.isEvent)
    guard events > 1 else { return objects.map(\.name).sorted() }
    return objects.filter { !$0.isEvent }.map(\.name).sorted() + ["\(events) events"]
  }

  private func finish() throws(RunFailure) -> SelectedObjects {
    guard size <= Self.limit else {
      throw RunFailure(
        code: "restore.too-much", what: "\(selection.text) selects more than \(Self.limit >> 20) MiB of objects",
        why: "they are kept in memory until they are put back",
        fix: "select less at a time, or restore the whole cluster: quorate restore FILE")
    }
    let definitions = definitions
    var objects: [SelectedObjects.Object] = []
    var leftOut: [SelectedObjects.Reason: [(name: String, isEvent: Bool)]] = [:]
    var values: [String: SecretBytes] = [:]
    for (bytes, latest) in entries {
      guard let entry = latest.value else { continue }
      let object = bytes.withUnsafeBytes { selected.keys.object($0) }
      let text = String(validating: bytes, as: UTF8.self)
      let name = EtcdGateway.printable(
        object.map { "\($0.group.kind) \($0.path)" } ?? text ?? String(decoding: bytes, as: UTF8.self))
      let isEvent = object?.group.kind == "events"
      guard let text else {
        leftOut[.notText, default: []].append((name, isEvent))
        continue
      }
      var metadata: StoredMetadata?
      if let object { metadata = entry.value.withBytes { StoredMetadata($0, kind: object.group.kind) } }
      if let reason = object.flatMap({ reason(toLeaveOut: $0, metadata, entry.match) }) {
        leftOut[reason, default: []].append((name, isEvent))
      } else if entry.hasLease {
        leftOut[.leased, default: []].append((name, isEvent))
      } else {
        objects.append(
          SelectedObjects.Object(
            key: SnapshotKey(key: text, name: name, revision: latest.revision.main, bytes: entry.value.count),
            object: object, encryption: entry.value.encryption, metadata: metadata,
            ties: object.map { ObjectTie.all(of: $0, metadata, keys: selected.keys, definitions: definitions) } ?? []))
        values[text] = entry.value
      }
    }
    if let (word, kinds) = selected.ambiguity(among: objects.compactMap(\.object)) {
      throw RunFailure(
        code: "restore.ambiguous", what: "\(word) is the name of \(kinds.count) kinds",
        why: "the snapshot has such objects of \(EtcdGateway.printable(kinds.joined(separator: " and of ")))",
        fix: "write the one that you mean in full, with its group")
    }
    return SelectedObjects(
      objects: objects.sorted { $0.key.key < $1.key.key }, leftOut: leftOut.mapValues(Self.names),
      deleted: entries.values.count { $0.value == nil }, values: values)
  }

  private func reason(
    toLeaveOut object: StoredObject, _ metadata: StoredMetadata?, _ match: ObjectSelection.Match
  ) -> SelectedObjects.Reason? {
    let kind = object.group.kind
    if isOfCluster(object) { return .ofCluster }
    guard let metadata else { return match != .named && Self.mostlyOwned.contains(kind) ? .unread : nil }
    if metadata.isBeingDeleted { return .beingDeleted }
    if metadata.owners.isEmpty { return nil }
    if kind == "pods" { return .ofCluster }
    // A controller would make an empty disk and a new password. But the claim of a pod is meant to end with it.
    let isUnique =
      kind == "secrets" || kind == "persistentvolumeclaims" && !metadata.owners.contains { $0.kind == "Pod" }
    return isUnique || match == .named ? nil : .owned
  }

  /// Whether components of Kubernetes keep it up to date themselves.
  private func isOfCluster(_ object: StoredObject) -> Bool {
    switch object.group.kind {
    // The controller manager puts one into every namespace.
    case "configmaps": object.name == "kube-root-ca.crt"
    // `default/kubernetes` has no selector, and the kube-apiservers write their own addresses there.
    case "endpoints": object.path == "default/kubernetes" || selectors[object.path]?.value == true
    case "endpointslices": object.path == "default/kubernetes"
    case "csinodes", "events", "ipaddresses", "leases", "masterleases", "nodes", "peerserverleases", "ranges",
      "volumeattachments":
      true
    default: false
    }
  }

  /// Kinds whose objects are seldom made by people.
  private static let mostlyOwned: Set<String> = ["controllerrevisions", "endpointslices", "pods", "replicasets"]
}

extension SecretBytes {
  /// How a kube-apiserver has encrypted it: the text after `k8s:enc:`, up to the name of the key (kubernetes
  /// `apiserver/pkg/server/options/encryptionconfig/config.go`). None of that is secret.
  fileprivate var encryption: String? {
    withBytes { bytes in
      let parts = bytes.prefix(256).split(separator: UInt8(ascii: ":"), maxSplits: 5, omittingEmptySubsequences: false)
      guard parts.count == 6, parts[0].elementsEqual("k8s".utf8), parts[1].elementsEqual("enc".utf8) else { return nil }
      return EtcdGateway.printable(parts[2...4].map { String(decoding: $0, as: UTF8.self) }.joined(separator: ":"))
    }
  }
}
