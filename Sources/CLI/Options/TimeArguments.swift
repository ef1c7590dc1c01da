internal import ArgumentParser
internal import QuorateConfiguration

/// A long time, written as in the configuration: `30d`, `2w`, `1h30m`. A number alone means days.
struct LifetimeArgument: ExpressibleByArgument, Equatable {
  let seconds: Int64

  init?(argument: String) {
    guard let seconds = try? GoDuration.seconds(Int(argument) == nil ? argument : argument + "d"), seconds >= 0 else {
      return nil
    }
    self.seconds = seconds
  }

  /// The same time, to be typed again.
  var text: String {
    let units: [(seconds: Int64, name: String)] = [(86_400, "d"), (3600, "h"), (60, "m")]
    return units.first { seconds.isMultiple(of: $0.seconds) }.map { "\(seconds / $0.seconds)\($0.name)" }
      ?? "\(seconds)s"
  }
}

/// A short time, written as in the configuration: `90s`, `5m`. A number alone means seconds.
struct SecondsArgument: ExpressibleByArgument, Equatable {
  let seconds: Double

  init?(argument: String) {
    guard let seconds = Double(argument) ?? (try? GoDuration.seconds(argument)).map(Double.init) else { return nil }
    self.seconds = seconds
  }
}
