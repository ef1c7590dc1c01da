internal import CSpawn
import Glibc
package import QuorateContracts
import Synchronization

/// Tells a call's thread to stop while it waits in `poll`.
package final class CallStop: Sendable {
  /// Becomes readable when the signal is raised.
  package let descriptor: Int32
  private let writeEnd: Int32
  private let error = Mutex<TransportError?>(nil)

  /// Creates a signal; nil if no descriptors are left.
  package init?() {
    var ends: [Int32] = [-1, -1]
    guard pipe2(&ends, O_CLOEXEC | O_NONBLOCK) == 0 else { return nil }
    descriptor = ends[0]
    writeEnd = ends[1]
  }

  deinit {
    close(descriptor)
    close(writeEnd)
  }

  /// Why to stop; nil: continue.
  package var reason: TransportError? { error.withLock { $0 } }

  /// Raises the signal. If it is raised again, the first reason stays.
  package func raise(_ reason: TransportError) {
    error.withLock { if $0 == nil { $0 = reason } }
    var byte: UInt8 = 1
    _ = write(writeEnd, &byte, 1)
  }
}
