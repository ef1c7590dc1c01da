public import QuorateCore

/// A cluster's backups, held against their limits.
public struct BackupStatus: Sendable {
  /// The last backup, and the last trial restores.
  public var state: BackupState
  /// How old they may be.
  public var limits: BackupLimits
  /// Where they were looked for.
  public var place: String
  /// Whether there is a cluster that could have some.
  var isExpected: Bool
  /// When they were looked at.
  public var now: Instant

  /// The findings about them.
  public var findings: [Finding] { isRelevant ? state.judged(by: limits, at: now).findings : [] }

  /// Whether they keep the limits; true if there are none.
  public var isWithinLimits: Bool { !isRelevant || state.judged(by: limits, at: now).isWithinLimits }

  /// Without a cluster, there is nothing to back up.
  package var isRelevant: Bool { isExpected || state.last != nil }
}

extension BackupLimits {
  /// These limits, and the configuration's where these set none.
  func overriding(_ spec: ClusterSpec) -> BackupLimits {
    BackupLimits(
      snapshotSeconds: snapshotSeconds ?? spec.backupLimits?.snapshotSeconds,
      proofSeconds: proofSeconds ?? spec.backupLimits?.proofSeconds)
  }
}
