/// Another object that matters to one that is put back.
struct ObjectTie: Sendable, Codable, Hashable {
  /// What the other one is to it.
  enum Role: Sendable, Codable, Hashable {
    /// Its namespace, or the definition of its kind. A kube-apiserver does not show objects without a definition, and
    /// accepts no changes in a missing namespace.
    case home
    /// Kubernetes deletes it if none of these exists.
    case owner
    /// The account of a token, the node of a pod: Kubernetes deletes it if that does not exist.
    case holder
    /// The claim of a volume: Kubernetes runs the volume's reclaim policy if that does not exist.
    case claim
    /// The volume of a claim, which is lost without it.
    case volume
  }

  var role: Role
  var key: String
  /// How `--only` takes it: `namespaces/shop`.
  var name: String
  /// Nil: any object of that name will do.
  var uid: String?

  /// Whether the other one must be there from the moment that this one is.
  var comesFirst: Bool { role != .home && role != .volume }

  /// All that an object is tied to.
  static func all(
    of object: StoredObject, _ metadata: StoredMetadata?, keys: ObjectKeys, definitions: [KindDefinition]
  ) -> [ObjectTie] {
    var ties: [ObjectTie] = []
    func add(_ role: Role, _ other: StoredObject, uid: String? = nil) {
      let name = EtcdGateway.printable("\(other.group.kind)/\(other.path)")
      ties.append(ObjectTie(role: role, key: keys.key(of: other), name: name, uid: uid))
    }
    let namespace = object.group.namespace
    if let namespace { add(.home, StoredObject(StoredObject.namespaces, nil, namespace)) }
    if object.isCustom { add(.home, StoredObject(StoredObject.definitions, nil, object.group.kind)) }
    for owner in metadata?.owners ?? [] {
      let group = (owner.apiVersion ?? "").split(separator: "/").dropLast().joined()
      let kind = KindName.stored(owner.kind ?? "", group: group, definitions: definitions)
      // The reference does not say whether the owner's kind has namespaces.
      if let namespace { add(.owner, StoredObject(kind, namespace, owner.name ?? ""), uid: owner.uid) }
      add(.owner, StoredObject(kind, nil, owner.name ?? ""), uid: owner.uid)
    }
    if let partner = metadata?.partner {
      let roles: [String: Role] = ["persistentvolumeclaims": .claim, "persistentvolumes": .volume]
      add(roles[partner.object.group.kind] ?? .holder, partner.object, uid: partner.uid)
    }
    return ties
  }
}
