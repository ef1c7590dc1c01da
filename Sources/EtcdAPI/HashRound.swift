extension ClusterObservation {
  /// Whether every member says that no key was ever written. A store begins at revision 1 (etcd
  /// `server/storage/mvcc/kvstore.go`).
  package var isUnwritten: Bool { members.allSatisfy { $0.status?.revision == 1 } }

  /// This observation with the hash of every member, all at one revision: the lowest that any of them has.
  ///
  /// If there is a compaction between two answers, they cannot be compared, and all members are asked again, at most
  /// twice. If a member does not answer, its hash stays unknown.
  ///
  /// - Parameter clients: A client for each host's member, by host name.
  public func hashed(by clients: [String: any EtcdAccess]) async -> ClusterObservation {
    await hashed(by: clients, isFresh: false)
  }

  /// The same, for an observation that may have just been made.
  ///
  /// - Parameter isFresh: Whether its revisions will do for the first round. That saves a connection to each member.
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
      var answers = await Self.answers(of: clients) { await HashAnswer($0, revision: revision) }
      // If all history is compacted, older versions refuse the newest revision when asked by its number, but give its
      // hash if no number is given (etcd#14457).
      if answers.values.contains(.compacted) {
        answers = await Self.answers(of: clients) { await HashAnswer($0, revision: 0) }
      }
      let hashes = answers.compactMapValues(\.hash)
      for index in observation.members.indices {
        observation.members[index].hash = hashes[observation.members[index].host]
      }
      let isOne = Set(hashes.values.map { [$0.compactRevision, $0.revision] }).count <= 1
      if isOne, hashes.count == revisions.count { break }
    }
    return observation
  }

  /// A member's answer when asked for its hash.
  private enum HashAnswer: Sendable, Equatable {
    case hash(EtcdHash)
    /// The revision was compacted.
    case compacted
    case none

    init(_ client: any EtcdAccess, revision: Int64) async {
      do { self = .hash(try await client.hashKV(revision: revision)) } catch {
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
