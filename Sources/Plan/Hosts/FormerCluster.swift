/// A cluster whose place another one took by a restore.
public struct FormerCluster: Sendable, Codable, Hashable {
  /// etcd's cluster id, 16 hexadecimal digits.
  public var clusterID: String
  /// When the other one was restored, as RFC 3339 writes it.
  public var restoredAt: String
  /// Whether only its snapshot was restored here, on hosts that did not have it. It may still run elsewhere.
  package var isSource: Bool?

  /// A record with `clusterID` in it is a founded member's: what starts members on hosts looks for that word alone.
  private enum CodingKeys: String, CodingKey {
    case clusterID = "id"
    case restoredAt, isSource
  }

  /// Makes a value.
  public init(clusterID: String, restoredAt: String) {
    self.clusterID = clusterID
    self.restoredAt = restoredAt
  }
}

extension [MemberRecord] {
  /// The clusters whose place a restore takes on the hosts that have these records, and those before them; the latest last.
  ///
  /// - Parameters:
  ///   - token: The token of the cluster that it makes: a continued restore finds records with it.
  ///   - sources: The ids of the snapshot's cluster and of those before it, which blank hosts do not know.
  ///   - now: When it is restored.
  package func formerClusters(besides token: String, from sources: [String] = [], at now: Instant) -> [FormerCluster]? {
    var known = flatMap { $0.formerClusters ?? [] }
    known += filter { $0.token != token }.compactMap(\.clusterID).map {
      FormerCluster(clusterID: $0, restoredAt: now.text)
    }
    for id in sources {
      known.append(FormerCluster(clusterID: id, restoredAt: now.text))
      known[known.count - 1].isSource = true
    }
    var ids: Set<String> = []
    let all = known.filter { ids.insert($0.clusterID).inserted }
    // A record is read up to a size.
    return all.isEmpty ? nil : all.suffix(64)
  }
}
