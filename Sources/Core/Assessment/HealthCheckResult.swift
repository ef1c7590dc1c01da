/// The result of a health check: which members serve, and why the others do not.
public struct HealthCheckResult: Sendable {
  /// What the members answered last.
  public var observation: ClusterObservation
  /// The verdict on those answers.
  public var health: ClusterHealth
  /// Whether members were waited for: what a survey saw before may be out of date.
  public var hasWaited = false
}

/// The former name of ``HealthCheckResult``.
@available(*, deprecated, renamed: "HealthCheckResult")
public typealias HealthLook = HealthCheckResult
