internal import CPluginProcess
public import QuoratePluginMessages

/// A plugin's file. If it is already open, that file is loaded, whatever its path leads to by then.
public struct PluginFile: Sendable {
  /// Its path, for messages; without a descriptor it is also what is opened.
  public var path: String
  /// The file, to read from.
  public var descriptor: OwnedDescriptor?
  /// The plugin's name until it has given its own; the last part of the path if it is unknown.
  public var name: String

  /// Creates a value.
  public init(path: String, descriptor: OwnedDescriptor? = nil, name: String? = nil) {
    self.path = path
    self.descriptor = descriptor
    self.name = name ?? String(path.split(separator: "/").last ?? Substring(path))
  }
}

extension OwnedDescriptor {
  /// A copy of a file in memory that cannot be changed any more, not even by this process; nil if there is no memory
  /// for it, or the file cannot be read. Blocks while it reads.
  public convenience init?(sealedCopyOf file: OwnedDescriptor) {
    let number = quorate_sealed_copy(file.number)
    guard number >= 0 else { return nil }
    self.init(owning: number)
  }
}
