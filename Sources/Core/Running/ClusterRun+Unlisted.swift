/// Members on hosts that the configuration no longer has.
extension ClusterRun {
  /// Surveys them as well, if they can be reached at the addresses that the members know. One that serves is then
  /// removed last and stopped, and keeps its data set aside. Otherwise it would count as one that is down, and would
  /// continue alone.
  ///
  /// A host is believed only when its record names that very member: another machine may have the address by now.
  ///
  /// - Parameter survey: What was seen without them.
  /// - Returns: The survey including them; unchanged if there are none, or none can be reached.
  /// - Throws: ``RunFailure`` if this run holds locks and another one holds theirs; ``PluginError``.
  public func lookingAtUnlistedMembers(_ survey: SurveyResult) async throws -> SurveyResult {
    let unlisted = UnlistedMembers(survey, settings)
    let hosts = unlisted.hosts
    guard !hosts.isEmpty else { return survey }
    // A member may have the name of a control-plane node, whose connection must stay as it is.
    let nodes = session.sessions
    _ = await connect(to: hosts.filter { nodes[$0.name] == nil })
    let connected = session.sessions
    let reached = hosts.filter { connected[$0.name] != nil }
    guard !reached.isEmpty else { return survey }
    include(reached)
    var wider = try await self.survey()
    let strangers = reached.filter { !unlisted.isFound(on: $0, wider.observed[$0.name]) }
    await exclude(strangers, keepingOpen: Set(nodes.keys))
    for host in strangers { wider.observed[host.name] = nil }
    let rest = reached.filter { !strangers.contains($0) && !session.holdsLock(of: $0) }
    if session.isLocked, !rest.isEmpty { try await lock(rest.map(\.name)) }
    // Faults of a machine outside the configuration do not stop changes to the cluster.
    wider.failures =
      survey.failures
      + wider.failures.filter { own in
        !survey.failures.contains { $0.host == own.host } && !strangers.contains { $0.name == own.host }
      }
    return wider
  }
}
