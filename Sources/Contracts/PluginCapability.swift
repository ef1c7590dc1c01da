/// A property of a plugin that checks and advice depend on. They ask for it, never for a plugin's name.
package enum PluginCapability: Sendable, Hashable {
  /// A transport that runs everything on this machine, whatever a host's address is.
  case runsOnThisMachine
  /// A transport that logs in at a host's endpoint: two hosts with one endpoint are one machine.
  case logsInAtEndpoint
  /// A manifest writer that has the host's own kubeadm write the manifest.
  case runsKubeadm
  /// A snapshot store whose address is a folder on this machine.
  case storesInLocalFolder
}

extension PluginDescriptor {
  /// The same descriptor, with a capability.
  package func with(_ capability: PluginCapability) -> PluginDescriptor {
    var descriptor = self
    descriptor.capabilities.insert(capability)
    return descriptor
  }
}

extension [PluginDescriptor] {
  /// Whether the plugin with this name has a capability.
  package func plugin(_ id: String, has capability: PluginCapability) -> Bool {
    contains { $0.id == id && $0.capabilities.contains(capability) }
  }
}
