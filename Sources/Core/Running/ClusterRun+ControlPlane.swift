/// The survey of the control plane. An unreachable node does not block work on etcd.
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
          && !session.holdsLock(of: node)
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

  /// The control plane in a survey. API servers that are not ready are polled until they are, or the wait times out.
  ///
  /// - Throws: ``RunFailure`` when a file on this machine cannot be read.
  package func controlPlane(in survey: SurveyResult, patience: Duration = .zero) async throws(RunFailure)
    -> ControlPlane
  {
    let deadline = settings.clock.now + patience
    var survey = survey
    while true {
      survey = try await lookingAtControlPlane(survey)
      guard let seen = survey.controlPlane else { continue }
      guard seen.mayRecover, await settings.clock.pause(.seconds(1), before: deadline) else {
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

  /// Asks a node, which must be connected.
  package func identity(of node: HostSpec) async -> NodeIdentity {
    let look = Survey([
      .command(id: "name", HostCommand(["uname", "-n"], timeoutSeconds: 10)),
      .command(id: "addresses", HostCommand(["hostname", "-I"], timeoutSeconds: 10)),
      .file(path: ControlPlaneNode.manifest(node.layout), limit: 0),
    ])
    guard let session = session.sessions[node.name],
      let seen = try? await look.observe(session, toolkit: settings.toolkit, wallClock: settings.wallClock)
    else { return NodeIdentity() }
    let addresses = seen.answers.output("addresses")?.split(whereSeparator: \.isWhitespace) ?? []
    return NodeIdentity(
      name: seen.answers.output("name")?.trimmed, address: addresses.first.flatMap { IPAddress(String($0)) },
      hasAPIServer: seen.hasStaticAPIServer(node.layout))
  }
}
