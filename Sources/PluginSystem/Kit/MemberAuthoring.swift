public import QuorateContracts

/// Exports a service manager from a Swift library, as ``exportedIssuer(_:version:summary:lowestHost:make:)`` exports an
/// issuer.
public func exportedServiceManager(
  _ id: String, version: String, summary: String = "", lowestHost: String? = nil,
  make: @escaping @Sendable (SettingsValue, PluginContext) throws(PluginError) -> any ServiceManager
) -> UnsafeRawPointer {
  exportedPlugin(
    PluginRegistration(
      descriptor: PluginDescriptor(
        id: id, kind: .serviceManager, version: version, summary: summary, settings: SchemaObject()),
      make: .serviceManager(make)), lowestHost: lowestHost)
}

/// Exports a manifest writer from a Swift library in the same way.
public func exportedManifestWriter(
  _ id: String, version: String, summary: String = "", lowestHost: String? = nil,
  make: @escaping @Sendable (SettingsValue, PluginContext) throws(PluginError) -> any ManifestWriter
) -> UnsafeRawPointer {
  exportedPlugin(
    PluginRegistration(
      descriptor: PluginDescriptor(
        id: id, kind: .manifestWriter, version: version, summary: summary, settings: SchemaObject()),
      make: .manifestWriter(make)), lowestHost: lowestHost)
}
