/// How a run ended.
public struct RunReport: Sendable, Codable, Hashable {
  /// How it ended.
  public enum Outcome: String, Sendable, Codable, Hashable {
    /// Everything was done, or there was nothing to do.
    case done
    /// Something failed.
    case failed
    /// The user stopped it at a step's end.
    case interrupted
  }

  /// How it ended.
  public var outcome: Outcome
  /// The stages that are done.
  public var finished: [Stage.ID]
  /// The failures by host; the empty name means the operator's side.
  public var failures: [RunFailure]
  /// The hosts where steps of the failed or stopped stage are done.
  public var doneHosts: [String]
  /// The hosts that were not touched in that stage.
  public var untouchedHosts: [String]
  /// Seconds by stage.
  public var stageSeconds: [String: Double]
  /// How each stage of the goal, and each command, ended, by its name: `done`, `failed`, `interrupted`, `not-begun`,
  /// `left-out`, or `nothing` if the plan had no work for it.
  public var outcomes: [String: String] = [:]
  /// What the user's commands wrote, by stage and host.
  public var outputs: [String: [String: String]] = [:]
  /// What should be known, though nothing failed because of it; nil: there is nothing.
  public var warnings: [Finding]?

  /// Makes a report.
  public init(
    outcome: Outcome, finished: [Stage.ID] = [], failures: [RunFailure] = [], doneHosts: [String] = [],
    untouchedHosts: [String] = [], stageSeconds: [String: Double] = [:]
  ) {
    self.outcome = outcome
    self.finished = finished
    self.failures = failures
    self.doneHosts = doneHosts
    self.untouchedHosts = untouchedHosts
    self.stageSeconds = stageSeconds
  }
}
