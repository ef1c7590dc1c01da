public import QuorateCore

/// What a run of `upkeep` has done, and what it has left.
public struct UpkeepReport: Sendable {
  /// A task that was due.
  public struct Item: Sendable, Hashable {
    /// What became of a task.
    public enum Outcome: String, Sendable, Hashable {
      /// It would be done, but this is a dry run.
      case due
      /// It was done.
      case done
      /// It was tried, and failed.
      case failed
      /// It must not be done as things are.
      case held
      /// A later run does it, as the policy says.
      case later
    }

    /// The task.
    public var task: UpkeepTask
    /// What became of it.
    public var outcome: Outcome
    /// Why it was due, and why it was not done.
    public var text: String
  }

  /// The tasks that were due; empty: none was.
  public var items: [Item]
  /// Who switched `upkeep` off, and why; nil: it is on.
  public var offNote: String?
  /// Why tasks failed, and what is wrong with the cluster.
  public var problems: [ClusterProblem] = []
}

extension UpkeepReport: JudgedReport {
  /// Broken if a task has failed, or the cluster needs a person. Due if a task was held back.
  public var verdict: ClusterVerdict {
    let verdicts = problems.map { $0.cause == .failed ? ClusterVerdict.broken : .incomplete($0.cause) }
    return verdicts.min { $0.rank < $1.rank }
      ?? (offNote != nil || items.contains { $0.outcome == .held } ? .due : .good)
  }

  /// The findings of its problems.
  public var reasons: [Finding] { problems.flatMap(\.findings) }

  /// How many problems there are.
  public var urgency: Int { problems.count }
}
