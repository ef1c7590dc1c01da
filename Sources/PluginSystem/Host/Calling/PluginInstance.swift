internal import CPluginABI
internal import QuorateContracts
internal import QuoratePluginMessages
internal import Synchronization

/// One instance of a plugin in this process. Each call runs on its own thread.
///
/// `@unchecked Sendable` is safe: only `instance` is not Sendable by itself. It is set in `init`, and the ABI allows it
/// on any thread until the plugin's `destroy` (quorate_plugin.h, THREADS). `use` ensures that `destroy` comes when
/// nothing else is in progress, and that nothing comes after it.
final class PluginInstance: @unchecked Sendable {
  private let library: PluginLibrary
  private let instance: UnsafeMutableRawPointer
  private let sink: ReplySink
  private let use = Mutex(Use())

  /// What is in progress in the plugin, besides the calls that the sink counts.
  private struct Use {
    /// How many times the plugin's `cancel` is running.
    var cancellations = 0
    /// Whether the plugin's `destroy` was called, or is to be by the last cancellation.
    var isOver = false
    /// What the last cancellation runs after it has destroyed the instance; nil: it does not destroy it.
    var afterwards: (@Sendable () -> Void)?
  }

  /// Creates an instance. Blocks.
  ///
  /// - Parameters:
  ///   - secrets: Asks for a secret, on a thread of the plugin's, which it blocks.
  ///   - deliver: Receives the instance's events, on any thread; it may block that thread.
  init(
    of library: PluginLibrary, kind: PluginKind, hostVersion: String,
    secrets: @escaping @Sendable (_ purpose: String, _ subject: String) -> SecretBytes?,
    deliver: @escaping @Sendable (ReplySink.Event) -> Void
  ) throws(PluginFault) {
    let id = library.identity.id
    guard library.identity.kinds.contains(kind) else {
      let has = library.identity.kinds.map(\.rawValue).joined(separator: ", ")
      throw PluginFault(
        plugin: id, .incompatible([FieldMismatch("kinds", expected: kind.rawValue, found: has)]))
    }
    let sink = ReplySink(plugin: id, secrets: secrets, deliver: deliver)
    let table = sink.makeHostTable(version: hostVersion)
    guard let instance = library.functions.create(library.functions.userdata, kind.abiBit, table) else {
      throw PluginFault(plugin: id, .notStarted(why: "it made no instance"))
    }
    self.library = library
    self.instance = instance
    self.sink = sink
  }

  /// Starts a call; the reply arrives as an event.
  func start(_ call: UInt64, _ function: String, _ message: PluginMessage, deadlineMilliseconds: UInt64) {
    let storage = CallStorage(
      id: call, function: function, message: message, deadlineMilliseconds: deadlineMilliseconds)
    // A call that comes too late has already failed with all others when the plugin was closed.
    let isBegun = use.withLock { use in
      if !use.isOver { sink.begin(call, storage) }
      return !use.isOver
    }
    guard isBegun else { return }
    let isStarted = DetachedThread.start { [self] in
      guard sink.enter(call) else { return }
      library.functions.call(instance, UnsafePointer(storage.pointer))
      sink.returned(call)
    }
    if !isStarted { sink.failed(call, .noThreads) }
  }

  /// Tells the plugin that a call was cancelled.
  func cancel(_ call: UInt64) {
    let isThere = use.withLock { use in
      if !use.isOver { use.cancellations += 1 }
      return !use.isOver
    }
    guard isThere else { return }
    if sink.cancelled(call) { library.functions.cancel(instance, call) }
    let afterwards = use.withLock { use in
      use.cancellations -= 1
      return use.cancellations == 0 ? use.afterwards : nil
    }
    guard let afterwards else { return }
    library.functions.destroy(instance)
    afterwards()
  }

  /// Ends the instance if no call is running; otherwise it stays. If the plugin is just being told about a
  /// cancellation, it is ended afterwards. Blocks. To be called once.
  ///
  /// - Parameter afterwards: Called when the instance has ended, or stays.
  func destroy(then afterwards: @escaping @Sendable () -> Void = {}) {
    let isFree = use.withLock { use -> Bool? in
      guard sink.callCount == 0 else { return nil }
      use.isOver = true
      if use.cancellations > 0 { use.afterwards = afterwards }
      return use.cancellations == 0
    }
    if isFree == false { return }
    if isFree == true { library.functions.destroy(instance) }
    afterwards()
  }
}
