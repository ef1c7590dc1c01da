internal import ArgumentParser
internal import QuorateBundle

/// Which snapshots stay when older ones are removed.
struct RetentionOptions: ParsableArguments {
  @Option(name: .long, help: "How many of the latest snapshots to keep.")
  var keep: Int?

  @Option(name: .long, help: "Of how many hours to keep the last snapshot.")
  var keepHourly: Int?

  @Option(name: .long, help: "Of how many days to keep the last snapshot.")
  var keepDaily: Int?

  @Option(name: .long, help: "Of how many weeks to keep the last snapshot.")
  var keepWeekly: Int?

  @Option(name: .long, help: "Of how many months to keep the last snapshot.")
  var keepMonthly: Int?

  private var options: [(name: String, count: Int?)] {
    [
      ("--keep", keep), ("--keep-hourly", keepHourly), ("--keep-daily", keepDaily), ("--keep-weekly", keepWeekly),
      ("--keep-monthly", keepMonthly),
    ]
  }

  /// Whether any of them is given.
  var isGiven: Bool { options.contains { $0.count != nil } }

  /// The words that give them again.
  var words: [String] { options.flatMap { name, count in count.map { [name, "\($0)"] } ?? [] } }

  /// What they come to.
  var rule: SnapshotRetention {
    SnapshotRetention(
      latest: keep ?? 1, hours: keepHourly ?? 0, days: keepDaily ?? 0, weeks: keepWeekly ?? 0, months: keepMonthly ?? 0)
  }

  func validate() throws {
    for (name, count) in options {
      guard let count, count < 1 else { continue }
      throw ValidationError("\(name) takes 1 or more, not \(count).")
    }
  }
}
