/// Members that come and go.
struct MembershipStages {
  let input: PlanInput

  /// That etcd would refuse every new member: it adds none while one of its voters is not connected (etcd `server.go`,
  /// `mayAddMember`). Known beforehand, it is not found out by waiting.
  func forbiddingToJoin(_ parts: [HostDifference], starting: [Stage]) -> [Finding] {
    guard let membership = input.membership, !membership.joining.isEmpty else { return [] }
    let started = Set(starting.flatMap(\.hosts).map(\.host))
    let facts = ClusterFacts(input.observation)
    let names = membership.joining.map(\.host)
    // A member that joins must know the others by the addresses that the cluster has (etcd `cluster_util.go`,
    // `ValidateClusterAndAssignIDs`).
    let moving = input.spec.hosts.map(\.name).filter {
      input.moves.addresses.subtracting(input.moves.named).contains($0) && !names.contains($0)
    }
    if let first = moving.first {
      return [
        Finding(
          .error, code: "members.one-change", host: first,
          what:
            "\(moving.joined(separator: ", ")) cannot change address while \(names.joined(separator: ", ")) joins",
          why: "a joining member must know the others by the addresses that the cluster knows",
          fix: "put the old address back, run the same command again, and change the address afterwards")
      ]
    }
    let apartFromAlarms = !membership.curedAlarms.isEmpty
    let serving = facts.voters.count { facts.serves($0, apartFromAlarms: apartFromAlarms) }
    let hasQuorum = serving >= ClusterFacts.quorum(of: facts.voters.count)
    return parts.filter { part in
      let serves = facts.member(on: part.host.host.name).map { facts.serves($0, apartFromAlarms: apartFromAlarms) }
      return !part.host.isHealthy && serves != true && !started.contains(part.host.host.name)
    }.map { part in
      let host = part.host.host.name
      if let since = part.host.pausedSince { return .pauseInTheWay(host, since: since) }
      return Finding(
        .error, code: .membersVoterDown, host: host,
        what: "\(host) is not serving, and etcd cannot add a member until it is",
        why: facts.observation[host]?.health.reason ?? "every voter must be connected when a member is added",
        // Without a quorum what this member has may be all that is left.
        fix: !hasQuorum
          ? Membership.lostQuorumFix
          : "bring \(host) back first: quorate health says what is wrong. If its data is damaged: "
            + "quorate member rebuild \(host). If the host is gone: quorate member replace \(host) "
            + "\(names.first.map { "\($0)=ADDRESS" } ?? "NAME=ADDRESS")")
    }
  }

  /// The stages that take members out and let others in, in their order.
  ///
  /// - Parameter first: The stages before them.
  /// - Returns: And what those who have joined get last.
  func stages(
    after first: [Stage.ID], _ right: inout [String: [String]]
  ) -> (stages: [Stage], joined: [HostSteps]) {
    guard let membership = input.membership, !membership.isSettled else { return ([], []) }
    var stages: [Stage] = []
    func add(_ stage: Stage) {
      guard !stage.hosts.isEmpty else { return }
      var stage = stage
      stage.after = first + stages.map(\.id)
      stages.append(stage)
    }
    var removing = input.gate
    removing.mindsLearners = false
    // The alarm ends with the member that it was raised for.
    removing.clearsAlarms = !membership.curedAlarms.isEmpty
    var adding = input.gate
    adding.clearsAlarms = removing.clearsAlarms
    add(
      Stage(
        id: .removing, after: [], rollout: .oneAtATime(gate: removing), hosts: membership.removing.map { removal($0) }))
    let parts = membership.joining.compactMap { joining -> (HostDifference, Membership.Joining)? in
      guard let host = input.hosts.first(where: { $0.host.name == joining.host }) else { return nil }
      let seconds = Self.catchUpSeconds(databaseSize: membership.databaseSize)
      return (
        HostComparison(input: input).difference(
          of: host, joins: (joining, seconds), right: &right[host.host.name, default: []]), joining
      )
    }
    var stage = Stage(
      id: .joining, after: [], rollout: .oneAtATime(gate: adding), certificates: parts.flatMap(\.0.orders),
      hosts: parts.map { join($0, $1, membership) })
    stage.keeping = parts.map(\.0).keeping
    if stage.hosts.contains(where: { input.isExchanging(on: $0.host) }) { stage.rules.append(.bringsPrograms) }
    add(stage)
    // The numbers were checked: the remaining members are a quorum.
    add(
      Stage(
        id: .leaving, after: [], rollout: .oneAtATime(gate: GateRule(acceptsDowntime: true)),
        hosts: membership.leaving.map { removal($0) } + membership.leftRunning.compactMap(ending)))
    return (stages, parts.compactMap { settle($0.0) })
  }

  /// The manifest from the writer, if the member joined with another one: with the final list of members, and the
  /// usual time for a start.
  private func settle(_ part: HostDifference) -> HostSteps? {
    let service = part.host.service
    var writes: [Step] = []
    var restarts = false
    for file in part.host.existing.manifest {
      guard let joined = part.joined.first(where: { $0.path == file.path }), joined != file else { continue }
      var seen = ObservedFile(kind: .regular, mode: file.mode, owner: service.owner, fingerprint: ObservedFile.planned)
      if case .bytes(let bytes) = joined.content { seen.content = bytes }
      restarts = restarts || service.hardeningRestarts || !file.runsTheSame(as: seen)
      var own = file
      own.owner = own.owner ?? service.owner
      writes.append(
        .write(FileChange(file: own, seen: seen, reasons: ["the manifest writer's version, now that it is a member"])))
    }
    guard !writes.isEmpty else { return nil }
    return HostSteps(
      part,
      writes + (restarts ? service.restart.map(Step.execute) : []) + [part.awaitHealth(restarted: restarts)])
  }

  /// Takes a member out. Its data is kept on its host.
  private func removal(_ removal: Membership.Removal) -> HostSteps {
    let name = removal.host.name
    let remove = Step.etcd(.remove(removal.member.id, name: removal.member.label))
    guard removal.reason == .notConfigured else {
      let stop = input.hosts.first { $0.host.name == name }?.service.stop ?? []
      let steps = removal.serves ? [remove] + stop.map(Step.execute) : stop.map(Step.execute) + [remove]
      return HostSteps(host: name, steps: steps)
    }
    guard let departing = input.departing.first(where: { $0.host.name == name }) else {
      return HostSteps(host: name, steps: [remove])
    }
    return HostSteps(host: name, steps: [remove] + departure(of: departing))
  }

  /// Stops a member that was removed, records that, and sets its data aside.
  private func departure(of departing: DepartingHost) -> [Step] {
    let removal = RemovalRecord(of: departing.record, staying: input.spec.hosts, at: input.now)
    return departing.service.stop.map(Step.execute) + [removal?.writing(on: departing.host)].compactMap(\.self)
      + [.setAside(departing.host, at: input.now)]
  }

  /// Does the rest on a host whose member was removed by a run that ended before it stopped it: its etcd would be started
  /// again and again, and end each time.
  private func ending(_ host: HostSpec) -> HostSteps? {
    guard let departing = input.departing.first(where: { $0.host.name == host.name }) else { return nil }
    return HostSteps(host: host.name, steps: departure(of: departing))
  }

  /// Adds a host's member: first as a learner, then its files and its start, and a vote when it has caught up. If
  /// that fails, it is removed again.
  private func join(_ part: HostDifference, _ joining: Membership.Joining, _ membership: Membership) -> HostSteps {
    let (host, service) = (part.host.host, part.host.service)
    let stop = service.stop.map(Step.execute)
    let seconds = Self.catchUpSeconds(databaseSize: membership.databaseSize)
    // If the member is stopped first, its manifest may not be where it was seen.
    let manifest = part.manifest.behindStop
    let leaving = joining.replaces.map { [Step.etcd(.remove($0.member.id, name: $0.member.label))] } ?? []
    let before = leaving + (joining.setsDataAside || !leaving.isEmpty ? stop + [.setAside(host, at: input.now)] : [])
    let removed = membership.removing.first { $0.host.name == host.name } ?? joining.replaces
    let cured = membership.curedAlarms.filter { $0.memberID == removed?.member.id && removed != nil }
    let disarming: [Step] = cured.map { .etcd(.disarm($0, name: host.name)) }
    let starting: [Step] =
      [.etcd(.addLearner(host: host.name, peerURL: host.peerURL))] + manifest.writes
      + service.start.map(Step.execute) + manifest.attributes
    let voting: [Step] = [
      .etcd(.awaitCaughtUp(host: host.name, seconds: seconds)), .etcd(.promote(host: host.name)),
    ]
    let serving: [Step] = [.awaitHealth(endpoint: host.metricsEndpoint, seconds: 180, restarted: false)]
    // A host that was out for a while may have older programs than the others.
    let exchange = HostExchange(of: part.host, in: input)
    let preparing: [Step] =
      (exchange.map { $0.before + $0.activation } ?? []) + part.service + part.folders + part.files
    let finishing: [Step] = part.hardening + part.leftovers + (exchange?.after ?? [])
    var entry = HostSteps(
      host: host.name, steps: before + preparing + starting + voting + disarming + serving + finishing)
    entry.undo =
      [.etcd(.removeLearner(host: host.name, peerURL: host.peerURL))] + stop + [.setAside(host, at: input.now)]
    return entry
  }

  /// How long a learner may take to catch up with the leader: kubeadm's four minutes, and half a second for each MiB.
  static func catchUpSeconds(databaseSize: Int64) -> Int { 240 + Int(databaseSize >> 21) }
}
