internal import QuorateCore

/// Something that `upkeep` does.
public struct UpkeepTask: Sendable, Hashable {
  /// Its name: `backup`, `prune`, `proof`, `renew` or `defrag`.
  public let name: String

  /// A snapshot is taken.
  public static let backup = UpkeepTask(name: "backup")
  /// Older snapshots are removed.
  public static let prune = UpkeepTask(name: "prune")
  /// The latest snapshot is restored on trial.
  public static let proof = UpkeepTask(name: "proof")
  /// Certificates that are due are replaced.
  public static let renew = UpkeepTask(name: "renew")
  /// Unused space is given back.
  public static let defrag = UpkeepTask(name: "defrag")

  /// Whether it changes the members. A run does one such task at most, and each has a budget of retries.
  var disturbs: Bool { self == .renew || self == .defrag }
}

extension UpkeepRecord {
  /// The attempts of the last day that did not succeed. Those in the future come from a clock that was wrong.
  func failedAttempts(of task: UpkeepTask, at now: Instant) -> [Instant] {
    (attempts[task.name] ?? []).filter { abs(now.secondsSinceEpoch - $0.secondsSinceEpoch) < 86_400 }
  }

  /// When the last snapshot was taken while the store could not be looked at, and so is not known to have arrived.
  var lastUnlistedBackup: Instant? { attempts[UpkeepTask.backup.name]?.last }

  /// The record to store before a task begins, so that a run which is killed counts too.
  func beginning(_ task: UpkeepTask, at now: Instant) -> UpkeepRecord {
    var record = self
    record.serial += 1
    record.attempts[task.name] = failedAttempts(of: task, at: now) + [now]
    return record
  }

  /// The record with a full budget.
  var forgettingAttempts: UpkeepRecord {
    var record = self
    (record.serial, record.attempts) = (serial + 1, [:])
    return record
  }

  /// The record after a task has succeeded.
  ///
  /// - Parameter databaseBytes: The size of the largest database now; nil: unknown.
  func finishing(_ task: UpkeepTask, at now: Instant, databaseBytes: Int64?) -> UpkeepRecord {
    var record = self
    record.serial += 1
    record.attempts[task.name] = nil
    if task == .defrag { (record.defragmentedAt, record.defragmentedBytes) = (now, databaseBytes) }
    return record
  }
}
