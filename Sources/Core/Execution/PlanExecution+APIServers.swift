/// The gate's second question: whether every API server keeps a member when one is stopped.
extension PlanExecution {
  /// How long a node may take to reach another member: one may just have been restarted.
  private static let patience = Duration.seconds(15)

  /// Asks the nodes that are connected, before a host's member is stopped or removed.
  ///
  /// - Returns: Why the host must not be changed now; nil: it may.
  func stranding(
    by host: HostSteps, _ rule: GateRule, in stage: Stage.ID, _ observation: ClusterObservation
  ) async -> RunFailure? {
    let nodes = plan.spec.controlPlane.filter { sessions[$0.name] != nil }
    guard rule.disturbs, !nodes.isEmpty, !nodes.contains(where: { $0.name == host.host }),
      host.steps.contains(where: \.mayStopMember)
    else { return nil }
    let members = MemberEndpoints(plan.spec, others: plan.otherHosts, observation)
    // Downtime can be accepted. A member that leaves does not come back.
    let leaves = stage == .leaving || stage == .reset
    let acceptsDowntime = settings.acceptsDowntime || rule.acceptsDowntime
    guard members.serving.contains(host.host), leaves || !acceptsDowntime else { return nil }
    let deadline = settings.clock.now + Self.patience
    while true {
      let statuses = await statuses(of: nodes)
      let stranded = nodes.map(\.name).filter { statuses[$0]?.dependsOn(host.host, among: members) == true }
      let unseen = acceptsDowntime ? [] : nodes.map(\.name).filter { statuses[$0] == nil }
      guard let first = stranded.first ?? unseen.first else { return nil }
      // Waiting does not give it an endpoint that it does not have.
      let knowsOthers = statuses[first]?.endpoints?.contains { url in
        members.host(at: url).map { $0 != host.host && members.serving.contains($0) } == true
      }
      if knowsOthers != false, !stop.isRequested,
        await settings.clock.pause(.seconds(1), before: deadline)
      {
        continue
      }
      guard let knowsOthers else {
        return RunFailure(
          host: host.host, stage: stage, code: .gateClosed,
          what: "\(host.host) must not be changed now",
          why: "cannot tell whether the kube-apiserver on \(unseen.joined(separator: ", ")) reaches another member",
          fix: "see `quorate status`; when the node answers, run the same command again. Or add --accept-downtime")
      }
      let endpoints = plan.spec.hosts.filter { !leaves || $0.name != host.host }.map(\.clientURL)
      let mend =
        knowsOthers
        ? "let the node connect to the other members' client port"
        : "give it all members: quorate apply does that on kubeadm's nodes; on others, \(Finding.setting(endpoints))"
      return RunFailure(
        host: host.host, stage: stage, code: .gateClosed,
        what: "\(host.host) must not be changed now",
        why: "it is the only member that the kube-apiserver on \(stranded.joined(separator: ", ")) reaches",
        fix: mend + "; then run the same command again" + (leaves ? "" : ". Or add --accept-downtime"))
    }
  }

  /// Each node's report on its endpoints, by name. Nodes that do not answer are left out.
  private func statuses(of nodes: [HostSpec]) async -> [String: APIServerStatus] {
    let (toolkit, clock) = (settings.toolkit, settings.wallClock)
    let answers = await forEachHost(nodes) { [sessions] node -> Result<APIServerStatus?, RunFailure> in
      guard let session = sessions[node.name] else { return .success(nil) }
      let look = Survey([.command(id: APIServerStatus.id, NodeScript(node).lookAtEndpoints)])
      let seen = try? await look.observe(session, toolkit: toolkit, wallClock: clock)
      return .success(APIServerStatus(seen?.answers.output(APIServerStatus.id)))
    }
    var statuses: [String: APIServerStatus] = [:]
    for case (let node, .success(let status?)) in zip(nodes, answers) { statuses[node.name] = status }
    return statuses
  }
}
