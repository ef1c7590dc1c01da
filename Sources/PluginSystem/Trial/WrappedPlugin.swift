public import QuorateContracts
internal import QuoratePluginHost

/// The bundled plugin that the plugin under test wraps.
public enum WrappedPlugin: Sendable {
  /// The issuer whose requests it approves.
  case issuer(any CertIssuer)
  /// The plugin whose answers it changes.
  case serviceManager(any ServiceManager)
  /// The same for this kind.
  case manifestWriter(any ManifestWriter)

  /// Creates the bundled plugin; nil for a transport, which nothing wraps.
  ///
  /// - Parameters:
  ///   - registration: The bundled plugin.
  ///   - settings: What is under `with:`, of which it has its own part.
  ///   - context: What every plugin is given.
  /// - Throws: ``PluginError`` when it refuses its settings.
  public init?(
    _ registration: PluginRegistration, settings: SettingsValue, context: PluginContext
  ) throws(PluginError) {
    let schema = registration.descriptor.settings
    let own = SettingsValue.object((settings.object ?? [:]).filter { schema[$0.key] != nil })
    switch registration.make {
    case .certIssuer(let make): self = .issuer(try make(own, context))
    case .serviceManager(let make): self = .serviceManager(try make(own, context))
    case .manifestWriter(let make): self = .manifestWriter(try make(own, context))
    case .transport, .snapshotStore: return nil
    }
  }
}

extension PluginTrial {
  /// The plugin as a run uses it: alone, or with the bundled one that it wraps.
  func asIssuer(_ remote: RemotePlugin) -> any CertIssuer {
    if case .issuer(let inner)? = wrapped { return ApprovedIssuer(inner, approvedBy: remote) }
    return RemoteCertIssuer(remote)
  }

  /// The same for this kind.
  func asServiceManager(_ remote: RemotePlugin) -> any ServiceManager {
    if case .serviceManager(let inner)? = wrapped { return WrappingServiceManager(inner, changedBy: remote) }
    return RemoteServiceManager(remote)
  }

  /// The same for this kind.
  func asManifestWriter(_ remote: RemotePlugin) -> any ManifestWriter {
    if case .manifestWriter(let inner)? = wrapped { return WrappingManifestWriter(inner, changedBy: remote) }
    return RemoteManifestWriter(remote)
  }
}
