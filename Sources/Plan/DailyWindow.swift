/// A time of day in UTC, from one minute up to another. It may span midnight.
public struct DailyWindow: Sendable, Hashable, CustomStringConvertible {
  private let start: Int64
  private let end: Int64

  /// Reads `02:00-05:00`; nil if it is something else, or an empty window.
  public init?(_ text: String) {
    func minutes(_ time: Substring) -> Int64? {
      let parts = time.split(separator: ":", omittingEmptySubsequences: false)
      guard parts.count == 2, parts[1].count == 2, let hour = UInt8(parts[0]), let minute = UInt8(parts[1]),
        minute < 60, hour < 24 || hour == 24 && minute == 0
      else { return nil }
      return Int64(hour) * 60 + Int64(minute)
    }
    let ends = text.filter { $0 != " " }.split(omittingEmptySubsequences: false) { $0 == "-" || $0 == "–" }
    guard ends.count == 2, let start = minutes(ends[0]), let end = minutes(ends[1]), start != end, start < 1440 else {
      return nil
    }
    (self.start, self.end) = (start, end)
  }

  /// Whether a moment is in it.
  public func contains(_ moment: Instant) -> Bool {
    let minute = moment.secondsSinceEpoch / 60 % 1440
    return start < end ? start <= minute && minute < end : start <= minute || minute < end
  }

  /// `02:00-05:00 UTC`.
  public var description: String {
    func clock(_ minutes: Int64) -> Substring { Instant(secondsSinceEpoch: minutes * 60).text.dropFirst(11).prefix(5) }
    return "\(clock(start))-\(clock(end)) UTC"
  }
}
