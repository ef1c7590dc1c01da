extension ClusterAssessment {
  /// Surveys nodes, with one command each.
  ///
  /// - Parameter filesOnly: Whether the API server and the members are left alone.
  func lookAtNodes(_ nodes: [HostSpec], filesOnly: Bool = false) async -> [Result<ObservedHost, RunFailure>] {
    let (toolkit, clock, members) = (settings.toolkit, settings.wallClock, settings.spec.hosts)
    return await forEachHost(nodes) { [sessions] node -> Result<ObservedHost, RunFailure> in
      guard let session = sessions[node.name] else { return .failure(RunFailure.notConnected(node)) }
      let look: [Probe] = filesOnly ? [] : [.command(id: APIServerStatus.id, NodeScript(node).look(at: members))]
      do {
        let survey = Survey(ControlPlaneNode.fileProbes(node.layout) + look)
        return .success(try await survey.observe(session, toolkit: toolkit, wallClock: clock))
      } catch { return .failure(RunFailure(error, doing: "look at", host: node)) }
    }
  }

  /// Holds the nodes in a survey against the cluster.
  func controlPlane(
    in survey: ClusterSurvey, failures: [RunFailure]
  ) async throws(RunFailure) -> ControlPlane {
    let spec = settings.spec
    let members = MemberEndpoints(
      spec, others: settings.otherHosts, survey.cluster(spec, besides: settings.otherHosts))
    let (use, useFailure) = await kubernetesUse(survey, serving: members.serving)
    var plane = ControlPlane(
      failures: failures, use: use, useFailure: useFailure,
      isStacked: !StackedMembers(spec.hosts, survey.observed).isEmpty, spec: spec, members: members,
      now: Instant(secondsSinceEpoch: Int64(settings.wallClock())))
    guard plane.isConfigured else { return plane }
    var authority = (spec.hosts + settings.otherHosts).lazy.compactMap { host -> [UInt8]? in
      let answers = survey.observed[host.name]?.answers
      return answers?.file(host.layout.authorityCertificate).content
        ?? host.adopted.flatMap { answers?.file($0.authority).content }
    }.first
    if authority == nil { authority = try broughtCertificate() }
    let terms = APIServerNode.Terms(
      members: members, authority: authority, use: plane.use, toolkit: settings.toolkit, now: plane.now,
      isAuthorityUnknown: authority == nil && spec.hosts.contains { survey.observed[$0.name] == nil })
    plane.nodes = spec.controlPlane.compactMap { node in
      survey.observed[node.name].map { APIServerNode(node, $0, terms) }
    }
    return plane
  }

  /// The first member's answer in the survey; failing that, any serving member is asked from this machine.
  ///
  /// - Returns: The answer, or the last failure; neither if no member serves.
  private func kubernetesUse(
    _ survey: ClusterSurvey, serving: Set<String>
  ) async -> (use: KubernetesUse?, failure: String?) {
    let hosts = (settings.spec.hosts + settings.otherHosts).filter { serving.contains($0.name) }
    if let told = hosts.first.flatMap({ survey.observed[$0.name] }).flatMap({ KubernetesUse($0.answers) }) {
      return (told, nil)
    }
    let range = KubernetesUse.range
    var failure: String?
    for session in hosts.compactMap({ sessions[$0.name] }) {
      do {
        let keys = try await MemberAccess(makeClient: settings.etcdClients).call(session) {
          try await $0.keys(from: range.first, to: range.end, limit: range.limit)
        }
        return (KubernetesUse(keys: keys), nil)
      } catch { failure = RunFailure(error, doing: "ask the member on", host: session.host).why }
    }
    return (nil, failure)
  }
}
