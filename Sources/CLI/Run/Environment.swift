internal import Glibc
internal import QuorateBundle
internal import QuorateCore

/// What the process was started with.
enum Environment {
  /// The user's home folder.
  static var home: String? { ThisMachine.homeFolder }

  /// This program's own file; nil if the system does not say.
  static var program: String? {
    var bytes = [UInt8](repeating: 0, count: Int(PATH_MAX))
    let count = readlink("/proc/self/exe", &bytes, bytes.count)
    return count > 0 && count < bytes.count ? String(decoding: bytes[..<count], as: UTF8.self) : nil
  }

  /// The folder for what a program keeps between runs (XDG base directories).
  static var stateFolder: String? { ThisMachine.stateFolder }

  /// The folder for a user's configuration of programs (XDG base directories).
  static var configurationFolder: String? {
    if let folder = environment("XDG_CONFIG_HOME"), folder.hasPrefix("/") { return folder }
    return home.map { $0 + "/.config" }
  }

  /// The login name, and this machine's.
  static var whoAndWhere: String { ThisMachine.whoAndWhere }

  /// This process.
  static var processID: Int32 { getpid() }

  /// Seconds since 1970.
  static func now() -> Double { ThisMachine.now() }

  /// This moment.
  @Sendable static func moment() -> Instant { Instant(secondsSinceEpoch: Int64(now())) }

  /// How far this machine's time zone is ahead of UTC; 0 if it has none.
  static func secondsAheadOfUTC(at moment: Instant) -> Int64 {
    var seconds = time_t(moment.secondsSinceEpoch)
    var parts = tm()
    return localtime_r(&seconds, &parts) == nil ? 0 : Int64(parts.tm_gmtoff)
  }
}
