/// The maximum age of a cluster's latest backup, and of the latest proof that one can be restored.
public struct BackupLimits: Sendable, Codable, Hashable {
  /// The maximum age of the latest snapshot in seconds; nil: no limit.
  public var snapshotSeconds: Int64?
  /// The maximum age of the latest successful trial restore in seconds; nil: no limit.
  public var proofSeconds: Int64?

  /// Creates a value.
  public init(snapshotSeconds: Int64? = nil, proofSeconds: Int64? = nil) {
    self.snapshotSeconds = snapshotSeconds
    self.proofSeconds = proofSeconds
  }

  /// Whether there is any limit.
  public var isSet: Bool { snapshotSeconds != nil || proofSeconds != nil }
}
