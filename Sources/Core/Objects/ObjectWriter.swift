/// Writes objects into a running cluster, and looks whether they stay.
///
/// Each transaction writes nothing if one of its keys exists. So a value written by someone else is never lost, and it is
/// safe to begin again after a lost answer.
struct ObjectWriter {
  typealias Object = SelectedObjects.Object

  /// How long controllers get to delete what they do not accept.
  static let patience = Duration.seconds(5)

  private let selected: SelectedObjects
  private let objects: [Object]
  private let clock: RunClock
  /// Objects that somebody else has created since the plan was made.
  private(set) var occupied: [Object] = []
  /// Objects that were not written, because they belong to one of those.
  private(set) var withheld: [Object] = []
  /// Objects that were written, and deleted again.
  private(set) var deleted: [Object] = []

  init(_ objects: [Object], of selected: SelectedObjects, clock: RunClock) {
    (self.objects, self.selected, self.clock) = (objects, selected, clock)
  }

  /// How many were written and not deleted again.
  var back: Int { objects.count { selected.isWritten($0.key.key) } - deleted.count }

  /// Whether it has come to all of them.
  var isThrough: Bool { back + deleted.count + occupied.count + withheld.count == objects.count }

  /// Writes what this run has not written yet.
  mutating func write(by client: any EtcdAccess, until stop: StopSignal) async throws(EtcdError) {
    var hasNewKinds = false
    for transaction in ObjectOrder(objects).transactions where !stop.isRequested {
      let rest = transaction.filter { !selected.isWritten($0.key.key) }
      guard let first = rest.first else { continue }
      let isDefinition = first.kind == StoredObject.definitions
      // Until the kube-apiservers serve a kind, an owner of that kind counts as missing.
      if hasNewKinds, !isDefinition { await clock.pause(.seconds(2)) }
      hasNewKinds = isDefinition
      try await write(together: rest, by: client, until: stop)
    }
  }

  private mutating func write(
    together objects: [Object], by client: any EtcdAccess, until stop: StopSignal
  ) async throws(EtcdError) {
    var rest = objects
    while !stop.isRequested {
      var refused = Set((occupied + withheld).map(\.key.key))
      for object in rest where !refused.contains(object.key.key) {
        guard object.ties.contains(where: { $0.comesFirst && refused.contains($0.key) }) else { continue }
        refused.insert(object.key.key)
        withheld.append(object)
      }
      rest = rest.filter { !refused.contains($0.key.key) && !selected.isWritten($0.key.key) }
      guard !rest.isEmpty else { return }
      let puts = rest.compactMap { object in
        selected.value(for: object.key).map { EtcdTransaction.Operation.put($0, at: Array(object.key.key.utf8)) }
      }
      let conditions = rest.map { EtcdTransaction.Condition.absent(Array($0.key.key.utf8)) }
      if try await client.transaction(EtcdTransaction(when: conditions, puts)).succeeded {
        for object in rest { selected.noteWritten(object.key.key) }
        return
      }
      for (object, pair) in zip(rest, try await PresentKeys.pairs(of: rest.map(\.key.key)[...], by: client)) {
        guard let pair else { continue }
        // This run has put it there, or one that was killed. A controller may have changed its status since.
        let uid = Self.metadata(of: pair, object)?.uid
        if selected.has(pair.value, at: object.key.key) || uid != nil && uid == object.metadata?.uid {
          selected.noteWritten(object.key.key)
        } else {
          occupied.append(object)
        }
      }
    }
  }

  /// Waits for the controllers, and finds out which objects of Kubernetes they have deleted.
  mutating func lookAgain(by client: any EtcdAccess) async throws(EtcdError) {
    let written = objects.filter { $0.object != nil && selected.isWritten($0.key.key) }
    guard !written.isEmpty else { return }
    await clock.pause(Self.patience)
    let pairs = try await PresentKeys.pairs(of: written.map(\.key.key)[...], by: client)
    deleted = zip(written, pairs).compactMap { object, pair -> Object? in
      guard let pair else { return object }
      guard let now = Self.metadata(of: pair, object), let before = object.metadata else { return nil }
      return now.isBeingDeleted || now.uid != before.uid ? object : nil
    }
  }

  private static func metadata(of pair: EtcdRange.Pair, _ object: Object) -> StoredMetadata? {
    guard let kind = object.kind else { return nil }
    return pair.value.withUnsafeBytes { StoredMetadata($0, kind: kind) }
  }
}
