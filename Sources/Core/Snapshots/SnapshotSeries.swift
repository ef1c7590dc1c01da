/// Picks one cluster's snapshots from a folder. Several clusters may have the same name.
public struct SnapshotSeries: Sendable, Hashable {
  /// The ids of the cluster and of those that it replaced through restores. Empty if no snapshot is known to be of the
  /// cluster.
  public let clusterIDs: Set<String>
  /// The clusters that it is a copy of. They may still exist, and their later snapshots are their own.
  package private(set) var sources: [FormerCluster] = []

  /// Takes the ids of a cluster that is known.
  package init(clusterIDs: Set<String>) { self.clusterIDs = clusterIDs }

  /// Takes the cluster that a snapshot is of; nil: none.
  package init(of record: SnapshotRecord?) {
    (clusterIDs, sources) = (Set(record?.lineage ?? []), record?.sources ?? [])
  }

  /// Finds a configuration's cluster without asking it: the latest snapshot most of whose members are on the
  /// configuration's hosts shows which cluster it is.
  ///
  /// - Parameter records: The records of the snapshots, in any order.
  public init(of spec: ClusterSpec, among records: [SnapshotRecord]) {
    let named = records.filter { $0.cluster == spec.name }
    var matching = named.filter { $0.wasTaken(on: spec.hosts) }
    // After a restore by etcd 3.4, the database still lists the former members next to the new ones.
    if matching.isEmpty { matching = named.filter { spec.hosts.count(at: $0.memberURLs) * 2 > spec.hosts.count } }
    self.init(of: matching.max { $0.isBefore($1) })
  }

  /// Takes the snapshots of a cluster whose ids are known. If none is, the snapshots' own records decide.
  ///
  /// - Parameters:
  ///   - clusterIDs: The ids of the cluster and of those that it replaced through restores.
  ///   - records: The records of the snapshots, in any order.
  public init(of spec: ClusterSpec, clusterIDs: Set<String>, among records: [SnapshotRecord]) {
    self = clusterIDs.isEmpty ? Self(of: spec, among: records) : Self(clusterIDs: clusterIDs)
  }

  /// Takes what members and the hosts' records say. It has no ids if the hosts are blank, or none answers.
  package init(of spec: ClusterSpec, in survey: ClusterSurvey) {
    clusterIDs = survey.clusterIDs(spec)
    sources = spec.hosts.flatMap { survey.observed[$0.name]?.record($0.layout)?.formerClusters ?? [] }.filter {
      $0.isSource == true
    }
  }

  /// Whether a snapshot is known to be of this cluster.
  public func contains(_ record: SnapshotRecord) -> Bool {
    let copiedAt = sources.first { $0.clusterID == record.clusterID }.flatMap { Instant($0.restoredAt) }
    return clusterIDs.contains(record.clusterID) && copiedAt.map(record.isDatedAfter) != true
  }
}

extension SnapshotArchive.Contents {
  /// The snapshots of a configuration's cluster, found without asking it. A date in the future does not decide.
  package func series(of spec: ClusterSpec) -> SnapshotSeries {
    let records = entries.map(\.record)
    let series = SnapshotSeries(of: spec, among: records.filter { !$0.isDatedAfter(lookedAt) })
    return series.clusterIDs.isEmpty ? SnapshotSeries(of: spec, among: records) : series
  }
}

extension SnapshotRecord {
  /// The ids of its cluster and of those before it.
  package var lineage: [String] { [clusterID] + (formerClusterIDs ?? []) + (sources ?? []).map(\.clusterID) }

  /// Whether most members of its cluster had the addresses of these hosts.
  package func wasTaken(on hosts: [HostSpec]) -> Bool { hosts.areMost(of: memberURLs) }

  /// The peer URLs of each member.
  var memberURLs: [[String]] { peerURLs?.map { [$0] } ?? contents.members.map(\.peerURLs) }
}

extension [HostSpec] {
  /// Whether most of these members, each given by its peer URLs, have the addresses of the hosts.
  func areMost(of members: [[String]]) -> Bool { count(at: members) * 2 > members.count }

  fileprivate func count(at members: [[String]]) -> Int {
    let urls = Set(members.joined().map { ClusterFacts.plain($0) })
    return count { urls.contains(ClusterFacts.plain($0.peerURL)) }
  }
}

extension ClusterSurvey {
  /// The ids of the cluster and of those that it replaced through restores, according to members and the hosts'
  /// records; empty if none answers.
  public func clusterIDs(_ spec: ClusterSpec) -> Set<String> {
    var ids = Set(cluster(spec).members.compactMap { $0.clusterID?.description })
    for host in spec.hosts {
      guard let record = observed[host.name]?.record(host.layout) else { continue }
      if let id = record.clusterID { ids.insert(id) }
      ids.formUnion((record.formerClusters ?? []).map(\.clusterID))
    }
    return ids
  }
}
