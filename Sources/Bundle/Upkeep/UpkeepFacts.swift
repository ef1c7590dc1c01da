internal import QuorateCore

/// What the policy decides by.
struct UpkeepFacts: Sendable {
  /// A member's database.
  struct Database: Sendable {
    var bytes: Int64
    var bytesInUse: Int64
    var quota: Int64
  }

  var now: Instant
  /// Why the members must not be disturbed now; nil: all are healthy, and none is paused.
  var obstacle: String?
  var isOff = false
  var lastBackup: Instant?
  var lastProof: Instant?
  var areCertificatesDue = false
  var databases: [Database] = []
  var record = UpkeepRecord()
}

extension UpkeepFacts {
  init(of spec: ClusterSpec, _ report: ClusterReport, _ certificates: CertificateReport?) {
    now = report.backups.now
    let paused = report.members.filter(\.isPaused).map(\.observation.host)
    obstacle =
      !paused.isEmpty
      ? "\(paused.joined(separator: ", ")) is paused" : report.isHealthy ? nil : "the cluster is not healthy"
    lastBackup = report.backups.state.last?.takenAt
    lastProof = report.backups.state.lastProof?.triedAt
    areCertificatesDue = certificates?.check.certificates.contains { $0.level != .right && $0.isRenewable } ?? false
    databases = zip(spec.hosts, report.members).compactMap { host, member in
      member.observation.status.map {
        Database(
          bytes: $0.databaseSize, bytesInUse: $0.databaseSizeInUse, quota: $0.databaseQuota ?? spec.quota(on: host))
      }
    }
  }
}

extension CheckedCertificate {
  /// Whether `certs renew` replaces it. A CA is rotated instead.
  var isRenewable: Bool { holder != .operator && CertificateRole(rawValue: name) != nil }
}
