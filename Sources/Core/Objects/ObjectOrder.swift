/// The order in which objects are written, and which of them in one transaction. Controllers act on each object the
/// moment that it is there: they make what it lacks, and delete it if its owner or account is missing.
struct ObjectOrder {
  typealias Object = SelectedObjects.Object

  /// An object's place, unless it must follow another.
  private struct Rank: Comparable {
    var turn: Turn
    var namespace: String
    var isEncryptedSecret: Bool
    var key: String

    init(_ object: Object) {
      isEncryptedSecret = object.kind == "secrets" && object.encryption != nil
      // It may have an owner, and that is most often a custom resource.
      turn = isEncryptedSecret ? .custom : Turn(object.object)
      (namespace, key) = (object.object?.group.namespace ?? "", object.key.key)
    }

    static func < (one: Rank, other: Rank) -> Bool {
      (one.turn, one.namespace, one.isEncryptedSecret ? 1 : 0, one.key)
        < (other.turn, other.namespace, other.isEncryptedSecret ? 1 : 0, other.key)
    }
  }

  /// Controllers fill a new namespace with accounts, ConfigMaps and roles of their own, so the old ones are there before it.
  private enum Turn: Comparable {
    case definitions, accounts, settings, namespaces, claims, others, workloads, custom

    init(_ object: StoredObject?) {
      switch object?.group.kind ?? "" {
      case StoredObject.definitions: self = .definitions
      case "serviceaccounts": self = .accounts
      case "configmaps", "rolebindings", "roles", "secrets": self = .settings
      case StoredObject.namespaces: self = .namespaces
      case "persistentvolumeclaims": self = .claims
      case "cronjobs", "daemonsets", "deployments", "jobs", "pods", "replicasets", "replicationcontrollers",
        "statefulsets":
        self = .workloads
      default: self = object?.isCustom == true ? .custom : .others
      }
    }
  }

  /// How many objects of one kind a transaction has at most. They get the same revision. A watcher that a kube-apiserver
  /// drops for being slow goes on after that revision, and it has room for 10 events at least (kubernetes
  /// `apiserver/pkg/storage/cacher/watch_cache.go`, `minWatchChanSize`).
  private static let mostOfAKind = 10
  /// How many bytes it has at most, unless one object has more. etcd takes 1.5 MiB by default (`--max-request-bytes`).
  private static let mostBytes = 1 << 20

  /// Objects that should appear together: an owner and what it owns, an account and its tokens, a claim and its volume.
  private var groups: [[Object]] = []

  init(_ objects: [Object]) {
    let known = Dictionary(objects.map { ($0.key.key, $0) }) { first, _ in first }
    // The ranks of all that an object follows, and its own.
    var paths: [String: [Rank]] = [:]
    func path(of object: Object, depth: Int = 0) -> [Rank] {
      if let path = paths[object.key.key] { return path }
      // Objects may own each other.
      paths[object.key.key] = [Rank(object)]
      let leaders = depth < 16 ? object.ties.filter(\.comesFirst).compactMap { known[$0.key] } : []
      let last = leaders.map { path(of: $0, depth: depth + 1) }.max { $0.lexicographicallyPrecedes($1) }
      let found = (last ?? []) + [Rank(object)]
      paths[object.key.key] = found
      return found
    }
    let placed = objects.sorted { $0.key.key < $1.key.key }.map { (object: $0, path: path(of: $0)) }
    let unclear = Set(objects.map { Rank($0) }.filter(\.isEncryptedSecret).map(\.namespace))
    var current: Rank?
    for (object, path) in placed.sorted(by: { $0.path.lexicographicallyPrecedes($1.path) }) {
      var group = path[0]
      // Nobody knows which custom resource an encrypted Secret belongs to, so it goes with all of its namespace.
      if group.turn == .custom, unclear.contains(group.namespace) { (group.isEncryptedSecret, group.key) = (true, "") }
      if group != current { groups.append([]) }
      groups[groups.count - 1].append(object)
      current = group
    }
  }

  /// All of them, in order.
  var objects: [Object] { groups.flatMap(\.self) }

  /// A group each, or a part of one that is too large.
  var transactions: [[Object]] {
    groups.flatMap { group -> [[Object]] in
      var parts: [[Object]] = []
      var part: [Object] = []
      for object in group {
        let bytes = (part + [object]).reduce(0) { $0 + $1.key.bytes + 2 * $1.key.key.utf8.count }
        let alike = part.count { $0.kind == object.kind }
        if !part.isEmpty,
          bytes > Self.mostBytes || alike == Self.mostOfAKind || part.count == EtcdTransaction.mostOperations
        {
          parts.append(part)
          part = []
        }
        part.append(object)
      }
      return parts + [part]
    }
  }
}
