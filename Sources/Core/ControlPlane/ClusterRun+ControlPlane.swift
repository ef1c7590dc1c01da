/// The look at the control plane. A node that cannot be reached keeps no verb from working on etcd.
extension ClusterRun {
  /// Adds the control plane to a survey, unless it is there already. Its nodes are connected now if they are not yet.
  ///
  /// - Parameter request: What is going to be planned; nil: nothing.
  /// - Throws: ``RunFailure`` if the request changes nodes, and another run holds the lock of one.
  package func lookingAtControlPlane(
    _ survey: SurveyResult, for request: PlanRequest? = nil
  ) async throws(RunFailure) -> SurveyResult {
    guard survey.controlPlane == nil else { return survey }
    let connected = await connectNodes()
    if session.isLocked, request?.traits.changesControlPlane == true {
      // A node that is a member's host too is locked already.
      let own = connected.filter { node in
        !(settings.spec.hosts + settings.otherHosts).contains { $0.address == node.address && $0.root == node.root }
      }
      if !own.isEmpty { note(unreachable: try await lock(own.map(\.name), leavingOut: true)) }
    }
    var survey = survey
    var failures = settings.spec.controlPlane.compactMap { node in
      unreachableNodes[node.name] ?? survey.failures.first { $0.host == node.name }
    }
    let unseen = settings.spec.controlPlane.filter { node in
      survey.observed[node.name] == nil && !failures.contains { $0.host == node.name }
    }
    let looked = await assessment.lookAtNodes(unseen)
    for case .success(let seen) in looked { survey.observed[seen.name] = seen }
    failures += looked.failures()
    survey.controlPlane = try await assessment.controlPlane(in: survey, failures: failures)
    return survey
  }

  /// The control plane in a survey. API servers that are not ready are asked again until they are, or the patience is over.
  ///
  /// - Throws: ``RunFailure`` when a file on this machine cannot be read.
  package func controlPlane(in survey: SurveyResult, patience: Duration = .zero) async throws(RunFailure)
    -> ControlPlane
  {
    let deadline = ContinuousClock.now + patience
    var survey = survey
    while true {
      survey = try await lookingAtControlPlane(survey)
      guard let seen = survey.controlPlane else { continue }
      guard seen.mayComeRight, ContinuousClock.now < deadline, (try? await Task.sleep(for: .seconds(1))) != nil else {
        return seen
      }
      survey.controlPlane = nil
      for node in seen.nodes { survey.observed[node.host.name] = nil }
    }
  }

  /// Connects to the nodes that were not tried yet.
  ///
  /// - Returns: Those that were connected by this.
  @discardableResult
  func connectNodes() async -> [HostSpec] {
    let new = settings.spec.controlPlane.filter { session.sessions[$0.name] == nil && unreachableNodes[$0.name] == nil }
    guard !new.isEmpty else { return [] }
    _ = await connect(to: new)
    return new.filter { unreachableNodes[$0.name] == nil }
  }
}

extension ClusterAssessment {
  /// Looks at nodes, each in one command.
  ///
  /// - Parameter filesOnly: Whether the API server and the members are left alone.
  func lookAtNodes(_ nodes: [HostSpec], filesOnly: Bool = false) async -> [Result<ObservedHost, RunFailure>] {
    let (toolkit, clock, members) = (settings.toolkit, settings.wallClock, settings.spec.hosts)
    return await forEachHost(nodes) { [sessions] node -> Result<ObservedHost, RunFailure> in
      guard let session = sessions[node.name] else { return .failure(RunFailure.notConnected(node)) }
      let look: [Probe] = filesOnly ? [] : [.command(id: APIServerSight.id, NodeScript(node).look(at: members))]
      do {
        let survey = Survey(ControlPlaneNode.fileProbes(node.layout) + look)
        return .success(try await survey.observe(session, toolkit: toolkit, wallClock: clock))
      } catch { return .failure(RunFailure(error, doing: "look at", host: node)) }
    }
  }

  /// Holds the nodes in a survey against the cluster.
  fileprivate func controlPlane(
    in survey: ClusterRun.SurveyResult, failures: [RunFailure]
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

  /// What the first host's member told its survey; or else what any member that serves says to this side.
  ///
  /// - Returns: The answer, or the last failure; neither if no member serves.
  private func kubernetesUse(
    _ survey: ClusterRun.SurveyResult, serving: Set<String>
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
