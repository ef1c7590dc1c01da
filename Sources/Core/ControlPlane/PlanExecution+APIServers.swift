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
    let deadline = ContinuousClock.now + Self.patience
    while true {
      let sights = await sights(of: nodes)
      let stranded = nodes.map(\.name).filter { sights[$0]?.dependsOn(host.host, among: members) == true }
      let unseen = acceptsDowntime ? [] : nodes.map(\.name).filter { sights[$0] == nil }
      guard let first = stranded.first ?? unseen.first else { return nil }
      // Waiting does not give it an endpoint that it does not have.
      let knowsOthers = sights[first]?.endpoints?.contains { url in
        members.host(at: url).map { $0 != host.host && members.serving.contains($0) } == true
      }
      if knowsOthers != false, ContinuousClock.now < deadline, !stop.isRequested,
        (try? await Task.sleep(for: .seconds(1))) != nil
      {
        continue
      }
      guard let knowsOthers else {
        return RunFailure(
          host: host.host, stage: stage, code: "gate.closed", what: "\(host.host) must not be changed now",
          why: "cannot tell whether the kube-apiserver on \(unseen.joined(separator: ", ")) reaches another member",
          fix: "see `quorate status`; when the node answers, run the same command again. Or add --accept-downtime")
      }
      let endpoints = plan.spec.hosts.filter { !leaves || $0.name != host.host }.map(\.clientURL)
      let mend =
        knowsOthers
        ? "let the node connect to the other members' client port"
        : "give it all members: quorate apply does that on kubeadm's nodes; on others, \(Finding.setting(endpoints))"
      return RunFailure(
        host: host.host, stage: stage, code: "gate.closed", what: "\(host.host) must not be changed now",
        why: "it is the only member that the kube-apiserver on \(stranded.joined(separator: ", ")) reaches",
        fix: mend + "; then run the same command again" + (leaves ? "" : ". Or add --accept-downtime"))
    }
  }

  /// What the nodes say of their endpoints, by name. One that cannot say is missing.
  private func sights(of nodes: [HostSpec]) async -> [String: APIServerSight] {
    let (toolkit, clock) = (settings.toolkit, settings.wallClock)
    let answers = await forEachHost(nodes) { [sessions] node -> Result<APIServerSight?, RunFailure> in
      guard let session = sessions[node.name] else { return .success(nil) }
      let look = Survey([.command(id: APIServerSight.id, NodeScript(node).lookAtEndpoints)])
      let seen = try? await look.observe(session, toolkit: toolkit, wallClock: clock)
      return .success(APIServerSight(seen?.answers.output(APIServerSight.id)))
    }
    var sights: [String: APIServerSight] = [:]
    for case (let node, .success(let sight?)) in zip(nodes, answers) { sights[node.name] = sight }
    return sights
  }
}

extension APIServerSight {
  /// Whether the kube-apiserver runs, and a host's member is the only one that serves it.
  func dependsOn(_ host: String, among members: MemberEndpoints) -> Bool {
    let usable = (endpoints ?? []).filter { url in
      guard let name = members.host(at: url) else { return reach[ClusterFacts.plain(url)] == .healthy }
      return members.serving.contains(name) && reaches(url) != false
    }
    return !usable.isEmpty && usable.allSatisfy { members.host(at: $0) == host }
  }
}
