internal import ArgumentParser

/// The remaining time of a certificate as people write it: `30d`, `2w`, `36h`, `90m`; a number alone means days.
struct LifetimeArgument: ExpressibleByArgument, Equatable {
  let seconds: Int64

  init?(argument: String) {
    let digits = argument.prefix { $0.isASCII && $0.isNumber }
    guard let number = Int64(digits), digits.count <= 9 else { return nil }
    let unit: Int64
    switch argument.dropFirst(digits.count) {
    case "", "d": unit = 86_400
    case "w": unit = 7 * 86_400
    case "h": unit = 3600
    case "m": unit = 60
    case "s": unit = 1
    default: return nil
    }
    seconds = number * unit
  }

  /// The same time, to be typed again.
  var text: String {
    let units: [(seconds: Int64, name: String)] = [(86_400, "d"), (3600, "h"), (60, "m")]
    return units.first { seconds.isMultiple(of: $0.seconds) }.map { "\(seconds / $0.seconds)\($0.name)" }
      ?? "\(seconds)s"
  }
}
