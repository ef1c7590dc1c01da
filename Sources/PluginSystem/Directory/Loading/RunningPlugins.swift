internal import QuoratePluginHost
internal import Synchronization

/// The external plugins that a run created, which are closed when it ends. A plugin cleans up and flushes when it is
/// closed, not when its process is killed.
public final class RunningPlugins: Sendable {
  private let made = Mutex<[RemotePlugin]>([])

  /// Creates an empty list.
  public init() {}

  /// Records a plugin; it need not be started.
  func add(_ plugin: RemotePlugin) { made.withLock { $0.append(plugin) } }

  /// Ends those that were started, all at once; each has five seconds.
  public func close() async {
    let plugins = made.withLock { made in
      defer { made = [] }
      return made
    }
    await withTaskGroup(of: Void.self) { group in
      for plugin in plugins { group.addTask { await plugin.close() } }
    }
  }
}
