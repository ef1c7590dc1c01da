public import QuorateContracts

/// Exports a snapshot store from a Swift library, as ``exportedIssuer(_:version:summary:lowestHost:make:)`` exports an
/// issuer.
public func exportedSnapshotStore(
  _ id: String, version: String, summary: String = "", lowestHost: String? = nil,
  make: @escaping @Sendable (SettingsValue, PluginContext) throws(PluginError) -> any SnapshotStore
) -> UnsafeRawPointer {
  exportedPlugin(
    PluginRegistration(
      descriptor: PluginDescriptor(
        id: id, kind: .snapshotStore, version: version, summary: summary, settings: SchemaObject()),
      make: .snapshotStore(make)), lowestHost: lowestHost)
}
