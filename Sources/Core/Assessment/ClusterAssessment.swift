/// What can be found out about a cluster over open connections: what its hosts have, how its members are, and why.
/// Nothing is changed.
struct ClusterAssessment: Sendable {
  /// What the run was given.
  let settings: RunSettings
  /// The open connections, by host name.
  let sessions: [String: HostSession]

  /// What a plugin is given about a host's member.
  func context(of host: HostSpec, token: String?, phase: MemberPhase) -> MemberContext {
    settings.context(of: host, token: token, phase: phase)
  }
}
