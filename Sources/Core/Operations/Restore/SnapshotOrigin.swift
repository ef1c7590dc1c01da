/// Whose data a snapshot holds. Another cluster's data is restored only if the user says so.
package struct SnapshotOrigin: Sendable, Codable, Hashable {
  /// The ids of its cluster and of those that it replaced; empty: it has no record.
  var lineage: [String]
  /// The ids of its members.
  var memberIDs: [EtcdID]
  /// The peer URLs of each member.
  var memberURLs: [[String]]
  /// Whether the user allows another cluster's data.
  var allowsOtherCluster: Bool
  /// The cluster that was on the configuration's hosts according to the snapshot's store; nil: the store does not say.
  /// Blank hosts do not know it themselves.
  package var expectedClusterID: String?

  /// Reads it from a snapshot and its record, if it has one.
  package init(_ contents: SnapshotContents, _ record: SnapshotRecord?, allowsOtherCluster: Bool) {
    lineage = record?.lineage ?? []
    memberIDs = contents.members.compactMap(\.id)
    memberURLs = record?.memberURLs ?? contents.members.map(\.peerURLs)
    self.allowsOtherCluster = allowsOtherCluster
  }

  /// The clusters that the restored one succeeds. A copy of another cluster's data succeeds none: that cluster still exists,
  /// and its backups stay its own.
  var predecessors: [String] { allowsOtherCluster ? [] : lineage.reversed() }

  /// The cluster that the snapshot is to be restored into.
  struct Target {
    var hosts: [HostSpec]
    /// Its id first, then those of the clusters that it replaced; empty: the hosts are blank.
    var lineage: [String]
    var memberIDs: [EtcdID]
    /// Whether nothing was ever written to it.
    var isUnwritten: Bool
  }

  /// An error if the snapshot is of another cluster, a warning if nothing says whose it is.
  func findings(restoringInto target: Target) -> [Finding] {
    // A copy of the cluster has the cluster among its predecessors, and is another one anyway.
    let isOwn = lineage.first.map(target.lineage.contains) ?? memberIDs.contains(where: target.memberIDs.contains)
    if allowsOtherCluster || isOwn { return [] }
    let wasHere = target.hosts.areMost(of: memberURLs)
    let allow = "if you do want its data here, add --allow-other-cluster"
    let choose = "choose one of this cluster: quorate snapshot list"
    switch (target.lineage.first ?? expectedClusterID, wasHere) {
    case (let own?, false) where !(lineage.isEmpty && target.isUnwritten):
      return [refusal(own: own, why: "its members were on other hosts", fix: "\(choose); \(allow)")]
    case (let own?, true) where !lineage.isEmpty && !target.isUnwritten:
      let why =
        "its members had the same addresses: it may be the cluster that was on these hosts before, or one in another network"
      return [refusal(own: own, why: why, fix: "\(allow); otherwise \(choose)")]
    case _ where !lineage.isEmpty && target.lineage.isEmpty: return []
    default:
      return [
        Finding(
          .warning, code: "restore.unknown-origin", what: "it is not certain that the snapshot is of this cluster",
          why: lineage.first.map { "it is of the cluster \($0), and these hosts now have another, empty one" }
            ?? "it has no record, and its members were \(wasHere ? "at these" : "at other") addresses",
          fix: "check that it is the right file before you continue")
      ]
    }
  }

  private func refusal(own: String, why: String, fix: String) -> Finding {
    Finding(
      .error, code: "restore.other-cluster",
      what: "the snapshot is of \(lineage.first.map { "the cluster \($0)" } ?? "another cluster"), not of \(own)",
      why: why,
      fix: fix)
  }
}

extension SnapshotOrigin.Target {
  /// The cluster as members and the hosts' records have it before the restore.
  init(_ input: PlanInput) {
    let facts = ClusterFacts(input.observation)
    let records = input.hosts.compactMap { $0.observed.record($0.host.layout) }
    let revisions = input.observation.members.compactMap(\.status?.revision)
    let ids = [facts.clusterID?.description] + records.map(\.clusterID) + [input.spec.adopted?.clusterID]
    self.init(
      hosts: input.spec.hosts,
      lineage: ids.compactMap(\.self) + records.flatMap { $0.formerClusters ?? [] }.map(\.clusterID),
      memberIDs: facts.list?.map(\.id) ?? records.compactMap { $0.memberID.flatMap { EtcdID(hexadecimal: $0) } },
      isUnwritten: revisions.max() == 1)
  }
}
