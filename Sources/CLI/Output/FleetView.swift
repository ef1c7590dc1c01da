internal import QuorateBundle

/// What a fleet's command shows of each cluster's report.
struct FleetView<Report: JudgedReport> {
  /// The command that says more about one cluster, without `quorate`.
  var command: String
  /// What the verdicts are called.
  var words: (good: String, due: String, broken: String)
  /// The columns after the cluster and its state. A cell is nil if its value is unknown.
  var columns: KeyValuePairs<String, (Report) -> String?>
  /// The column that a narrow terminal does without.
  var optional: String?
  /// The single command's summary in JSON, given the cluster's name.
  var summary: (Report, String) -> JSONLine
  /// What the row has in JSON besides.
  var fields: (Report) -> [(String, JSONLine.Value)] = { _ in [] }
  /// The metrics, given the cluster's name.
  var gauges: (Report, String) -> [PrometheusText.Gauge]
  /// What is due, if no finding says it.
  var due: (Report) -> String? = { _ in nil }
}

extension FleetView<ClusterReport> {
  static var health: FleetView {
    FleetView(
      command: "health", words: ("healthy", "backup due", "not healthy"),
      columns: [
        "quorum": \.quorumText, "margin": { $0.health.voters > 0 ? $0.health.marginText : nil }, "leader": \.leader,
        "hashes": \.hashesText,
      ], optional: "leader", summary: { report, _ in report.summary },
      gauges: { report, _ in HealthMetrics(report: report).gauges })
  }

  static var status: FleetView {
    var view = health
    view.command = "status"
    view.columns = [
      "quorum": \.quorumText, "version": { $0.versions.isEmpty ? nil : $0.versions.joined(separator: ",") },
      "db": { $0.databaseSize?.sizeText }, "certs": { $0.certificateDays?.daysText }, "backup": \.backupText,
    ]
    view.optional = "db"
    view.fields = { report in
      [
        ("versions", .strings(report.versions)), ("dbSize", report.databaseSize.map { .integer($0) } ?? .null),
        ("certificateDays", report.certificateDays.map { .integer(Int($0)) } ?? .null),
        ("backupTakenAt", .optional(report.backups.state.last?.takenAt.text)),
      ]
    }
    return view
  }
}

extension FleetView<DriftReport> {
  static var diff: FleetView {
    FleetView(
      command: "diff", words: ("no drift", "drift", "not healthy"),
      columns: [
        "differences": { $0.isComplete ? "\($0.drift.count)" : $0.drift.isEmpty ? nil : "\($0.drift.count) or more" },
        "on": { report in
          report.drift.isEmpty ? nil : Set(report.drift.map(\.host)).sorted().joined(separator: ", ")
        },
      ], summary: { $0.summary(cluster: $1) },
      gauges: { report, name in
        let isKnown = report.isComplete || !report.drift.isEmpty
        return [
          PrometheusText.gauge(
            "quorate_drift_differences", "How many things differ from the configuration.",
            isKnown ? [([("cluster", name)], "\(report.drift.count)")] : [])
        ]
      },
      due: { report in
        report.drift.first.map {
          "\($0.host): \($0.path ?? $0.kind.rawValue): \($0.differences.joined(separator: "; "))"
        }
      })
  }
}

extension FleetView<CertificateReport> {
  static var certificates: FleetView {
    func count(_ level: CertificateLevel) -> (CertificateReport) -> String? {
      { report in
        guard report.check.places.contains(where: \.isReached) else { return nil }
        return "\(report.check.certificates.count { $0.level == level })"
      }
    }
    return FleetView(
      command: "certs check", words: ("good", "warning", "critical"),
      columns: [
        "critical": count(.critical), "warnings": count(.warning),
        "left": { $0.check.firstToEnd?.daysLeft?.daysText },
        "first to expire": { $0.check.firstToEnd.map { "\($0.place) \($0.name)" } },
      ], optional: "first to expire", summary: { report, _ in report.check.summary },
      gauges: { CertificateMetrics($0.check, cluster: $1).gauges })
  }
}

extension FleetView<UpkeepReport> {
  static var upkeep: FleetView {
    func list(_ outcomes: UpkeepReport.Item.Outcome...) -> (UpkeepReport) -> String? {
      { report in
        let names = outcomes.flatMap(report.tasks)
        return names.isEmpty ? nil : names.joined(separator: ", ")
      }
    }
    return FleetView(
      command: "upkeep", words: ("good", "held back", "failed"),
      columns: ["done": list(.done), "failed": list(.failed), "left": list(.due, .held, .later)],
      summary: { report, _ in report.summary }, gauges: { _, _ in [] },
      due: { report in report.items.first { $0.outcome == .held }.map { "\($0.task.name): \($0.text)" } })
  }
}

extension ClusterReport {
  fileprivate var quorumText: String? {
    health.voters > 0 && health.isQuorumUnknown == nil ? "\(health.healthyVoters) of \(health.voters)" : nil
  }

  fileprivate var versions: [String] { Set(members.compactMap(\.observation.version)).sorted() }

  /// The largest of the members'.
  fileprivate var databaseSize: Int? { members.compactMap { $0.observation.status.map { Int($0.databaseSize) } }.max() }

  fileprivate var certificateDays: Int64? { firstToExpire?.days }

  fileprivate var hashesText: String? {
    guard hasComparedData else { return nil }
    return switch health.hashes {
    case .equal: "equal"
    case .different: "different"
    case .notComparable: nil
    }
  }

  fileprivate var backupText: String? {
    guard backups.state.fault == nil else { return nil }
    return backups.state.last.map { BackupText(backups).ago($0.takenAt) } ?? "none"
  }
}
