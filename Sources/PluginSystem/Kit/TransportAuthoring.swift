public import QuorateContracts

/// Exports a transport from a Swift library, as ``exportedIssuer(_:version:summary:lowestHost:make:)`` exports an
/// issuer.
public func exportedTransport(
  _ id: String, version: String, summary: String = "", lowestHost: String? = nil,
  make: @escaping @Sendable (SettingsValue, PluginContext) throws(PluginError) -> any Transport
) -> UnsafeRawPointer {
  exportedPlugin(
    PluginRegistration(
      descriptor: PluginDescriptor(
        id: id, kind: .transport, version: version, summary: summary, settings: SchemaObject()),
      make: .transport(make)), lowestHost: lowestHost)
}
