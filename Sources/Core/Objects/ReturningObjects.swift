/// Which of the selected objects come back, given what the cluster has.
struct ReturningObjects {
  typealias Object = SelectedObjects.Object

  /// In the order in which they are written.
  private(set) var objects: [Object] = []
  /// Missing objects that Kubernetes would delete at once, because their account, node or owner is gone.
  private(set) var doomed: [Object] = []
  private var coming: [String: Object]
  private let present: PresentKeys

  init(_ selected: [Object], _ present: PresentKeys) {
    self.present = present
    let missing = selected.filter { !present.contains($0.key.key) }
    coming = Dictionary(missing.map { ($0.key.key, $0) }) { first, _ in first }
    // What is left out may be what another one needs.
    while case let lost = coming.values.filter({ isDoomed($0) }), !lost.isEmpty {
      for object in lost { coming[object.key.key] = nil }
      doomed += lost
    }
    doomed.sort { $0.key.key < $1.key.key }
    objects = ObjectOrder(coming.values.map { losesOwners($0) ? $0.withoutOwners : $0 }).objects
  }

  /// Whether the very object that a tie leads to is there afterwards; nil: one of that name is, and cannot be read.
  func holds(_ tie: ObjectTie) -> Bool? {
    guard let other = coming[tie.key] else { return present.holds(tie) }
    guard let uid = tie.uid else { return true }
    return other.metadata?.uid.map { $0 == uid }
  }

  /// What the object that a tie leads to says afterwards; nil: there is none, or it cannot be read.
  func metadata(at tie: ObjectTie) -> StoredMetadata? { coming[tie.key]?.metadata ?? present.metadata[tie.key] }

  private func isDoomed(_ object: Object) -> Bool {
    if object.ties(.holder).contains(where: { holds($0) == false }) { return true }
    let owners = object.ties(.owner)
    return !owners.isEmpty && !canLoseOwners(object) && owners.allSatisfy { holds($0) == false }
  }

  /// Claims and Secrets are worth more than the reference to an owner.
  private func canLoseOwners(_ object: Object) -> Bool {
    (object.kind == "secrets" || object.kind == "persistentvolumeclaims") && object.metadata?.isMessage == true
  }

  /// Whether no owner is sure to keep it.
  private func losesOwners(_ object: Object) -> Bool {
    let owners = object.ties(.owner)
    guard !owners.isEmpty, canLoseOwners(object) else { return false }
    let risksDisk = object.ties(.volume).contains { holds($0) != false && metadata(at: $0)?.keepsDisk != true }
    return !owners.contains { tie in
      guard holds(tie) == true else { return false }
      guard let owner = coming[tie.key] else { return true }
      // The garbage collector remembers deleted owners by their UIDs, and may delete an owner that has one itself
      // (kubernetes `pkg/controller/garbagecollector/graph_builder.go`, `absentOwnerCache`).
      guard owner.ties(.owner).isEmpty else { return false }
      // The owner counts as missing until its kind is served. The wait for that is a guess, and no disk may depend on it.
      return !(risksDisk && owner.ties(.home).contains { coming[$0.key]?.kind == StoredObject.definitions })
    }
  }
}
