internal import Glibc

/// The monotonic clock in nanoseconds, for timeouts of `poll` and `epoll`.
package enum Uptime {
  package static var now: UInt64 {
    var time = timespec()
    clock_gettime(CLOCK_MONOTONIC, &time)
    return UInt64(time.tv_sec) * 1_000_000_000 + UInt64(time.tv_nsec)
  }

  /// The time some seconds from now.
  package static func after(_ seconds: Double) -> UInt64 { now + UInt64(max(0, min(seconds, 1e9)) * 1e9) }

  /// The seconds until a time; 0 if it has passed.
  package static func seconds(until time: UInt64) -> Double { Double(time - min(time, now)) / 1e9 }
}
