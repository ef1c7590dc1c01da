internal import Glibc

/// The user that a host was surveyed as, and when. `id` and `date` would start two more programs; one more `stat` is
/// free.
extension ProbeAnswers {
  /// A folder that belongs to whichever process looks at it (proc(5)), and is created at that moment.
  package static let askingFolder = "/proc/self/fd"

  /// The user that the host was surveyed as; nil if ``askingFolder`` was not probed or does not exist.
  package var login: FileOwner? {
    let folder = file(Self.askingFolder)
    return folder.kind == .folder ? folder.owner : nil
  }

  /// When the host was surveyed, by its own clock, in seconds since 1970; nil if unknown.
  package var askedAt: Double? {
    let fields = file(Self.askingFolder).fingerprint.split(separator: "|", omittingEmptySubsequences: false)
    guard fields.count == 9 else { return nil }
    // `2026-11-23 02:03:00.123456789 +0100`
    let numbers = fields[7].split { !$0.isNumber }.compactMap { Int32($0) }
    guard numbers.count == 8 else { return nil }
    var parts = tm()
    parts.tm_year = numbers[0] &- 1_900
    parts.tm_mon = numbers[1] &- 1
    parts.tm_mday = numbers[2]
    parts.tm_hour = numbers[3]
    parts.tm_min = numbers[4]
    parts.tm_sec = numbers[5]
    let zone = Double(numbers[7] / 100) * 3_600 + Double(numbers[7] % 100) * 60
    let isWest = fields[7].split(separator: " ").last?.hasPrefix("-") == true
    return Double(timegm(&parts)) + Double(numbers[6]) / 1e9 + (isWest ? zone : -zone)
  }
}
