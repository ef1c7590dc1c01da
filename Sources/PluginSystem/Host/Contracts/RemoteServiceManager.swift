public import QuorateContracts
internal import QuoratePluginMessages

/// An external service manager. Impossible values in its answers are refused on arrival.
public struct RemoteServiceManager: ServiceManager {
  private let plugin: RemotePlugin

  /// Creates a service manager of a plugin.
  public init(_ plugin: RemotePlugin) { self.plugin = plugin }

  /// Asks what must be known of a host.
  public func probes(for member: MemberContext) async throws(PluginError) -> [Probe] {
    try await plugin.call(.serviceManagerProbes, MemberQuestion(member)).probes
  }

  /// Asks what the host needs.
  public func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply {
    try await plugin.call(.serviceManagerService, AnsweredMember(member, answers))
  }
}
