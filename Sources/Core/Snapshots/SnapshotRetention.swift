internal import Glibc

/// Which snapshots stay when old ones are removed: a number of the latest, and the last one of each of a number of
/// hours, days, weeks and months. Hours and days without a snapshot do not count, so a pause in the backups does not
/// lead to a removal.
///
/// Days begin at midnight UTC, and weeks on Monday. So everybody who prunes a store keeps the same snapshots, wherever they are,
/// and no day has 23 or 25 hours.
public struct SnapshotRetention: Sendable, Hashable {
  /// Why a snapshot stays.
  public enum Reason: String, Sendable, Hashable, CaseIterable {
    /// It is among the latest. The last one of all always is, and so are damaged ones after it.
    case latest
    /// It is the last one of its hour.
    case hour
    /// It is the last one of its day.
    case day
    /// It is the last one of its week.
    case week
    /// It is the last one of its month.
    case month
    /// Of those that a trial restore has proven, it is the last one.
    case proven
    /// Its age is unknown, or in doubt.
    case undated
  }

  /// What counts of a snapshot.
  public struct Candidate: Sendable, Hashable {
    /// When it was taken; nil: its record has no time that can be read.
    public var takenAt: Instant?
    /// Whether it was restored on trial, and was right.
    public var isProven: Bool

    /// Makes a value.
    public init(takenAt: Instant?, isProven: Bool = false) {
      self.takenAt = takenAt
      self.isProven = isProven
    }
  }

  /// How many of the latest stay. It is never less than one.
  public var latest: Int
  /// Of how many hours the last one stays.
  public var hours: Int
  /// Of how many days the last one stays.
  public var days: Int
  /// Of how many weeks the last one stays.
  public var weeks: Int
  /// Of how many months the last one stays.
  public var months: Int

  /// Makes a rule.
  public init(latest: Int = 1, hours: Int = 0, days: Int = 0, weeks: Int = 0, months: Int = 0) {
    (self.latest, self.hours, self.days, self.weeks, self.months) = (latest, hours, days, weeks, months)
  }

  /// Says of each snapshot why it stays.
  ///
  /// - Parameter snapshots: All snapshots of a cluster, in any order.
  /// - Returns: The reasons, in the same order. A snapshot without any can be removed.
  public func reasons(toKeep snapshots: [Candidate]) -> [[Reason]] {
    var reasons = snapshots.map { $0.takenAt == nil ? [Reason.undated] : [] }
    var dated: [(index: Int, moment: Instant)] = []
    for (index, snapshot) in snapshots.enumerated() {
      if let moment = snapshot.takenAt { dated.append((index, moment)) }
    }
    // If two are from the same second, the one that comes first counts as the later one.
    dated.sort { ($1.moment, $0.index) < ($0.moment, $1.index) }
    for (index, _) in dated.prefix(max(1, latest)) { reasons[index].append(.latest) }
    let rules: [(Reason, Int)] = [(.hour, hours), (.day, days), (.week, weeks), (.month, months)]
    for (reason, count) in rules {
      var seen: Set<String> = []
      for (index, moment) in dated {
        let (isNew, _) = seen.insert(Self.period(reason, of: moment))
        guard seen.count <= count else { break }
        if isNew { reasons[index].append(reason) }
      }
    }
    if let last = dated.first(where: { snapshots[$0.index].isProven }) { reasons[last.index].append(.proven) }
    return reasons
  }

  /// A name for the hour, day, week or month that a moment is in.
  private static func period(_ reason: Reason, of moment: Instant) -> String {
    switch reason {
    case .hour: String(moment.text.prefix(13))
    case .day: moment.dayText
    case .week: "\(firstMonday.days(until: moment) / 7)"
    case .month: String(moment.dayText.prefix(7))
    case .latest, .proven, .undated: ""
    }
  }

  /// 0001-01-01 was a Monday.
  private static let firstMonday = Instant(secondsSinceEpoch: -62_135_596_800)
}

extension SnapshotRetention {
  /// Says of each snapshot in a store why it stays. One that is refuted, damaged or doubtful fills no place.
  ///
  /// - Parameter entries: All snapshots of a cluster.
  /// - Returns: The reasons, in the same order. A snapshot without any can be removed.
  public func reasons(toKeep entries: [SnapshotArchive.Entry]) -> [[Reason]] {
    let now = Instant(secondsSinceEpoch: Int64(time(nil)))
    return reasons(toKeep: entries.map(\.record), SnapshotStanding.of(entries, at: now))
  }

  /// Likewise, for snapshots that are judged already.
  package func reasons(toKeep records: [SnapshotRecord], _ standings: [SnapshotStanding]) -> [[Reason]] {
    /// The reasons of some of them among each other. A link to a snapshot, or a copy of it, shares its place.
    func apply(to indices: [Int]) -> [SnapshotRecord: [Reason]] {
      var seen: Set<SnapshotRecord> = []
      let distinct = indices.filter { seen.insert(records[$0]).inserted }
      let proven = Set(indices.filter { standings[$0] == .good }.map { records[$0] })
      let candidates = distinct.map {
        Candidate(takenAt: Instant(records[$0].takenAt), isProven: proven.contains(records[$0]))
      }
      return Dictionary(uniqueKeysWithValues: zip(distinct.map { records[$0] }, reasons(toKeep: candidates)))
    }
    let usable = records.indices.filter { standings[$0].isUsable }
    let (kept, keptIfWhole) = (apply(to: usable), apply(to: Array(records.indices)))
    let newest = usable.map { records[$0] }.max { $0.hasOlderData(than: $1) }
    return zip(records, standings).map { record, standing in
      switch standing {
      case .good, .unproven:
        let reasons = kept[record] ?? []
        return reasons.isEmpty && record == newest ? [.latest] : reasons
      case .doubtful, .foreign: return [.undated]
      case .refuted, .damaged:
        // Until there is a later one, it may hold the only copy of the last writes. And the verdict may be wrong, so it
        // does not shorten its life.
        let isSuperseded = newest.map { record.isBefore($0) && record.hasOlderData(than: $0) } == true
        return isSuperseded ? keptIfWhole[record] ?? [] : [.latest]
      }
    }
  }
}
