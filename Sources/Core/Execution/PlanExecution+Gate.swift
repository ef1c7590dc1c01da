/// What all members are asked before one is interrupted, and which one leads then.
extension PlanExecution {
  /// How long a gate may take to open on its own: an election, or a member that has just been restarted.
  private static let gateTimeout = Duration.seconds(60)
  /// How long a gate that was seen closed must stay open before a member is disturbed: a member that has just
  /// come back may fail again.
  private static let gateSettleTime = Duration.seconds(5)

  /// Checks the gate, and retries while waiting may open it, until it opens, the wait times out,
  /// or the user wants to stop.
  ///
  /// - Parameter seen: What the members answered before, if that will do for the first judgement.
  func gateOpens(
    for target: String, _ rule: GateRule, _ stage: Stage.ID, seen: ClusterObservation? = nil
  ) async -> (verdict: GateVerdict, observation: ClusterObservation) {
    var revived: Set<String> = []
    var gate = HealthGate(
      target: rule.disturbs ? target : nil, acceptsDowntime: rule.acceptsDowntime, clearsAlarms: rule.clearsAlarms)
    gate.mindsLearners = rule.mindsLearners
    let deadline = settings.clock.now + Self.gateTimeout
    var told: GateVerdict?
    var wasClosed = false
    var openSince: ContinuousClock.Instant?
    var seen = seen
    while true {
      let observation = if let earlier = seen.take() { earlier } else { await observe() }
      await revive(observation, in: stage, &revived)
      let verdict = gate.judge(observation)
      if verdict != told {
        settings.report(.gate(host: target, isOpen: verdict.isOpen, reasons: verdict.reasons.map(\.description)))
        told = verdict
      }
      let mayChange: Bool
      if verdict.isOpen {
        let since = openSince ?? settings.clock.now
        openSince = since
        mayChange = wasClosed && rule.disturbs && since.duration(to: settings.clock.now) < Self.gateSettleTime
      } else {
        (wasClosed, openSince) = (true, nil)
        mayChange = verdict.mayOpenByItself && settings.clock.now < deadline
      }
      guard mayChange, !stop.isRequested, await settings.clock.pause(.seconds(1)) else {
        return (verdict, observation)
      }
    }
  }

  /// The same for a host's steps: if none of them can stop its member, there is no downtime to accept.
  func gateOpens(
    for host: HostSteps, _ rule: GateRule, _ stage: Stage.ID, seen: ClusterObservation? = nil
  ) async -> (verdict: GateVerdict, observation: ClusterObservation) {
    var rule = rule
    // A saved plan may be carried out on other terms than it was made.
    if settings.acceptsDowntime || !host.steps.contains(where: \.mayStopMember) { rule.acceptsDowntime = true }
    return await gateOpens(for: host.host, rule, stage, seen: seen)
  }

  /// Asks the gate again at a host's turn, after a command of the user's: it may take minutes, and another member can fail
  /// in that time.
  ///
  /// - Returns: Why the host may no longer be changed; nil if it may.
  func closedSince(_ host: HostSteps, in id: Stage.ID) async -> RunFailure? {
    guard case .oneAtATime(let rule)? = plan.stages.first(where: { $0.id == id })?.rollout, rule.disturbs else {
      return nil
    }
    let verdict = await gateOpens(for: host, rule, id).verdict
    return verdict.isOpen ? nil : RunFailure(verdict, keeping: host, in: id)
  }

  /// Asks every member, each on its own host.
  func observe() async -> ClusterObservation {
    await assessment.observeMembers(on: plan.hosts.filter { !plan.spec.controlPlane.contains($0) })
  }

  /// Makes another member the leader if a host's leads. If that fails, the run continues: the others elect one when
  /// it stops.
  ///
  /// - Parameter sparing: Hosts whose turn is still to come; one of them is taken only if there is no other, the last
  ///   one first.
  func moveLeader(
    awayFrom host: String, _ stage: Stage.ID, sparing later: Set<String>, _ observation: ClusterObservation
  ) async {
    let facts = ClusterFacts(observation)
    guard let member = facts.member(on: host), facts.status(of: member)?.isLeader == true else { return }
    let start = settings.wallClock()
    let others = await assessment.successors(of: member, facts).compactMap { facts.host(of: $0)?.host }
    let order = plan.hosts.map(\.name).filter { others.contains($0) }
    guard let target = order.first(where: { !later.contains($0) }) ?? order.last else { return }
    do {
      _ = try await changeEtcd(.moveLeader(to: target), of: host, stage, knowing: observation)
      settings.report(
        .etcdChanged(
          stage, host: host, what: "\(target) leads now, as \(host) is about to stop",
          seconds: settings.wallClock() - start))
    } catch {
      settings.report(.leaderStays(stage, host: host, why: error.why))
    }
  }
}

extension Stage {
  /// Whether the members must be asked again before the turn of a host. Their last answers do only if neither that turn
  /// nor the one before it can disturb a member.
  func asksMembers(before turn: Int) -> Bool {
    turn == 0 || !rules.contains(.changesOnlyNextStart)
      || hosts[(turn - 1)...turn].contains { $0.steps.contains(where: \.mayStopMember) }
  }
}

extension RunFailure {
  /// A closed gate that blocks changes to a host.
  init(_ verdict: GateVerdict, keeping host: HostSteps, in stage: Stage.ID) {
    let asksForDowntime = verdict.reasons.contains { if case .downtime = $0 { true } else { false } }
    self.init(
      host: host.host, stage: stage, code: .gateClosed,
      what: "\(host.host) must not be changed now",
      why: verdict.reasons.map(\.description).joined(separator: "; "),
      fix: asksForDowntime
        ? host.acceptingDowntime : "see `quorate health`; once the others are healthy, run the same command again")
  }
}

extension MemberObservation {
  /// Whether its database is so small that the running member is defragmented before its clients mind.
  var isQuickToDefragment: Bool { (status?.databaseSizeInUse ?? 0) <= 32 << 20 }
}
