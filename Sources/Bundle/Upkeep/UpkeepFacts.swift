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
  /// Whether the store could be looked at. If not, the last backup and the last proof are unknown.
  var areBackupsKnown = true
  var lastBackup: Instant?
  var lastProof: Instant?
  /// Whether a trial restore has failed since the last snapshot that counts was taken.
  var isLatestRefuted = false
  var areCertificatesDue = false
  var databases: [Database] = []
  var record = UpkeepRecord()
}

extension UpkeepFacts {
  init(of spec: ClusterSpec, _ report: ClusterReport) {
    now = report.backups.now
    obstacle = Self.obstacle(in: report)
    areBackupsKnown = report.backups.state.fault == nil
    lastBackup = report.backups.state.last?.takenAt
    lastProof = report.backups.state.lastProof?.triedAt
    if let trial = report.backups.state.lastTrial, trial.failure != nil, !trial.triedAt.isFuture(at: now) {
      isLatestRefuted = lastBackup.map { $0 <= trial.triedAt } ?? true
    }
    databases = zip(spec.hosts, report.members).compactMap { host, member in
      guard let status = member.observation.status else { return nil }
      // etcd reports its quota from 3.6 on, and may repeat a flag that stands for the default, or for none.
      let quota = status.databaseQuota.flatMap { $0 > 0 ? $0 : nil } ?? spec.quota(on: host)
      return Database(bytes: status.databaseSize, bytesInUse: status.databaseSizeInUse, quota: quota)
    }
  }

  private static func obstacle(in report: ClusterReport) -> String? {
    if let paused = report.members.first(where: \.isPaused) { return "\(paused.observation.host) is paused" }
    if !report.isHealthy { return "the \(report.isControlPlaneHealthy ? "cluster" : "control plane") is not healthy" }
    return report.health.learners.first.map { "\($0.label) is a learner" }
  }
}

extension CheckedCertificate {
  /// Whether `certs renew` replaces it. A CA is rotated instead, but a node gets its copy with its certificate.
  var isRenewable: Bool { holder == .controlPlane || holder == .host && CertificateRole(rawValue: name) != nil }

  /// Whether a renewal may mend it. That a member does not answer says nothing about its certificate.
  var mayBeDue: Bool { isRenewable && findings.contains { $0.severity != .note && $0.code != "certificate.unseen" } }
}
