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

  /// The clusters that the restored one succeeds. A copy of another cluster's data succeeds none: that cluster goes on,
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
    let isOwn =
      lineage.isEmpty
      ? memberIDs.contains(where: target.memberIDs.contains) : lineage.contains(where: target.lineage.contains)
    if allowsOtherCluster || isOwn { return [] }
    let wasHere = target.hosts.areMost(of: memberURLs)
    guard let own = target.lineage.first else {
      guard let expected = expectedClusterID, !wasHere else { return [] }
      return [
        refusal(
          own: expected, why: "its members were elsewhere, and the store has snapshots that were taken on these hosts")
      ]
    }
    guard wasHere else {
      return [refusal(own: own, why: "its members were on other hosts, and no restore links the two clusters")]
    }
    guard lineage.isEmpty || target.isUnwritten else {
      return [
        refusal(
          own: own,
          why:
            "its members had the same addresses, so it may be the cluster that ran on these hosts before they were reset"
        )
      ]
    }
    return [
      Finding(
        .warning, code: "restore.unknown-origin",
        what: "only the members' addresses say that the snapshot is of this cluster",
        why: lineage.first.map { "it is of the cluster \($0), and the hosts have the empty cluster \(own)" }
          ?? "it has no record, and its members have other ids",
        fix: "check that it is the right file before you continue")
    ]
  }

  private func refusal(own: String, why: String) -> Finding {
    Finding(
      .error, code: "restore.other-cluster",
      what: "the snapshot is of \(lineage.first.map { "the cluster \($0)" } ?? "another cluster"), not of \(own)",
      why: why,
      fix: "choose one of this cluster: quorate snapshot list; if you do want that cluster's data here, add "
        + "--allow-other-cluster")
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
