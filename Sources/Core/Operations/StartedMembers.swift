/// What hosts have recorded about members that a plan starts: no plan ends a pause silently, and a host that becomes a
/// member again no longer says that it was removed.
struct StartedMembers {
  let input: PlanInput
  let traits: OperationTraits

  /// Removes those records before the members start, and reports the pauses that end.
  func settle(_ plan: inout Plan) {
    for host in input.hosts {
      guard let (stage, index) = start(of: host, in: plan) else { continue }
      let path = host.host.layout.removalRecord
      let rejoining: [Step] =
        host.seen(path).kind == .absent
        ? [] : [.remove(path: path, seen: host.seen(path), reasons: ["the host becomes a member"])]
      var steps = plan.stages[stage].hosts[index].steps
      let isRemoved = plan.steps(for: host.host.name).contains { $0.1.contains(where: host.endingPause.contains) }
      steps.insert(contentsOf: (isRemoved ? [] : host.endingPause) + rejoining, at: 0)
      plan.stages[stage].hosts[index].steps = steps
      guard let since = host.pausedSince, traits.resuming != host.host.name else { continue }
      let isOwn = { (finding: Finding) in finding.subject == .member(.paused) && finding.host == host.host.name }
      plan.findings.removeAll { isOwn($0) && $0.severity != .error }
      if !plan.findings.contains(where: isOwn) { plan.findings.append(finding(host.host.name, pausedSince: since)) }
    }
  }

  /// Where the plan first starts a host's member, or waits for it.
  private func start(of host: HostInput, in plan: Plan) -> (stage: Int, host: Int)? {
    for (number, stage) in plan.stages.enumerated() {
      let index = stage.hosts.firstIndex { own in
        own.host == host.host.name && own.steps.contains(where: \.awaitsHealth)
      }
      if let index { return (number, index) }
    }
    return nil
  }

  private func finding(_ host: String, pausedSince since: Instant) -> Finding {
    let joins = input.membership?.joining.contains { $0.host == host } == true
    if traits.sparesPausedMembers, !joins { return .pauseInTheWay(host, since: since) }
    var finding = Finding.paused(host, since: since, .warning)
    finding.what += ", and this plan starts it"
    finding.fix = "if the work on its host is not done yet, do not carry out this plan"
    return finding
  }
}
