/// The type of a flag's value, by Go's rules (packages `flag`, `strconv` and `time`).
package enum EtcdFlagValue: Sendable, Hashable {
  case text, boolean, integer, unsigned, unsigned32, duration
  /// A duration above zero.
  case interval
  /// A duration, or a number of hours or revisions.
  case retention
  /// Comma-separated URLs; their form is checked elsewhere.
  case urls
  /// `*`, or URLs with a port.
  case origins
  /// Comma-separated `Name=true`.
  case gates
  /// One of these words.
  case word([String])
  /// Anything: etcd accepts the flag and ignores it.
  case ignored

  /// Parses the type in a row of ``EtcdFlagTable``.
  init(_ text: Substring) {
    switch text {
    case "text": self = .text
    case "boolean": self = .boolean
    case "integer": self = .integer
    case "unsigned": self = .unsigned
    case "unsigned32": self = .unsigned32
    case "duration": self = .duration
    case "interval": self = .interval
    case "retention": self = .retention
    case "urls": self = .urls
    case "origins": self = .origins
    case "gates": self = .gates
    case "ignored": self = .ignored
    default: self = .word(text.split(separator: "|", omittingEmptySubsequences: false).map(String.init))
    }
  }

  /// Whether etcd starts with this value.
  package func accepts(_ text: String) -> Bool {
    switch self {
    case .text, .urls, .ignored: true
    case .boolean: Self.boolean(text) != nil
    case .integer: Self.integer(text) != nil
    case .unsigned: Self.magnitude(text[...]) != nil
    case .unsigned32: Self.magnitude(text[...]).map { $0 <= UInt64(UInt32.max) } ?? false
    case .duration: Self.seconds(text) != nil
    case .interval: Self.seconds(text).map { $0 > 0 } ?? false
    case .retention: Self.seconds(text) != nil || Self.integer(text) != nil
    case .origins:
      text == "*" || text.split(separator: ",", omittingEmptySubsequences: false).allSatisfy(ManagedFlags.isURL)
    case .gates: EtcdGates(text).settings.allSatisfy { !$0.name.isEmpty && Self.boolean($0.value) != nil }
    case .word(let words): words.contains(text)
    }
  }

  /// What it accepts, to complete a sentence that begins with "it takes".
  var description: String {
    switch self {
    case .text, .ignored: "any text"
    case .boolean: "`true` or `false`"
    case .integer, .unsigned: "a whole number"
    case .unsigned32: "a whole number up to \(UInt32.max)"
    case .duration: "a length of time with its unit, such as `5s` or `2h`"
    case .interval: "a length of time above zero, such as `1m`"
    case .retention: "a length of time, such as `5m`, or a whole number"
    case .urls: "URLs, with commas between them"
    case .origins: "`*`, or URLs with a port, with commas between them"
    case .gates: "`Name=true` or `Name=false`, with commas between them"
    case .word(let words): "one of " + words.filter { !$0.isEmpty }.map { "`\($0)`" }.joined(separator: ", ")
    }
  }

  /// `strconv.ParseBool`.
  package static func boolean(_ text: String) -> Bool? {
    switch text {
    case "1", "t", "T", "true", "TRUE", "True": true
    case "0", "f", "F", "false", "FALSE", "False": false
    default: nil
    }
  }

  /// `strconv.ParseInt` with the base 0 and 64 bits.
  package static func integer(_ text: String) -> Int64? {
    let isNegative = text.hasPrefix("-")
    guard let magnitude = magnitude(isNegative || text.hasPrefix("+") ? text.dropFirst() : text[...]) else {
      return nil
    }
    guard isNegative else { return Int64(exactly: magnitude) }
    return magnitude <= UInt64(1) << 63 ? Int64(truncatingIfNeeded: 0 &- magnitude) : nil
  }

  /// `strconv.ParseUint` with the base 0: `0x10`, `0b10`, `010` and `1_000` are numbers too.
  static func magnitude(_ text: Substring) -> UInt64? {
    var digits = text.lowercased()
    var radix = 10
    for (prefix, base) in [("0x", 16), ("0b", 2), ("0o", 8), ("0", 8)]
    where digits.hasPrefix(prefix) && digits.count > 1 {
      digits.removeFirst(prefix.count)
      radix = base
      break
    }
    let parts = digits.split(separator: "_", omittingEmptySubsequences: false)
    let hasGaps = parts.dropFirst(radix == 10 ? 0 : 1).contains(where: \.isEmpty) || parts.last?.isEmpty == true
    guard !hasGaps, let first = parts.joined().utf8.first, first != UInt8(ascii: "+"), first != UInt8(ascii: "-") else {
      return nil
    }
    return UInt64(parts.joined(), radix: radix)
  }

  /// `time.ParseDuration`, in seconds.
  static func seconds(_ text: String) -> Double? {
    let units = [
      "ns": 1e-9, "us": 1e-6, "µs": 1e-6, "μs": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600,
    ]
    var rest = text.hasPrefix("-") || text.hasPrefix("+") ? text.dropFirst() : text[...]
    if rest == "0" { return 0 }
    guard !rest.isEmpty else { return nil }
    var total = 0.0
    while !rest.isEmpty {
      let number = rest.prefix { $0.isASCII && $0.isNumber || $0 == "." }
      rest = rest.dropFirst(number.count)
      let unit = rest.prefix { !($0.isASCII && $0.isNumber || $0 == ".") }
      rest = rest.dropFirst(unit.count)
      guard number.contains(where: \.isNumber), number.count(where: { $0 == "." }) <= 1,
        let count = Double("0" + number + (number.hasSuffix(".") ? "0" : "")), let length = units[String(unit)]
      else { return nil }
      total += count * length
    }
    // Go counts nanoseconds in 64 bits.
    guard total < 9.2e9 else { return nil }
    return text.hasPrefix("-") ? -total : total
  }
}
