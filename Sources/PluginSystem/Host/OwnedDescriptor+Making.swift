internal import QuorateContracts
internal import CPluginProcess
internal import Glibc
internal import QuoratePluginMessages

extension OwnedDescriptor {
  /// A file in memory with these bytes, to be read from its start; nil if there is no descriptor or memory for it.
  convenience init?(holding bytes: [UInt8]) {
    let number = quorate_memory_file()
    guard number >= 0 else { return nil }
    self.init(owning: number)
    guard bytes.withUnsafeBytes({ FileDescriptors.write(all: $0, to: number) }) else { return nil }
    lseek(number, 0, SEEK_SET)
  }

  /// A pipe that child processes do not inherit.
  static func pipe(for plugin: String = "") throws(PluginFault) -> (read: OwnedDescriptor, write: OwnedDescriptor) {
    var ends: [Int32] = [-1, -1]
    guard pipe2(&ends, O_CLOEXEC) == 0 else { throw notStarted(plugin) }
    return (OwnedDescriptor(owning: ends[0]), OwnedDescriptor(owning: ends[1]))
  }

  /// Two connected sockets that child processes do not inherit.
  static func socketPair(for plugin: String) throws(PluginFault) -> (OwnedDescriptor, OwnedDescriptor) {
    guard let (one, other) = FileDescriptors.socketPair() else { throw notStarted(plugin) }
    return (OwnedDescriptor(owning: one), OwnedDescriptor(owning: other))
  }

  private static func notStarted(_ plugin: String) -> PluginFault {
    PluginFault(plugin: plugin, .notStarted(why: String(cString: strerror(errno))))
  }
}
