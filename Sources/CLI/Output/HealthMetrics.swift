internal import QuorateBundle

/// A cluster, its members and its backups as metrics.
///
/// Their names end with the unit, in seconds and bytes (https://prometheus.io/docs/practices/naming). There are times
/// instead of ages, because an age would stay young if the file were no longer written.
struct HealthMetrics {
  let report: ClusterReport

  private var health: ClusterHealth { report.health }
  private var backups: BackupStatus { report.backups }

  /// The file: each metric with its help and type, once.
  var text: String { PrometheusText.text(gauges) }

  var gauges: [PrometheusText.Gauge] { ofCluster + ofMembers + ofNodes + ofBackups }

  private var ofCluster: [PrometheusText.Gauge] {
    [
      single("quorate_cluster_healthy", "Whether nothing is wrong with the cluster.", report.isHealthy ? 1 : 0),
      PrometheusText.gauge(
        "quorate_cluster_quorum", "Whether enough members serve.",
        health.isQuorumUnknown == true ? [] : [([("cluster", report.name)], health.hasQuorum ? "1" : "0")]),
      single("quorate_cluster_voters", "How many members have a vote.", health.voters),
      single("quorate_cluster_healthy_voters", "How many of them can serve.", health.healthyVoters),
      single("quorate_cluster_alarms", "How many alarms are active.", health.alarms.count),
      single(
        "quorate_cluster_checked_timestamp_seconds", "When the cluster was looked at, in seconds since 1970.",
        Int(backups.now.secondsSinceEpoch)),
    ]
  }

  private var ofMembers: [PrometheusText.Gauge] {
    [
      each("quorate_member_healthy", "Whether the member reports healthy.") { $0.health.isHealthy ? 1 : 0 },
      each("quorate_member_leader", "Whether the member leads.") {
        $0.memberID != nil && $0.memberID == health.leaderID ? 1 : 0
      },
      each("quorate_member_database_size_bytes", "The size of the member's database file.") {
        $0.status.map { Int($0.databaseSize) }
      },
    ]
  }

  /// A node that could not be looked at has no sample.
  private var ofNodes: [PrometheusText.Gauge] {
    let nodes = (report.controlPlane?.nodes ?? []).filter {
      $0.link != .none && ($0.readiness == .ready || $0.readiness.isDown)
    }
    return [
      PrometheusText.gauge(
        "quorate_apiserver_ready", "Whether the kube-apiserver on a control-plane node is ready.",
        nodes.map { (labels + [("host", $0.host.name)], $0.readiness == .ready ? "1" : "0") })
    ]
  }

  /// The time of something that never happened is 0, because a missing metric raises no alert. It is missing only if
  /// it is unknown.
  private var ofBackups: [PrometheusText.Gauge] {
    let reached = single(
      "quorate_backup_store_reached", "Whether the backups could be looked at.", backups.state.fault == nil ? 1 : 0)
    guard backups.state.fault == nil else { return [reached] }
    let (last, trial, proof) = (backups.state.last, backups.state.lastTrial, backups.state.lastProof)
    return [
      reached,
      single(
        "quorate_backup_last_timestamp_seconds", "When the last backup was taken, in seconds since 1970; 0: never.",
        Int(last?.takenAt.secondsSinceEpoch ?? 0)),
      single("quorate_backup_last_size_bytes", "The size of the last backup.", last.map { Int($0.bytes) }),
      PrometheusText.gauge(
        "quorate_backup_unusable_snapshots", "How many of the latest snapshots do not count as backups.",
        ["damaged", "doubtful", "refuted"].map { name in
          (labels + [("standing", name)], "\(backups.state.unusable.count { $0.standing.name == name })")
        }),
      single(
        "quorate_backup_proven_timestamp_seconds",
        "When a trial restore last succeeded, in seconds since 1970; 0: never.",
        Int(proof?.triedAt.secondsSinceEpoch ?? 0)),
      single(
        "quorate_backup_trial_success", "Whether the last trial restore succeeded.",
        trial.map { $0.failure == nil ? 1 : 0 }),
      PrometheusText.gauge(
        "quorate_backup_restore_duration_seconds", "How long the last trial restore that succeeded took.",
        (proof?.seconds).map { [(labels, "\($0)")] } ?? []),
    ]
  }

  private var labels: [(String, String)] { [("cluster", report.name)] }

  private func single(_ name: String, _ help: String, _ value: Int?) -> PrometheusText.Gauge {
    PrometheusText.gauge(name, help, value.map { [(labels, "\($0)")] } ?? [])
  }

  private func each(_ name: String, _ help: String, _ value: (MemberObservation) -> Int?) -> PrometheusText.Gauge {
    let samples = report.members.map(\.observation).compactMap { member -> PrometheusText.Sample? in
      value(member).map { (labels + [("host", member.host)], "\($0)") }
    }
    return PrometheusText.gauge(name, help, samples)
  }
}
