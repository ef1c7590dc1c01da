/// The plan for a cluster as the configuration describes it. Verbs that change who is a member, or which etcd runs, have the
/// same plan for another configuration.
struct ApplyPlanner {
  let input: PlanInput

  private var versions: EtcdVersions { EtcdVersions(input: input) }
  private var members: MemberUpdate { MemberUpdate(input: input) }

  func plan() -> Plan {
    let installing = InstallationStage(input: input)
    if let stage = installing.stage {
      return input.plan(for: .bootstrap, [stage], findings: installing.relevant(input.findings) + installing.findings)
    }
    var right: [String: [String]] = [:]
    let joining = Set((input.membership?.joining ?? []).map(\.host))
    let parts = input.hosts.filter { !joining.contains($0.host.name) }.map {
      HostComparison(input: input).difference(of: $0, right: &right[$0.host.name, default: []])
    }
    let resuming = InterruptedWork(input: input).stages()
    var findings =
      input.findings + installing.findings + versions.change + versions.releaseChange(parts)
      + versions.unfitPrograms + versions.exchangedPrograms + adoptedDays + adoptedListeners
      + input.hosts.compactMap { ClosedFolders(host: $0).finding }
    // If an interrupted exchange has left the runtime down, this plan starts it, or puts the earlier one back.
    findings.removeAll { $0.subject == .host(.lacks) && input.isExchangingRuntime(on: $0.host) }
    // With a member of another cluster among them it would be a plan for another cluster.
    var stages: [Stage] = []
    if !input.hosts.isEmpty, input.identity.apart.isEmpty {
      stages = !resuming.isEmpty ? resuming : input.isFounded ? changing(parts, &right, &findings) : founding(parts)
      if resuming.isEmpty, input.isFounded, let nodes = ControlPlaneStages(input) {
        stages = nodes.adding(to: stages, findings: &findings)
      }
    }
    return input.plan(
      for: .bootstrap, stages,
      findings: findings + input.missingKey(for: stages) + ExpiredCertificates(input: input).findings,
      alreadyRight: right)
  }

  /// For a cluster made without Quorate, how long its present certificates last: no one has looked after them until
  /// now.
  private var adoptedDays: [Finding] {
    guard input.spec.adopted != nil,
      input.hosts.contains(where: { $0.observed.record($0.host.layout) == nil })
    else { return [] }
    let kept = input.hosts.flatMap { host in
      host.pairs.compactMap { pair in
        pair.renewal.isEmpty ? pair.notAfter.map { (host: host.host.name, role: pair.role, end: $0) } : nil
      }
    }
    guard let first = kept.min(by: { $0.end < $1.end }) else { return [] }
    return [
      Finding(
        .note, code: "certificates.days", host: first.host,
        what: "of the certificates that are kept, \(first.host)'s \(first.role.rawValue) expires first, in "
          + "\(input.now.days(until: first.end).daysText)",
        why: "quorate apply replaces it in time; to have that done automatically: quorate certs timer --renew")
    ]
  }

  /// The listeners that adopted static pods lose. For a unit, its service manager knows the flags, and says so.
  private var adoptedListeners: [Finding] {
    input.hosts.filter { input.isAdopting($0) && $0.host.adopted == nil }.flatMap {
      LostListeners.findings($0.observed.memberFlags($0.host.layout), on: $0.host)
    }
  }

  // MARK: a cluster that is not there yet

  private func founding(_ parts: [HostDifference]) -> [Stage] {
    var stages: [Stage] = []
    let service = parts.filter { !$0.service.isEmpty }
    if !service.isEmpty {
      stages.append(
        Stage(id: .service, after: [], rollout: .together, hosts: service.map { HostSteps($0, $0.service) }))
    }
    let files = parts.filter { !$0.files.isEmpty || !$0.leftovers.isEmpty }
    if !files.isEmpty {
      var stage = Stage(
        id: .files, after: service.contains { $0.host.service.makesMemberOwner } ? [.service] : [],
        rollout: .together, certificates: files.flatMap(\.orders),
        hosts: files.map { HostSteps($0, $0.folders + $0.files + $0.leftovers) })
      stage.keeping = files.keeping
      stages.append(stage)
    }
    // After a run that ended before its last stage, members may already be serving: then no two are restarted at once
    // for later changes.
    let serving = parts.filter(\.host.isHealthy)
    let isServed = !serving.isEmpty && serving.count >= ClusterFacts.quorum(of: parts.count)
    stages.append(
      Stage(
        id: .founding, after: stages.map(\.id), rollout: isServed ? .oneAtATime(gate: input.gate) : .together,
        hosts: (isServed ? parts.filter { !$0.host.isHealthy } + serving : parts).map { part in
          let restarts = part.host.isHealthy && part.manifestRestarts
          return HostSteps(
            part,
            part.manifest + (restarts ? part.host.service.restart.map(Step.execute) : []) + part.start
              + [part.awaitHealth(restarted: restarts)])
        }))
    stages.append(
      Stage(
        id: .hardening, after: [.founding], rollout: .oneAtATime(gate: input.gate),
        hosts: parts.map { part in
          let service = part.host.service
          let restarts = service.hardeningRestarts && !part.hardening.isEmpty
          return HostSteps(
            part,
            part.hardening + (restarts ? service.restart.map(Step.execute) : []) + [
              part.awaitHealth(restarted: restarts)
            ])
        }))
    return stages
  }

  // MARK: one that is

  /// Starts the members that are down, then adds and removes members, then updates all of them.
  private func changing(
    _ parts: [HostDifference], _ right: inout [String: [String]], _ findings: inout [Finding]
  ) -> [Stage] {
    if input.membership?.isSettled ?? true, let reviving = reviving(parts) { return [reviving] }
    let starting = starting(parts.filter(members.isDown))
    let membership = MembershipStages(input: input)
    let (changes, joined) = membership.stages(after: starting.map(\.id), &right)
    findings += membership.forbiddingToJoin(parts, starting: starting)
    let guarded = SnapshotFirst(input: input).before(changes, findings: &findings)
    let updating = updating(parts, joined: joined, after: (starting + guarded).map(\.id))
    if !changes.isEmpty { findings += downtime(updating) }
    findings += members.changedClientEndpoints(parts)
    let stages = starting + guarded + updating
    // The cause may be fixed by now. If it is not, it must not hold up other work.
    return stages.isEmpty ? self.starting(parts.filter { input.retrying.contains($0.host.host.name) }) : stages
  }

  /// That the gate would close half way: one or two members are left, and each is restarted with the new list.
  private func downtime(_ stages: [Stage]) -> [Finding] {
    let count = input.spec.hosts.count
    guard count <= 2, !input.acceptsDowntime,
      stages.contains(where: { stage in stage.hosts.contains { $0.steps.contains(where: \.mayStopMember) } })
    else { return [] }
    return [
      Finding(
        .error, code: .membersDowntime,
        what: "\(count == 1 ? "one member is" : "two members are") left, and the cluster stops while one is restarted",
        why:
          "the members that stay need a restart to take the new member list, and neither can serve without the other",
        fix: "to let it stop for some seconds, add --accept-downtime")
    ]
  }

  /// Members that are down and need nothing but to be started. Alone, each of them might wait for the others.
  private func starting(_ down: [HostDifference]) -> [Stage] {
    guard !down.isEmpty else { return [] }
    return [Stage(id: .starting, after: [], rollout: .together, hosts: down.map(\.startingAgain))]
  }

  /// - Parameter joined: What those get last that have joined before.
  private func updating(_ parts: [HostDifference], joined: [HostSteps], after: [Stage.ID]) -> [Stage] {
    let due = parts.filter { members.isOutOfDate($0) && !members.isDown($0) }
    // If no other member can be spared, one that does not serve closes the gate for them, but not for itself.
    let serving = parts.count(where: \.host.isHealthy)
    let comesFirst = serving <= ClusterFacts.quorum(of: parts.count)
    let ordered = comesFirst ? due.filter { !$0.host.isHealthy } + due.filter(\.host.isHealthy) : due
    // A member whose address changes counts as down until it is restarted there, and keeps the gate closed to the others.
    let isMoving = { (part: HostDifference) in input.moves.unasked.contains(part.host.host.name) }
    let changed = ordered.filter(isMoving) + ordered.filter { !isMoving($0) }
    guard !changed.isEmpty || !joined.isEmpty else { return [] }
    var stage = Stage(
      id: .update, after: after, rollout: .oneAtATime(gate: input.gate),
      certificates: changed.flatMap(\.orders), hosts: changed.map(members.steps) + joined)
    stage.keeping = changed.keeping
    // A member that did not serve before gains nothing from its old files, unless its programs are half replaced.
    let undone = changed.filter { $0.host.isHealthy || input.isExchanging(on: $0.host.host.name) }
    stage.undoing = undone.compactMap { MemberUndoing(input: input).steps(for: members.steps($0)) }
    return [stage.exchangingPrograms(of: input)]
  }

  // MARK: one that is down, and whose members need more than to be started

  /// Everything that is due, on all hosts at once, if the cluster is down and some of its members need more than a
  /// start: nothing is interrupted, and one at a time each member would wait at its gate for the others. Nil: this
  /// does not apply.
  ///
  /// Not if members get another version of etcd, by an image or a program: that has rules of its own.
  private func reviving(_ parts: [HostDifference]) -> Stage? {
    let due = parts.filter { members.isDown($0) || members.isOutOfDate($0) }
    guard isStopped, due.count(where: members.isDown) < ClusterFacts.quorum(of: parts.count),
      due.contains(where: { !members.isDown($0) }),
      !parts.contains(where: \.changesImage), input.exchanges.isEmpty
    else { return nil }
    var stage = Stage(
      id: .update, after: [], rollout: .together, certificates: due.flatMap(\.orders),
      hosts: due.map { members.isDown($0) ? $0.startingAgain : members.steps($0) })
    stage.keeping = due.keeping
    return stage.exchangingPrograms(of: input)
  }

  /// Whether no member serves, and too few of them can: on the other hosts, nothing listens on a member's ports. One
  /// that is slow, is electing, or has its metrics elsewhere, does listen.
  private var isStopped: Bool {
    let silent = input.hosts.count { host in
      let ports = [host.host.ports.client, host.host.ports.peer, host.host.ports.metrics]
      guard let sockets = TCPSockets(host.observed.answers) else { return false }
      return !sockets.listeners.contains { ports.contains($0.port) }
    }
    let count = input.spec.hosts.count
    return input.hosts.count == count && !input.hosts.contains(where: \.isHealthy)
      && count - silent < ClusterFacts.quorum(of: count)
  }
}
