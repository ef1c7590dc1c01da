public import QuorateCore

/// What Prometheus needs to watch a cluster: where to scrape, and when to alert.
public struct PrometheusFiles: Sendable {
  private let spec: ClusterSpec

  /// Makes them for a cluster.
  public init(of spec: ClusterSpec) { self.spec = spec }

  /// Each file's name and content. The first one is a whole configuration, which names the second.
  public var files: [(name: String, text: String)] { [("prometheus.yml", scraping), (rulesName, rules)] }

  /// Writes them into a folder, over those of an earlier export and over no other file.
  ///
  /// - Returns: Their paths.
  @discardableResult
  public func write(to folder: String) throws(RunFailure) -> [String] {
    let (own, paths) = (OperatorFiles(), files.map { "\(folder)/\($0.name)" })
    for path in paths where own.exists(path) {
      guard try !own.read(path, limit: 16 << 20).starts(with: mark.utf8) else { continue }
      throw RunFailure(
        code: "export.other-file", what: "\(path) is not overwritten", why: "it was not exported for this cluster",
        fix: "name another folder with --to")
    }
    do {
      if !own.exists(folder) { try own.makeFolder(folder, mode: 0o755) }
      try own.replaceTogether(zip(files, paths).map { (SecretBytes(Array($0.text.utf8)), $1, 0o644) })
    } catch {
      var failure = error
      failure.fix = "name a folder that you may write to with --to; the one above it must exist"
      throw failure
    }
    return paths
  }

  private var mark: String { "# Written by `quorate export prometheus` for \(spec.name).\n" }

  /// The warning that no scraper on another machine reaches the members; nil: it does.
  public var finding: Finding? {
    let isOpen = spec.hosts.allSatisfy {
      $0.address.isLoopback || $0.extraArguments.contains { $0.name == "listen-metrics-urls" }
    }
    guard !isOpen else { return nil }
    return Finding(
      .warning, code: "export.metrics-closed", what: "the members serve their metrics only on loopback",
      why: "Prometheus cannot scrape them from another machine",
      fix: "set `etcd: {metrics: network}`, then run quorate apply")
  }

  private var rulesName: String { "etcd-\(spec.name).rules.yml" }
  private var job: String { "etcd-\(spec.name)" }

  private func quoted(_ text: String) -> String { JSONText.string(text).line }

  private var scraping: String {
    let targets = spec.hosts.map { host in
      """
            - targets: [\(quoted("\(NetworkEndpoint(address: host.address, port: host.ports.metrics))"))]
              labels: {cluster: \(quoted(spec.name)), host: \(quoted(host.name))}

      """
    }
    return """
      \(mark)# Use it as it is, or add both entries to your own configuration.
      rule_files:
        - \(rulesName)
      scrape_configs:
        - job_name: \(job)
          scrape_interval: 15s
          static_configs:

      """ + targets.joined()
  }

  /// `@` stands for the selector of the cluster's series.
  private typealias Alert = (name: String, isCritical: Bool, wait: String, condition: String, summary: String)

  private static func percentile99(_ series: String) -> String {
    "histogram_quantile(0.99, rate(\(series)_bucket@[5m]))"
  }

  /// The names and limits are those of etcd's own monitoring mixin. A member that is down is reported sooner.
  private static let etcdAlerts: [Alert] = [
    ("etcdMembersDown", false, "1m", "up@ == 0", "the member does not answer"),
    (
      "etcdInsufficientMembers", true, "1m", "sum by (cluster) (up@) <= count by (cluster) (up@) / 2",
      "too few members answer for a quorum"
    ),
    ("etcdNoLeader", true, "1m", "etcd_server_has_leader@ == 0", "the member has no leader"),
    (
      "etcdHighNumberOfLeaderChanges", false, "5m", "increase(etcd_server_leader_changes_seen_total@[15m]) >= 4",
      "the leader changes often"
    ),
    (
      "etcdHighNumberOfFailedGRPCRequests", false, "10m",
      "sum by (cluster, host) (rate(grpc_server_handled_total@FAILED[5m])) / sum by (cluster, host) "
        + "(rate(grpc_server_handled_total@[5m])) > 0.01", "more than 1 % of requests fail"
    ),
    (
      "etcdMemberCommunicationSlow", false, "10m",
      percentile99("etcd_network_peer_round_trip_time_seconds") + " > 0.15",
      "round trips to another member are slow"
    ),
    (
      "etcdHighNumberOfFailedProposals", false, "15m", "rate(etcd_server_proposals_failed_total@[15m]) > 5",
      "writes fail"
    ),
    (
      "etcdHighFsyncDurations", true, "10m", percentile99(DiskOperation.fsync.series) + " > 0.5",
      "fsyncs take over 500 ms"
    ),
    (
      "etcdHighCommitDurations", false, "10m", percentile99(DiskOperation.commit.series) + " > 0.25",
      "commits take over 250 ms"
    ),
    (
      "etcdDatabaseQuotaLowSpace", true, "10m",
      "etcd_mvcc_db_total_size_in_bytes@ / etcd_server_quota_backend_bytes@ > 0.95",
      "the database is at 95 % of its quota"
    ),
    (
      "etcdExcessiveDatabaseGrowth", false, "10m",
      "predict_linear(etcd_mvcc_db_total_size_in_bytes@[4h], 4 * 3600) > etcd_server_quota_backend_bytes@",
      "the database will reach its quota within four hours"
    ),
    (
      "etcdDatabaseHighFragmentationRatio", false, "10m",
      "etcd_mvcc_db_total_size_in_use_in_bytes@ / etcd_mvcc_db_total_size_in_bytes@ < 0.5 and "
        + "etcd_mvcc_db_total_size_in_use_in_bytes@ > 100 * 2^20", "half of the database is unused"
    ),
  ]

  /// Those with `quorate_` series need the files of `--textfile`. Without them they never fire.
  private var ownAlerts: [Alert] {
    let (backup, proof) = (
      spec.backupLimits?.snapshotSeconds ?? 25 * 3600, spec.backupLimits?.proofSeconds ?? 8 * 86_400
    )
    return [
      (
        "QuorateSlowDisk", false, "1h", Self.percentile99(DiskOperation.fsync.series) + " > 0.016",
        "the disk has been too slow for an hour"
      ),
      (
        "QuorateQuotaNear", false, "30m", "etcd_mvcc_db_total_size_in_bytes@ / etcd_server_quota_backend_bytes@ > 0.8",
        "the database is at 80 % of its quota"
      ),
      ("QuorateUnhealthy", true, "10m", "quorate_cluster_healthy@ == 0", "quorate health finds a fault"),
      (
        "QuorateUnwatched", false, "0m", "time() - quorate_cluster_checked_timestamp_seconds@ > 1800",
        "quorate health no longer runs"
      ),
      (
        "QuorateBackupOld", true, "0m", "time() - quorate_backup_last_timestamp_seconds@ > \(backup)",
        "the last backup is too old"
      ),
      (
        "QuorateBackupUnproven", false, "0m", "time() - quorate_backup_proven_timestamp_seconds@ > \(proof)",
        "no backup was proven lately"
      ),
      ("QuorateBackupUnknown", false, "1h", "quorate_backup_store_reached@ == 0", "the backups cannot be looked at"),
      (
        "QuorateCertificateDue", false, "1h", "quorate_certificate_level@ > 0",
        "a certificate is due: see quorate certs check"
      ),
    ]
  }

  private var rules: String {
    func rule(_ alert: Alert) -> String {
      let labels = alert.condition.contains("quorate_") ? "cluster=\(quoted(spec.name))" : "job=\(quoted(job))"
      let failed = "Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"
      // A watch that its client ends counts as Unavailable.
      let condition = alert.condition.replacing(
        "@FAILED", with: #"{\#(labels),grpc_type="unary",grpc_code=~"\#(failed)"}"#
      )
      .replacing("@", with: "{\(labels)}")
      return """
              - alert: \(alert.name)
                expr: '\(condition)'
                for: \(alert.wait)
                labels: {severity: \(alert.isCritical ? "critical" : "warning")}
                annotations: {summary: \(quoted("etcd \(spec.name){{ with $labels.host }}, {{ . }}{{ end }}: \(alert.summary)"))}

        """
    }
    return mark + "groups:\n"
      + [("etcd", Self.etcdAlerts), ("quorate", ownAlerts)].map { name, alerts in
        "  - name: \(name)-\(spec.name)\n    interval: 15s\n    rules:\n" + alerts.map(rule).joined()
      }.joined()
  }
}
