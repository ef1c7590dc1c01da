public import QuorateCore

/// What was done to a cluster, and how it is now.
public struct ClusterChange: Sendable {
  /// The plan that was carried out. It has no stages if everything was as it should be.
  public var plan: Plan
  /// How its stages ended; nil: there was nothing to do, or it was a dry run.
  public var report: RunReport?
  /// How the cluster is now.
  public var health: ClusterHealth
  /// The result in a sentence or two.
  public var summary: String
  /// What a dry run was asked for.
  var request: PlanRequest?
}
