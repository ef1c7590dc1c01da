/// What a cluster has at the keys that are wanted back.
struct PresentKeys: Sendable, Codable, Hashable {
  /// Keys with the same value as in the snapshot.
  var same: Set<String> = []
  /// Keys with another value, and the revision of their last change.
  var changed: [String: Int64] = [:]
  /// What the objects are tied to (``ObjectTie``), as far as it exists and stays.
  var needed: Set<String> = []
  /// What the values at all these keys say, if they can be read.
  var metadata: [String: StoredMetadata] = [:]

  /// Whether a key exists.
  func contains(_ key: String) -> Bool { same.contains(key) || changed[key] != nil }

  /// Whether the very object that a tie leads to exists and stays; nil: one of that name does, and cannot be read.
  func holds(_ tie: ObjectTie) -> Bool? {
    guard needed.contains(tie.key) else { return false }
    guard let uid = tie.uid else { return true }
    return metadata[tie.key]?.uid.map { $0 == uid }
  }

  /// Asks one member that serves after the other, until one answers. Each answer is at least as new as the call.
  ///
  /// - Returns: Nil if there is no such member.
  /// - Throws: ``RunFailure`` if none answers.
  static func read(
    _ objects: [SelectedObjects.Object], under prefix: String, comparingWith values: SelectedObjects,
    by assessment: ClusterAssessment, _ observation: ClusterObservation
  ) async throws(RunFailure) -> PresentKeys? {
    let facts = ClusterFacts(observation)
    let hosts = facts.voters.filter { facts.serves($0, apartFromAlarms: true) }.compactMap { facts.host(of: $0)?.host }
    let access = MemberAccess(makeClient: assessment.settings.etcdClients)
    var failure: RunFailure?
    for session in hosts.compactMap({ assessment.sessions[$0] }) {
      do {
        return try await access.call(session) { try await read(objects, prefix, values, by: $0) }
      } catch { failure = RunFailure(error, doing: "read what is there from the member on", host: session.host) }
    }
    if let failure { throw failure }
    return nil
  }

  private static func read(
    _ objects: [SelectedObjects.Object], _ prefix: String, _ values: SelectedObjects, by client: any EtcdAccess
  ) async throws(EtcdError) -> PresentKeys {
    var present = PresentKeys()
    let objectKeys = ObjectKeys(prefix: prefix)
    let wanted = Set(objects.map(\.key.key))
    let needed = Set(objects.flatMap(\.ties).map(\.key))
    let keys = needed.union(wanted).sorted()
    for (key, pair) in zip(keys, try await pairs(of: keys[...], by: client)) {
      guard let pair else { continue }
      let kind = pair.key.withUnsafeBytes { objectKeys.object($0) }?.group.kind
      let metadata = kind.flatMap { kind in pair.value.withUnsafeBytes { StoredMetadata($0, kind: kind) } }
      present.metadata[key] = metadata
      // A namespace takes all that is in it along, and an owner what it owns.
      if needed.contains(key), metadata?.isBeingDeleted != true { present.needed.insert(key) }
      guard wanted.contains(key) else { continue }
      if values.has(pair.value, at: key) { present.same.insert(key) } else { present.changed[key] = pair.modRevision }
    }
    return present
  }

  private static func reading(_ keys: ArraySlice<String>) -> EtcdTransaction {
    EtcdTransaction(keys.map { EtcdTransaction.Operation.get(Array($0.utf8)) })
  }

  /// Reads keys, as many in one call as etcd takes, and as fit into its answer.
  static func pairs(
    of keys: ArraySlice<String>, by client: any EtcdAccess
  ) async throws(EtcdError) -> [EtcdRange.Pair?] {
    guard !keys.isEmpty else { return [] }
    if keys.count <= EtcdTransaction.mostOperations {
      do throws(EtcdError) {
        let found = try await client.transaction(reading(keys)).pairs
        guard found.count == keys.count else {
          throw EtcdError(
            .internal, member: "the member", call: "txn", why: "it answered \(found.count) of \(keys.count) questions")
        }
        return found
      } catch {
        guard error.code == .answerTooLarge, keys.count > 1 else { throw error }
      }
    }
    let middle = keys.startIndex + keys.count / 2
    return try await pairs(of: keys[..<middle], by: client) + pairs(of: keys[middle...], by: client)
  }
}
