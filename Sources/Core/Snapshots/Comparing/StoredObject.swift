/// An object of Kubernetes, as far as its key in etcd says what it is.
package struct StoredObject: Sendable, Codable, Hashable {
  /// The objects of a kind in a namespace.
  package struct Group: Sendable, Codable, Hashable {
    /// The resource, as kubectl names it: `deployments`, `certificates.cert-manager.io`.
    package var kind: String
    /// Nil if the kind has no namespaces.
    package var namespace: String?
  }

  package var group: Group
  package var name: String

  /// `shop/prices`, or `node-1` if the kind has no namespaces.
  var path: String { (group.namespace.map { $0 + "/" } ?? "") + name }
}

extension StoredObject {
  /// The kind of namespaces themselves.
  static let namespaces = "namespaces"
  /// The kind of definitions of custom resources.
  static let definitions = "customresourcedefinitions.apiextensions.k8s.io"

  init(_ kind: String, _ namespace: String?, _ name: String) {
    self.init(group: Group(kind: kind, namespace: namespace), name: name)
  }

  /// Whether its kind needs a definition. Definitions themselves, and APIService objects, are stored as such kinds are.
  var isCustom: Bool {
    group.kind.contains(".") && group.kind != Self.definitions && !group.kind.hasSuffix(".apiregistration.k8s.io")
  }
}

/// The keys under which a kube-apiserver stores objects: `PREFIX/RESOURCE/NAMESPACE/NAME`, without the namespace if the kind has
/// none (kubernetes `apiserver/pkg/registry/generic/registry/store.go`, `NamespaceKeyFunc`).
package struct ObjectKeys: Sendable {
  /// kube-apiserver's `--etcd-prefix`, with a slash at both ends.
  private let prefix: [UInt8]

  /// Resources that are not stored under their own names (kubernetes `pkg/kubeapiserver/default_storage_factory_builder.go`,
  /// `SpecialDefaultResourcePrefixes`; old versions have `podsecuritypolicies` there).
  private static let resources = [
    "controllers": "replicationcontrollers", "ingress": "ingresses", "minions": "nodes",
    "podsecuritypolicy": "podsecuritypolicies", "services/endpoints": "endpoints", "services/specs": "services",
  ]

  /// Makes a value.
  ///
  /// - Parameter prefix: What the kube-apiserver was given as `--etcd-prefix`; it adds a slash at the front itself.
  package init(prefix: String) {
    let slash = Array("/".utf8)
    self.prefix = slash + prefix.utf8.split(separator: slash[0]).flatMap { Array($0) + slash }
  }

  /// What the keys of objects begin with: `/registry/`.
  package var beginning: String { String(decoding: prefix, as: UTF8.self) }

  /// The object that a key is of; nil if Kubernetes writes no such keys.
  package func object(_ key: UnsafeRawBufferPointer) -> StoredObject? {
    guard key.starts(with: prefix), let path = String(validating: key.dropFirst(prefix.count), as: UTF8.self) else {
      return nil
    }
    var parts = path.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).map {
      String(Substring($0))
    }
    guard parts.count > 1, !parts.contains("") else { return nil }
    var kind = parts.removeFirst()
    if kind.utf8.contains(UInt8(ascii: ".")) {
      // Custom resources, their definitions and APIService objects are stored below their API group, which has a dot
      // (kubernetes `apiserver/pkg/server/options/etcd.go`, `SimpleStorageFactory`).
      guard parts.count > 1 else { return nil }
      kind = "\(parts.removeFirst()).\(kind)"
    } else if kind == "services", parts.count > 1 {
      kind += "/" + parts.removeFirst()
    }
    kind = Self.resources[kind] ?? kind
    switch parts.count {
    case 1: return StoredObject(group: StoredObject.Group(kind: kind, namespace: nil), name: parts[0])
    case 2: return StoredObject(group: StoredObject.Group(kind: kind, namespace: parts[0]), name: parts[1])
    default: return nil
    }
  }

  /// The key that an object has.
  func key(of object: StoredObject) -> String {
    let kind = object.group.kind
    let folder = kind.split(separator: ".", maxSplits: 1).reversed().joined(separator: "/")
    return "\(beginning)\(Self.resources.first { $0.value == kind }?.key ?? folder)/\(object.path)"
  }
}

/// Which objects are wanted.
package struct ObjectFilter: Sendable {
  private let namespaces: Set<String>
  private let kinds: [KindName]

  /// Makes a filter. An empty list lets everything through.
  ///
  /// - Parameters:
  ///   - namespaces: Objects without a namespace are in none of them.
  ///   - kinds: As kubectl takes them: `deployments`, `Deployment`, `deploy`, `certificates.cert-manager.io`.
  package init(namespaces: [String], kinds: [String]) {
    self.namespaces = Set(namespaces)
    self.kinds = kinds.map { KindName($0) }
  }

  /// Whether it lets everything through, also keys that are not those of objects.
  package var isEmpty: Bool { namespaces.isEmpty && kinds.isEmpty }

  /// Whether it lets an object through.
  package func accepts(_ object: StoredObject) -> Bool {
    if !namespaces.isEmpty, !(object.group.namespace.map(namespaces.contains) ?? false) { return false }
    return kinds.isEmpty || kinds.contains { $0.means(object.group.kind) }
  }
}
