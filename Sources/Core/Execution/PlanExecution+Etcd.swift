/// Calls to etcd from the operator's side, as steps of a plan.
extension PlanExecution {
  /// Makes a call, and repeats it if only waiting may help or an answer was lost, until it has taken effect or its
  /// time is up. If it already has, nothing is asked for.
  ///
  /// - Parameters:
  ///   - host: The host whose step it is.
  ///   - known: What the members answered a moment ago; nil: they are asked first.
  /// - Returns: What came to be known by it (``Slot``).
  /// - Throws: ``RunFailure`` with a code that begins with `etcd.`; `host.holding` if the lock is lost, and
  ///   `transport.cancelled` if the user stopped it.
  func changeEtcd(
    _ change: EtcdChange, of host: String, _ stage: Stage.ID, knowing known: ClusterObservation? = nil
  ) async throws(RunFailure) -> SlotValues {
    let deadline = settings.clock.now + .seconds(change.seconds)
    var known = known
    while true {
      let observation: ClusterObservation
      if let known { observation = known } else { observation = await observe() }
      known = nil
      let facts = ClusterFacts(observation)
      let why: String
      switch await attempt(change, of: host, facts) {
      case .done(let slots): return slots
      case .again(let reason): why = reason
      // An interrupted call has its own message.
      case .refused(let reason, _, _) where Task.isCancelled: why = reason
      case .refused(let reason, let fix, let code): throw failure(change, host, stage, reason, fix, code: code)
      }
      let isLate = settings.clock.now >= deadline
      if !isLate { await settings.clock.pause(.milliseconds(500)) }
      if Task.isCancelled || (stop.isRequested && change.mayBeStopped) {
        throw failure(
          change, host, stage, "you asked to stop; \(why)", "run the same command again: it continues",
          code: FindingCode.transportCancelled.rawValue)
      }
      guard !isLate else {
        throw failure(
          change, host, stage, "after \(change.seconds) s: \(why)",
          "look at etcd's log there; once the cause is fixed, run the same command again")
      }
    }
  }

  private func failure(
    _ change: EtcdChange, _ host: String, _ stage: Stage.ID, _ why: String, _ fix: String, code: String = "etcd.change"
  ) -> RunFailure {
    RunFailure(host: host, stage: stage, code: code, what: "cannot \(change.summary)", why: why, fix: fix)
  }

  /// What came of one attempt.
  enum Attempt {
    case done(SlotValues)
    /// It is not so yet: why.
    case again(String)
    /// It will not be so by waiting: why, and what to do.
    case refused(String, fix: String, code: String = "etcd.change")

    static var done: Attempt { .done(SlotValues()) }
  }

  private func attempt(_ change: EtcdChange, of host: String, _ facts: ClusterFacts) async -> Attempt {
    guard facts.list != nil else {
      if let denial = facts.observation.denied?.denial { return .refused(denial.why, fix: denial.fix) }
      return .again("no member returned the member list")
    }
    switch change {
    case .moveLeader(let target): return await moveLeader(to: target, from: host, facts)
    case .addLearner(let name, let url): return await addLearner(name, url, facts)
    case .awaitCaughtUp(let name, _): return caughtUp(name, facts)
    case .promote(let name):
      guard let member = facts.member(on: name) else { return .refused("\(name) is not a member", fix: "") }
      guard member.isLearner else { return .done(record(of: name, member, facts)) }
      return await asking(leaderOf: facts, besides: name) { try await $0.promote(member.id) }
    case .removeLearner(let name, let url):
      let wanted = ClusterFacts.plain(url)
      let member = facts.list?.first { $0.peerURLs.map(ClusterFacts.plain).contains(wanted) }
      guard let member else { return .done }
      // The steps after this one would remove a voter's data.
      guard member.isLearner else { return .refused("\(name) already has its vote, and stays", fix: "") }
      return await asking(leaderOf: facts, besides: nil) { try await $0.remove(member.id) }
    case .remove(let id, let name):
      guard let member = facts.list?.first(where: { $0.id == id }) else { return .done }
      let own = facts.host(of: member)?.host ?? name
      return await asking(leaderOf: facts, besides: own) { try await $0.remove(id) }
    case .updatePeer(let name, let url):
      guard let member = facts.member(on: name) else { return .refused("\(name) is not a member", fix: "") }
      guard member.peerURLs.map(ClusterFacts.plain) != [ClusterFacts.plain(url)] else { return .done }
      return await asking(leaderOf: facts, besides: nil) { try await $0.updateMember(member.id, peerURLs: [url]) }
    case .defragment:
      guard let session = sessions[host] else { return .refused("\(host) is not connected", fix: "") }
      do {
        try await changing.call(session) { try await $0.defragment() }
      } catch let error as EtcdError where error.isRetryable && !error.mayHaveHappened {
        return .again(error.why)
        // One that ended meanwhile, as without room for the new file, would end again.
      } catch { return refusal(error, of: session.host) }
      return .done
    case .compact(let revision):
      let leader = facts.voters.first { facts.status(of: $0)?.isLeader == true }.flatMap { facts.host(of: $0)?.host }
      guard let session = sessions[leader ?? host] else { return .refused("\(host) is not connected", fix: "") }
      do {
        try await changing.call(session) { try await $0.compact(revision: revision) }
      } catch let error as EtcdError where error.refusal?.message.contains("has been compacted") == true {
        return .done
      } catch { return refusal(error, of: session.host) }
      return .done
    case .disarm(let alarm, _):
      guard facts.alarms.contains(alarm) else { return .done }
      return await asking(leaderOf: facts, besides: nil) { try await $0.disarm(alarm) }
    case .storedSnapshot(let folder, _):
      return await snapshot(into: folder, first: host, facts.observation, sendsCopy: true)
    case .compare(let revision): return await compare(facts, revision, host)
    case .enableDowngrade(let version): return await enableDowngrade(to: version, facts)
    case .cancelDowngrade: return await cancelDowngrade(facts)
    case .snapshot(let folder): return await snapshot(into: folder, first: host, facts.observation)
    case .putBack(let keys): return await putBack(keys, facts)
    }
  }

  /// What a host keeps of its member's identity, from the moment it has a vote.
  private func record(of host: String, _ member: EtcdMember, _ facts: ClusterFacts) -> SlotValues {
    var slots = SlotValues()
    var record =
      plan.writtenRecord(of: host)
      ?? MemberRecord(
        cluster: plan.spec.name, member: host, token: plan.token, serviceManager: plan.spec.memberRunner)
    (record.clusterID, record.memberID) = (facts.clusterID?.description, member.id.description)
    slots.set(Slot.record(of: host), record.json)
    return slots
  }

  /// - Parameter host: The host whose member must not lead, if no other one is named. Asking again after a lost
  ///   answer would move the leader on, perhaps back to it.
  private func moveLeader(to target: String?, from host: String, _ facts: ClusterFacts) async -> Attempt {
    let leaders = facts.leaders(among: facts.voters.filter { facts.serves($0, apartFromAlarms: true) })
    guard leaders.count == 1, let leader = facts.voters.first(where: { $0.id == leaders.first }) else {
      return .again("the members do not agree on a leader")
    }
    let place = facts.host(of: leader)?.host
    if target == nil ? place != host : place == target { return .done }
    let others =
      target == nil
      ? await assessment.successors(of: leader, facts) : facts.voters.filter { facts.serves($0, apartFromAlarms: true) }
    guard let next = others.first(where: { target == nil || facts.host(of: $0)?.host == target }) else {
      return .again("\(target ?? "no other member") \(target == nil ? "" : "is not a voter that ")serves")
    }
    guard let place, let session = sessions[place] else {
      return .refused("the leader, \(leader.label), is on no host that is connected", fix: "")
    }
    // etcd answers when the other leads (etcd `server.go`, `moveLeader`).
    return await asking(session, isDone: true) { try await $0.moveLeader(to: next.id) }
  }

  private func addLearner(_ name: String, _ url: String, _ facts: ClusterFacts) async -> Attempt {
    let wanted = ClusterFacts.plain(url)
    if facts.list?.contains(where: { $0.peerURLs.map(ClusterFacts.plain).contains(wanted) }) == true { return .done }
    if let other = facts.learners.first {
      return .refused(
        "\(other.label) is a learner: a second member is not added while one is under way",
        fix: "wait until it is promoted, or remove it: quorate member remove \(other.label)")
    }
    return await asking(leaderOf: facts, besides: name) { _ = try await $0.addMember(peerURLs: [url], asLearner: true) }
  }

  /// Whether all members are one cluster with the same data. A host's ids are known then.
  private func compare(_ facts: ClusterFacts, _ revision: Int64, _ host: String) async -> Attempt {
    let voters = facts.voters
    guard voters.count == plan.spec.hosts.count, facts.clusterIDs.count == 1, voters.allSatisfy({ facts.serves($0) })
    else {
      return .again("not every member serves")
    }
    let statuses = voters.compactMap { facts.status(of: $0) }
    guard let common = statuses.map(\.revision).min(), statuses.count == voters.count else {
      return .again("not every member reports its revision")
    }
    guard common >= revision else { return .again("a member has revision \(common), not \(revision)") }
    if let denial = facts.observation.denied?.denial { return .refused(denial.why, fix: denial.fix) }
    let outcome = await comparison.outcome { await compareHashes(facts) }
    guard case .done = outcome else { return outcome }
    return .done(facts.member(on: host).map { record(of: host, $0, facts) } ?? SlotValues())
  }

  private func compareHashes(_ facts: ClusterFacts) async -> Attempt {
    // A single member has none to differ from.
    guard plan.spec.hosts.count > 1 else { return .done }
    var clients: [String: any EtcdAccess] = [:]
    for host in plan.spec.hosts {
      do {
        guard let session = sessions[host.name] else { throw RunFailure.notConnected(host) }
        clients[host.name] = try await MemberAccess(makeClient: settings.etcdClients).client(of: session)
      } catch {
        for client in clients.values { await client.close() }
        return refusal(error, of: host)
      }
    }
    let members = facts.observation.members.filter { clients[$0.host] != nil }
    let observation = await ClusterObservation(members: members).hashed(by: clients)
    for client in clients.values { await client.close() }
    switch HashComparison(observation) {
    case .equal: return .done
    case .different(let revision, _):
      return .refused(
        "their hashes differ at revision \(revision)", fix: "restore again, or undo it: quorate restore --undo")
    case .notComparable(let why): return .again(why)
    }
  }

  /// Takes a snapshot of one member after the other, until one is whole.
  private func snapshot(
    into folder: String, first host: String, _ observation: ClusterObservation, sendsCopy: Bool = false
  ) async -> Attempt {
    let sources = ClusterHealth(observation).snapshotSources(observation).filter { sessions[$0] != nil }
    let ordered = sources.filter { $0 == host } + sources.filter { $0 != host }
    var why = "no member answers"
    for host in ordered {
      guard let session = sessions[host] else { continue }
      do {
        let (path, record) = try await SnapshotTaking(settings: settings).keep(session, in: folder)
        settings.report(
          .snapshotKept(
            host: host, path: path, revision: record.contents.revision, sha256: record.snapshot.sha256))
        if sendsCopy { await sendCopy(of: path, record) }
        return .done
      } catch {
        guard error.host == host else { return .refused("\(error.what): \(error.why)", fix: error.fix) }
        why = "\(host): \(error.why)"
      }
    }
    // Every member refuses for that, and waiting adds no user.
    if let denial = observation.denied?.denial { return .refused(denial.why, fix: denial.fix) }
    return .again(why)
  }

  private func caughtUp(_ name: String, _ facts: ClusterFacts) -> Attempt {
    guard let member = facts.member(on: name) else { return .refused("\(name) is not a member", fix: "") }
    guard member.isLearner else { return .done }
    let leader = facts.voters.compactMap { facts.status(of: $0) }.first(where: \.isLeader)
    guard let status = facts.status(of: member) else {
      let why = facts.host(of: member)?.health.reason ?? "it does not answer"
      return .again("\(name) does not report its progress: \(why)")
    }
    guard let leader else { return .again("no member says that it is the leader") }
    settings.report(.catchingUp(host: name, applied: status.raftAppliedIndex, of: leader.raftIndex))
    return facts.isCaughtUp(member)
      ? .done : .again("\(name) has \(status.raftAppliedIndex) of the leader's \(leader.raftIndex) entries")
  }

  /// Asks the leader, or a voter that serves where the leader is not known or is the member in question itself.
  ///
  /// - Parameter isDone: Whether the answer itself says that it is so; else it is looked at again.
  func asking(
    leaderOf facts: ClusterFacts, besides host: String?, isDone: Bool = false,
    _ body: (any EtcdAccess) async throws -> Void
  ) async -> Attempt {
    let serving = facts.voters.filter { facts.serves($0, apartFromAlarms: true) }.compactMap { facts.host(of: $0) }
    let candidates = serving.filter { $0.host != host && sessions[$0.host] != nil }
    let chosen = candidates.first { $0.status?.isLeader == true } ?? candidates.first
    guard let name = chosen?.host, let session = sessions[name] else {
      return .again("no other member is serving")
    }
    return await asking(session, isDone: isDone, body)
  }

  /// - Parameter isDone: Whether the answer itself says that it is so; else it is looked at again.
  private func asking(
    _ session: HostSession, isDone: Bool, _ body: (any EtcdAccess) async throws -> Void
  ) async -> Attempt {
    do {
      try await changing.call(session, body)
      return isDone ? .done : .again("\(session.host.name) accepted it, but it has not taken effect yet")
    } catch let error as EtcdError where error.isRetryable || error.mayHaveHappened {
      return .again(error.why)
    } catch { return refusal(error, of: session.host) }
  }

  /// The way to members for calls that change the cluster. If this run has lost its lock, another one may be
  /// restarting a member, and the cluster cannot spare a second one.
  private var changing: MemberAccess { MemberAccess(makeClient: settings.etcdClients, holder: settings.holder) }

  /// What a host or its member refused.
  private func refusal(_ error: any Error, of host: HostSpec) -> Attempt {
    let failure = RunFailure(error, doing: "ask the member on", host: host)
    guard failure.subject == .host(.lostLock) else { return .refused(failure.why, fix: failure.fix) }
    return .refused("\(host.name): \(failure.why)", fix: "run the same command again", code: failure.code)
  }
}

extension EtcdChange {
  /// Whether a wait for it may end at the user's wish: nothing is half done by that.
  fileprivate var mayBeStopped: Bool { if case .awaitCaughtUp = self { true } else { false } }
}
