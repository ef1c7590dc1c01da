internal import Glibc

/// A moment, in whole seconds since 1970-01-01T00:00:00Z: the precision of X.509.
public struct Instant: Sendable, Codable, Hashable, Comparable {
  /// Seconds since 1970-01-01T00:00:00Z.
  public var secondsSinceEpoch: Int64

  /// Creates a moment from seconds since 1970-01-01T00:00:00Z.
  public init(secondsSinceEpoch: Int64) { self.secondsSinceEpoch = secondsSinceEpoch }

  /// Reads a moment as ``text`` writes it; nil: it is something else.
  public init?(_ text: String) {
    let shape = String(text.map { "0"..."9" ~= $0 ? "0" : $0 })
    let numbers = text.split { !("0"..."9" ~= $0) }.compactMap { Int32($0) }
    guard shape == "0000-00-00T00:00:00Z", numbers.count == 6 else { return nil }
    var parts = tm()
    (parts.tm_year, parts.tm_mon, parts.tm_mday) = (numbers[0] - 1900, numbers[1] - 1, numbers[2])
    (parts.tm_hour, parts.tm_min, parts.tm_sec) = (numbers[3], numbers[4], numbers[5])
    self.init(secondsSinceEpoch: Int64(timegm(&parts)))
    // The 30th of February would be a day in March.
    guard self.text == text else { return nil }
  }

  /// The earlier moment is less.
  public static func < (left: Instant, right: Instant) -> Bool { left.secondsSinceEpoch < right.secondsSinceEpoch }

  /// The moment this many seconds later.
  public func advanced(bySeconds seconds: Int64) -> Instant {
    Instant(secondsSinceEpoch: secondsSinceEpoch + seconds)
  }

  /// Whole days from this moment to another, rounded down.
  public func days(until other: Instant) -> Int64 {
    let difference = other.secondsSinceEpoch - secondsSinceEpoch
    return difference >= 0 ? difference / 86_400 : -((-difference + 86_399) / 86_400)
  }

  /// The day in UTC: `2026-11-23`.
  public var dayText: String { formatted("%Y-%m-%d") }

  /// The moment in UTC as RFC 3339 writes it: `2026-11-23T02:03:00Z`.
  public var text: String { formatted("%Y-%m-%dT%H:%M:%SZ") }

  /// The moment in UTC as a part of a name: `20261123-0203`.
  package var nameText: String { formatted("%Y%m%d-%H%M%S") }

  private func formatted(_ format: String) -> String {
    var seconds = time_t(secondsSinceEpoch)
    var parts = tm()
    guard gmtime_r(&seconds, &parts) != nil else { return "\(secondsSinceEpoch) s" }
    return withUnsafeTemporaryAllocation(of: CChar.self, capacity: 64) { buffer in
      let count = strftime(buffer.baseAddress, buffer.count, format, &parts)
      return String(decoding: buffer.prefix(count).lazy.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
  }
}

extension Int64 {
  /// A number of days: `1 day`, `30 days`.
  public var daysText: String { self == 1 ? "1 day" : "\(self) days" }
}
