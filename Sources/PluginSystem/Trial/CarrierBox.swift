internal import QuoratePluginHost
internal import Synchronization

/// Holds the carrier that was started last, to find its process.
final class CarrierBox: Sendable {
  private let carrier = Mutex<(any PluginCarrier)?>(nil)

  func set(_ value: any PluginCarrier) { carrier.withLock { $0 = value } }

  /// The carrier; nil: none was started.
  var value: (any PluginCarrier)? { carrier.withLock { $0 } }

  /// The plugin's own process; nil if it runs in this one.
  var process: Int32? {
    carrier.withLock { carrier in
      switch carrier {
      case let child as ChildCarrier: child.processID
      case let program as ExecutableCarrier: program.processID
      default: nil
      }
    }
  }
}
