extension ClusterObservation {
  /// Whether every member says that no key was ever written. A store begins at revision 1 (etcd
  /// `server/storage/mvcc/kvstore.go`).
  package var isUnwritten: Bool { members.allSatisfy { $0.status?.revision == 1 } }

  /// Whether clients would notice that a member hashes its database: its writes wait meanwhile, about a second for a
  /// gigabyte.
  package var isSlowToHash: Bool { members.contains { ($0.status?.databaseSizeInUse ?? 0) > 16 << 20 } }

  /// This observation with the hashes that the members stored when they compacted a revision (``Compactions``);
  /// unchanged if one of them has none.
  package func hashed(by clients: [String: any EtcdAccess], storedAt revision: Int64) async -> ClusterObservation {
    var observation = self
    for (index, member) in members.enumerated() {
      guard let client = clients[member.host] else { continue }
      // A stored hash names the previous compaction. This member had to compute one, so the others are not asked.
      guard let hash = try? await client.hashKV(revision: revision), hash.compactRevision != revision else {
        return self
      }
      observation.members[index].hash = hash
    }
    return observation
  }

  /// This observation with the hash of every member, all at one revision: the lowest that any of them has.
  ///
  /// If there is a compaction between two answers, they cannot be compared, and all members are asked again, at most
  /// twice. If a member does not answer, its hash stays unknown. Large databases are hashed one member at a time,
  /// because a member's writes wait meanwhile.
  ///
  /// - Parameter clients: A client for each host's member, by host name.
  public func hashed(by clients: [String: any EtcdAccess]) async -> ClusterObservation {
    await hashed(by: clients, isFresh: false)
  }

  /// The same, for an observation that may have just been made.
  ///
  /// - Parameter isFresh: Whether its revisions can be used for the first round. That saves a connection to each
  ///   member.
  package func hashed(by clients: [String: any EtcdAccess], isFresh: Bool) async -> ClusterObservation {
    var observation = self
    let known = members.filter { clients[$0.host] != nil }.compactMap(\.status?.revision)
    for round in 0..<3 {
      let revisions =
        if round == 0, isFresh, known.count == clients.count {
          known
        } else {
          Array(await Self.answers(of: clients) { try? await $0.status().revision }.values)
        }
      guard let revision = revisions.min() else { return observation }
      var answers = await self.hashes(of: clients, at: revision)
      // If all history is compacted, older versions refuse the newest revision when asked by its number, but give its
      // hash if no number is given (etcd#14457).
      if answers.values.contains(.compacted) { answers = await self.hashes(of: clients, at: 0) }
      let hashes = answers.compactMapValues(\.hash)
      for index in observation.members.indices {
        observation.members[index].hash = hashes[observation.members[index].host]
      }
      let isOne = Set(hashes.values.map { [$0.compactRevision, $0.revision] }).count <= 1
      if isOne, hashes.count == revisions.count || isSlowToHash { break }
    }
    return observation
  }

  private func hashes(of clients: [String: any EtcdAccess], at revision: Int64) async -> [String: HashAnswer] {
    guard isSlowToHash else {
      return await Self.answers(of: clients) { await HashAnswer($0, revision: revision, mayBeNewest: true) }
    }
    var answers: [String: HashAnswer] = [:]
    for (host, client) in clients {
      // Asking first spares a busy member a second hash.
      let newest = try? await client.status().revision
      answers[host] = await HashAnswer(client, revision: revision, mayBeNewest: (newest ?? revision) == revision)
    }
    return answers
  }

  /// A member's answer when asked for its hash.
  private enum HashAnswer: Sendable, Equatable {
    case hash(EtcdHash)
    /// The revision was compacted.
    case compacted
    case none

    /// If the newest revision was compacted, etcd answers its number with the hash that it stored then, however long
    /// ago (``Compactions``). Asked without a number, it always reads its data.
    init(_ client: any EtcdAccess, revision: Int64, mayBeNewest: Bool) async {
      do {
        let hash = try await client.hashKV(revision: mayBeNewest ? 0 : revision)
        let isWanted = !mayBeNewest || revision == 0 || hash.revision == revision
        self = .hash(isWanted ? hash : try await client.hashKV(revision: revision))
      } catch {
        self = error.refusal?.message.contains("has been compacted") == true ? .compacted : .none
      }
    }

    var hash: EtcdHash? { if case .hash(let hash) = self { hash } else { nil } }
  }

  /// The answers of all members, which are asked at the same time. Those that do not answer are left out.
  private static func answers<Answer: Sendable>(
    of clients: [String: any EtcdAccess], to question: @escaping @Sendable (any EtcdAccess) async -> Answer?
  ) async -> [String: Answer] {
    await withTaskGroup(of: (String, Answer?).self) { group in
      for (host, client) in clients { group.addTask { (host, await question(client)) } }
      var answers: [String: Answer] = [:]
      for await (host, answer) in group { answers[host] = answer }
      return answers
    }
  }
}
