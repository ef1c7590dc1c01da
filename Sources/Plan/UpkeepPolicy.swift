/// What `quorate upkeep` does, and when: `spec.upkeep` of the configuration. What is nil or false is never done.
public struct UpkeepPolicy: Sendable, Hashable {
  /// How many snapshots stay: the latest ones, and the last one of each hour, day, week and month.
  public struct Keep: Sendable, Hashable {
    /// How many of each.
    public var latest = 1, hourly = 0, daily = 0, weekly = 0, monthly = 0

    /// Keeps only the latest snapshot.
    public init() {}
  }

  /// When databases are defragmented.
  public struct Defragmentation: Sendable, Hashable {
    /// The time of day for routine defragmentation; nil: any time.
    public var window: DailyWindow?
    /// It is due if this share of a member's database is unused…
    public var unusedPercent = 45
    /// …and that database has at least this size.
    public var minimumBytes: Int64 = 100 << 20
    /// From this share of the quota on it does not wait for the window, and drops the history if that is needed.
    public var quotaPercent = 80

    /// Makes the usual rule.
    public init() {}
  }

  /// A snapshot is taken if the last one is this old.
  public var backupSeconds: Int64?
  /// The latest snapshot is proven if the last proof is this old.
  public var proofSeconds: Int64?
  /// Which snapshots stay after a new one was taken.
  public var keep: Keep?
  /// The program that snapshots go through, with its arguments.
  public var encrypt: [String]?
  /// The program that undoes that for a proof.
  public var decrypt: [String]?
  /// Whether certificates that are due are renewed, on control-plane nodes too.
  public var renews = false
  /// When databases are defragmented.
  public var defragmentation: Defragmentation?
  /// How often a renewal or a defragmentation may fail within a day.
  public var retries = 3
  /// The user's commands for the end of a run.
  public var closing = ClosingCommands()

  /// Makes a policy that does nothing.
  public init() {}
}
