/// The unit of a numeric flag (`etcd --help`).
enum EtcdFlagUnit: String {
  case bytes, megabytes, milliseconds, seconds

  init?(of flag: EtcdFlag) {
    switch flag.name {
    case let name where name.hasSuffix("-bytes"): self = .bytes
    case let name where name.hasSuffix("-megabytes"): self = .megabytes
    case "heartbeat-interval", "election-timeout": self = .milliseconds
    case let name where name.hasPrefix("proxy-"): self = .milliseconds
    case "auth-token-ttl": self = .seconds
    default: return nil
    }
  }

  /// Converts a number with its own unit. Like etcd's documentation, it takes `8GB` as 8589934592 bytes.
  func number(of text: String) -> Int64? {
    let value: Double?
    switch self {
    case .milliseconds: value = EtcdFlagValue.seconds(text).map { $0 * 1000 }
    case .seconds: value = EtcdFlagValue.seconds(text)
    case .bytes: value = Self.bytes(text)
    case .megabytes: value = Self.bytes(text).map { $0 / 1_048_576 }
    }
    guard let value, value >= 0, value < 9e18, value == value.rounded() else { return nil }
    return Int64(value)
  }

  private static func bytes(_ text: String) -> Double? {
    let plain = text.lowercased().filter { $0 != " " }
    let number = plain.prefix { $0.isASCII && $0.isNumber || $0 == "." }
    var unit = plain.dropFirst(number.count)
    if unit.last == "b" { unit = unit.dropLast() }
    if unit.last == "i" { unit = unit.dropLast() }
    guard let power = ["", "k", "m", "g", "t"].firstIndex(of: String(unit)), let count = Double(number) else {
      return nil
    }
    return (0..<power).reduce(count) { size, _ in size * 1024 }
  }
}

extension EtcdFlagValue {
  /// What the user most likely meant by a value that etcd does not accept; nil if it is unclear.
  func meant(by text: String, unit: EtcdFlagUnit?) -> String? {
    let plain = text.lowercased().filter { $0 != " " }
    let guess: String?
    switch self {
    case .boolean:
      guess =
        ["yes", "on", "y", "true", "enabled"].contains(plain)
        ? "true" : ["no", "off", "n", "false", "disabled"].contains(plain) ? "false" : nil
    case .integer, .unsigned, .unsigned32:
      guess = unit?.number(of: text).map { "\($0)" } ?? plain.filter { $0 != "," && $0 != "'" && $0 != "_" }
    case .duration, .interval, .retention: guess = Self.duration(meantBy: plain)
    case .word(let words):
      guess =
        words.first { $0.lowercased() == plain } ?? words.first { !$0.isEmpty && $0.lowercased().hasSuffix(plain) }
        ?? words.first { !$0.isEmpty && plain.hasPrefix($0.lowercased()) }
        ?? EditDistance.nearest(plain, among: words.filter { !$0.isEmpty })
    case .text, .urls, .origins, .gates, .ignored: guess = nil
    }
    return guess.flatMap { $0 != text && !$0.isEmpty && accepts($0) ? $0 : nil }
  }

  private static func duration(meantBy text: String) -> String? {
    let number = text.prefix { $0.isASCII && $0.isNumber }
    guard let count = Int(number) else { return nil }
    switch text.dropFirst(number.count) {
    case "": return "\(count)s"
    case "sec", "secs", "second", "seconds": return "\(count)s"
    case "min", "mins", "minute", "minutes": return "\(count)m"
    case "hour", "hours": return "\(count)h"
    case "d", "day", "days": return count < 1_000_000 ? "\(count * 24)h" : nil
    default: return nil
    }
  }
}
