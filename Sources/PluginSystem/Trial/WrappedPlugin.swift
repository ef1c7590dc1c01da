public import QuorateContracts
internal import QuoratePluginHost

/// The bundled plugin that a plugin wraps, made for its trial.
public enum WrappedPlugin: Sendable {
  /// It approves what this one signs.
  case issuer(any CertIssuer)
  /// It changes what this one answers.
  case serviceManager(any ServiceManager)
  /// Likewise.
  case manifestWriter(any ManifestWriter)

  /// Makes the bundled plugin; nil for a transport, which nothing wraps.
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
  /// The plugin as a run has it: alone, or with the bundled one that it wraps.
  func asIssuer(_ remote: RemotePlugin) -> any CertIssuer {
    if case .issuer(let inner)? = wrapped { return ApprovedIssuer(inner, approvedBy: remote) }
    return RemoteCertIssuer(remote)
  }

  /// Likewise.
  func asServiceManager(_ remote: RemotePlugin) -> any ServiceManager {
    if case .serviceManager(let inner)? = wrapped { return WrappingServiceManager(inner, changedBy: remote) }
    return RemoteServiceManager(remote)
  }

  /// Likewise.
  func asManifestWriter(_ remote: RemotePlugin) -> any ManifestWriter {
    if case .manifestWriter(let inner)? = wrapped { return WrappingManifestWriter(inner, changedBy: remote) }
    return RemoteManifestWriter(remote)
  }
}
