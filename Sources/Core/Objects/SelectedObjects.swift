internal import Synchronization

/// The objects of a snapshot that are wanted back, and their values.
package struct SelectedObjects: Sendable {
  /// One of them.
  struct Object: Sendable, Codable, Hashable {
    var key: SnapshotKey
    /// Nil: its key is not one that Kubernetes writes.
    var object: StoredObject?
    /// How its value is encrypted: `aescbc:v1:key1`; nil: it is not.
    var encryption: String?
    /// Nil: its value cannot be read.
    var metadata: StoredMetadata?
    var ties: [ObjectTie] = []

    /// As ``StoredObject`` has it.
    var kind: String? { object?.group.kind }

    /// Its ties of one sort.
    func ties(_ role: ObjectTie.Role) -> [ObjectTie] { ties.filter { $0.role == role } }

    /// The same, to be written without the references to its owners.
    var withoutOwners: Object {
      var other = self
      other.key.withoutOwners = true
      other.ties.removeAll { $0.role == .owner }
      return other
    }
  }

  /// Why an object is not put back though it was selected.
  enum Reason: String, Sendable, Codable, Hashable, CaseIterable {
    /// The cluster makes such objects itself, and they say how things were.
    case ofCluster
    /// It was being deleted when the snapshot was taken.
    case beingDeleted
    /// It has owners, and was not asked for by its own name.
    case owned
    /// Most of its kind have owners, it cannot be read, and it was not asked for by its own name.
    case unread
    /// Its key had a lease.
    case leased
    /// Its key is not text.
    case notText
  }

  /// By their keys.
  let objects: [Object]
  /// The names of those that are left out.
  let leftOut: [Reason: [String]]
  /// How many were deleted before the snapshot was taken.
  let deleted: Int
  /// By key.
  private let values: [String: SecretBytes]
  private let written = WrittenKeys()

  init(objects: [Object], leftOut: [Reason: [String]], deleted: Int, values: [String: SecretBytes]) {
    (self.objects, self.leftOut, self.deleted, self.values) = (objects, leftOut, deleted, values)
  }

  /// Whether the snapshot has nothing that was selected.
  package var isEmpty: Bool { objects.isEmpty && leftOut.isEmpty }

  /// Why there is nothing, if there once was something.
  package var wasDeleted: Bool { isEmpty && deleted > 0 }

  /// The objects that a plan names, as it wants them written; nil if one of them is not here.
  func objects(at keys: [SnapshotKey]) -> [Object]? {
    let known = Dictionary(objects.map { ($0.key.key, $0) }) { first, _ in first }
    let found = keys.compactMap { key in key.withoutOwners == true ? known[key.key]?.withoutOwners : known[key.key] }
    return found.count == keys.count && keys.allSatisfy { value(for: $0) != nil } ? found : nil
  }

  /// What a key is set to.
  func value(for key: SnapshotKey) -> SecretBytes? {
    key.withoutOwners == true ? withoutOwners(key.key) : values[key.key]
  }

  /// Whether a value is the snapshot's, with or without its owners.
  func has(_ value: [UInt8], at key: String) -> Bool {
    values[key]?.withBytes { $0.elementsEqual(value) } == true
      || withoutOwners(key)?.withBytes { $0.elementsEqual(value) } == true
  }

  private func withoutOwners(_ key: String) -> SecretBytes? {
    guard let value = values[key] else { return nil }
    return value.withBytes { StoredMessage.value($0, withoutMetadata: StoredMetadata.ownersField) }
  }

  /// Whether this run has put a key back. Later changes to it are someone else's.
  func isWritten(_ key: String) -> Bool { written.keys.withLock { $0.contains(key) } }

  /// Remembers that a key is back.
  func noteWritten(_ key: String) { written.keys.withLock { _ = $0.insert(key) } }

  private final class WrittenKeys: Sendable {
    let keys = Mutex<Set<String>>([])
  }
}

extension [String] {
  /// The first ten names, and how many follow.
  var firstTen: String { prefix(10).joined(separator: ", ") + (count > 10 ? " and \(count - 10) more" : "") }
}
