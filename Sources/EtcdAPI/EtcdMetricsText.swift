/// Reads the few series that matter here from a member's `/metrics`, in Prometheus' text format (version 0.0.4).
public enum EtcdMetricsText {
  /// Reads a body. Lines that are not a sample of a known series are ignored, so a body without any gives an empty
  /// value.
  public static func read(_ body: [UInt8]) -> EtcdMetrics {
    var metrics = EtcdMetrics()
    for sample in samples(body) { take(sample, into: &metrics) }
    return metrics
  }

  /// The samples of etcd's own series.
  static func samples(_ body: [UInt8]) -> [MetricSample] {
    body.split(separator: UInt8(ascii: "\n")).filter { $0.starts(with: etcd) }.compactMap { MetricSample($0) }
  }

  private static let etcd = Array("etcd_".utf8)

  private static func take(_ sample: MetricSample, into metrics: inout EtcdMetrics) {
    let truth = sample.value == 1 ? true : sample.value == 0 ? false : nil
    let count = Int64(exactly: sample.value.rounded())
    // A vector whose label contains the message keeps old labels with the value 0.
    let isCurrent = sample.value == 1
    switch sample.name {
    case "etcd_server_id" where isCurrent:
      metrics.memberID = sample.labels["server_id"].flatMap(EtcdID.init(hexadecimal:))
    case "etcd_server_version" where isCurrent: metrics.version = sample.labels["server_version"]
    case "etcd_cluster_version" where isCurrent: metrics.clusterVersion = sample.labels["cluster_version"]
    case "etcd_server_has_leader": metrics.hasLeader = truth
    case "etcd_server_is_leader": metrics.isLeader = truth
    case "etcd_server_is_learner": metrics.isLearner = truth
    case "etcd_mvcc_db_total_size_in_bytes": metrics.databaseSize = count
    case "etcd_mvcc_db_total_size_in_use_in_bytes": metrics.databaseSizeInUse = count
    case "etcd_server_quota_backend_bytes": metrics.databaseQuota = count
    case "etcd_debugging_mvcc_current_revision": metrics.revision = count
    case "etcd_debugging_mvcc_compact_revision": metrics.compactRevision = count
    case "etcd_server_leader_changes_seen_total": metrics.leaderChanges = count
    case "etcd_server_proposals_pending": metrics.proposalsPending = count
    default: break
    }
  }
}
