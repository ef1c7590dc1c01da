internal import CPluginABI
internal import Glibc
internal import QuorateContracts
internal import QuoratePluginMessages
internal import Synchronization

/// A plugin's library in this process. It is never unloaded: a Swift library cannot be, and a late thread of any
/// other would crash.
struct PluginLibrary: Sendable {
  let identity: PluginIdentity
  let functions: PluginFunctions
  /// The files that libraries were loaded from. Static because `dlopen`'s table of names is process-wide.
  private static let loaded = Mutex<[OwnedDescriptor]>([])

  /// Loads a library and reads its descriptor. Blocks, and runs code of the library.
  ///
  /// - Parameters:
  ///   - file: The library's file; a path without a slash would be searched for, so it needs one.
  ///   - hostVersion: The version of Quorate.
  init(_ file: PluginFile, hostVersion: String) throws(PluginFault) {
    let name = file.name
    guard file.path.contains("/") else {
      throw PluginFault(plugin: name, .notLoadable(why: "a library is named by its path"))
    }
    var path = file.path
    if let descriptor = file.descriptor {
      // The dynamic linker treats equal names as one library, so this number must never be reused for another file.
      Self.loaded.withLock { $0.append(descriptor) }
      path = "/proc/self/fd/\(descriptor.number)"
    }
    guard let handle = dlopen(path, RTLD_NOW | RTLD_LOCAL) else {
      let why = dlerror().map { String(cString: $0) } ?? "no reason is given"
      throw PluginFault(
        plugin: name, .notLoadable(why: file.descriptor == nil ? why : why.replacing(path, with: file.path)))
    }
    typealias Entry = @convention(c) () -> UnsafeRawPointer?
    guard let symbol = dlsym(handle, QUORATE_PLUGIN_ENTRY),
      let descriptor = unsafeBitCast(symbol, to: Entry.self)()
    else { throw PluginFault(plugin: name, .noEntry) }
    (identity, functions) = try DescriptorReader(library: name, hostVersion: hostVersion).read(descriptor)
  }
}

/// The functions of a plugin (`quorate_functions`): all are there.
///
/// `@unchecked Sendable` is safe: nothing is written after `init`. The functions are C's, in a library that is never
/// unloaded, and the ABI has them called on any thread (quorate_plugin.h, THREADS). `userdata` is only handed to
/// `create`, which gets its own thread.
struct PluginFunctions: @unchecked Sendable {
  let userdata: UnsafeMutableRawPointer?
  let create:
    @convention(c) (UnsafeMutableRawPointer?, UInt32, UnsafePointer<quorate_host>?) -> UnsafeMutableRawPointer?
  let destroy: @convention(c) (UnsafeMutableRawPointer?) -> Void
  let call: @convention(c) (UnsafeMutableRawPointer?, UnsafePointer<quorate_call>?) -> Void
  let cancel: @convention(c) (UnsafeMutableRawPointer?, UInt64) -> Void
}
