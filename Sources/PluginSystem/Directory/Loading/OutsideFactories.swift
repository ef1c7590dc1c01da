public import QuoratePlan
public import QuoratePluginHost

/// Adapts an external plugin to each kind of plugin: **the only place** that names a kind's adapter.
public enum OutsideFactories {
  /// Creates the proxy for a plugin from its settings.
  public typealias MakeRemote = @Sendable (SettingsValue, PluginContext) -> RemotePlugin

  /// The factory of a kind.
  ///
  /// - Parameters:
  ///   - kind: The kind to run the plugin as.
  ///   - remote: Creates the proxy.
  public static func factory(of kind: PluginKind, remote: @escaping MakeRemote) -> PluginRegistration.Factory {
    switch kind {
    case .certIssuer:
      .certIssuer { settings, context throws(PluginError) in RemoteCertIssuer(remote(settings, context)) }
    case .serviceManager:
      .serviceManager { settings, context throws(PluginError) in RemoteServiceManager(remote(settings, context)) }
    case .manifestWriter:
      .manifestWriter { settings, context throws(PluginError) in RemoteManifestWriter(remote(settings, context)) }
    case .transport:
      .transport { settings, context throws(PluginError) in RemoteTransport(remote(settings, context)) }
    case .snapshotStore:
      .snapshotStore { settings, context throws(PluginError) in RemoteSnapshotStore(remote(settings, context)) }
    }
  }

  /// The factory of a plugin whose manifest names a bundled one to wrap that does not exist.
  static func refusal(of kind: PluginKind, _ plugin: String, wrapping name: String) -> PluginRegistration.Factory {
    let error = PluginError(
      plugin: plugin, why: "its manifest says that it wraps `\(name)`, and no bundled \(kind.rawValue) has this name",
      fix: "correct `wraps` in its manifest; `quorate plugins list` has the names")
    return switch kind {
    case .certIssuer: .certIssuer { _, _ throws(PluginError) in throw error }
    case .serviceManager: .serviceManager { _, _ throws(PluginError) in throw error }
    case .manifestWriter: .manifestWriter { _, _ throws(PluginError) in throw error }
    case .transport: .transport { _, _ throws(PluginError) in throw error }
    case .snapshotStore: .snapshotStore { _, _ throws(PluginError) in throw error }
    }
  }

  /// The factory of a plugin that wraps a bundled one, which has its own settings from the same mapping.
  ///
  /// - Parameters:
  ///   - bundled: The plugin that does the work. A transport and a snapshot store cannot be wrapped: they are made
  ///     as they are.
  ///   - remote: Creates the proxy.
  public static func factory(
    wrapping bundled: PluginRegistration, remote: @escaping MakeRemote
  ) -> PluginRegistration.Factory {
    let schema = bundled.descriptor.settings
    @Sendable func own(_ settings: SettingsValue) -> SettingsValue {
      .object((settings.object ?? [:]).filter { schema[$0.key] != nil })
    }
    return switch bundled.make {
    case .certIssuer(let make):
      .certIssuer { settings, context throws(PluginError) in
        ApprovedIssuer(try make(own(settings), context), approvedBy: remote(settings, context))
      }
    case .serviceManager(let make):
      .serviceManager { settings, context throws(PluginError) in
        WrappingServiceManager(try make(own(settings), context), changedBy: remote(settings, context))
      }
    case .manifestWriter(let make):
      .manifestWriter { settings, context throws(PluginError) in
        WrappingManifestWriter(try make(own(settings), context), changedBy: remote(settings, context))
      }
    case .transport, .snapshotStore: bundled.make
    }
  }
}
