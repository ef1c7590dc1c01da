public import QuorateContracts
internal import QuoratePluginMessages

/// An external manifest writer. Impossible values in its answers are refused on arrival.
public struct RemoteManifestWriter: ManifestWriter {
  private let plugin: RemotePlugin

  /// Creates a manifest writer of a plugin.
  public init(_ plugin: RemotePlugin) { self.plugin = plugin }

  /// Asks what must be known of a host.
  public func probes(for member: MemberContext) async throws(PluginError) -> [Probe] {
    try await plugin.call(.manifestWriterProbes, MemberQuestion(member)).probes
  }

  /// Asks for the files that describe the member.
  public func manifest(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ManifestReply {
    try await plugin.call(.manifestWriterManifest, ManifestQuestion(AnsweredMember(member, answers)))
  }
}
