/// Space given back, one member at a time, the leader last.
struct DefragmentPlanner {
  let input: PlanInput
  let request: Defragment

  func plan() -> Plan {
    let clearing = AlarmClearing(input: input)
    let (facts, names, compacting) = (clearing.facts, request.hosts, request.compacting)
    var findings = request.findings(of: input)
    let members = (facts.list ?? []).compactMap { member -> (host: MemberObservation, isLeader: Bool)? in
      guard !member.isLearner, let host = facts.host(of: member), host.status != nil else { return nil }
      return (host, facts.status(of: member)?.isLeader == true)
    }.filter { names.isEmpty || names.contains($0.host.host) }
    // etcd refuses it to a learner (`v3rpc/interceptor.go`, `isRPCSupportedForLearner`).
    let learners = facts.learners.compactMap { facts.host(of: $0)?.host }
    findings += learners.filter { names.isEmpty || names.contains($0) }.map { name in
      Finding(
        names.isEmpty ? .note : .error, code: "defrag.learner", host: name,
        what: "\(name) is a learner, and is skipped",
        why: "etcd does not defragment a member without a vote", fix: "once it has its vote: quorate defrag \(name)")
    }
    for name in names where !members.contains(where: { $0.host.host == name }) && !learners.contains(name) {
      findings.append(
        Finding(
          .error, code: "members.unknown", host: name, what: "\(name) is not a member, or does not answer",
          why: "each member frees its own space", fix: "see `quorate status`"))
    }
    if members.isEmpty, names.isEmpty {
      let unseen = Finding(
        .error, code: "members.unknown", what: "no member returned the member list",
        why: "Quorate does not change a cluster that it cannot see", fix: "see `quorate health`")
      findings.append(input.isFounded ? unseen : input.notFounded)
    }
    if names.isEmpty {
      let told = findings.compactMap(\.host)
      findings += (facts.list ?? []).compactMap { member in
        guard let host = facts.host(of: member), host.status == nil, !told.contains(host.host)
        else { return nil }
        return Finding(
          .warning, code: "members.silent", host: host.host, what: "the member does not answer, and is skipped",
          why: host.health.reason ?? "", fix: "once it is back, free its unused space: quorate defrag \(host.host)"
        )
      }
    }
    let ordered = input.spec.hosts.compactMap { host in members.first { $0.host.host == host.name } }
      .sorted { !$0.isLeader && $1.isLeader }
    var stages: [Stage] = []
    if compacting, let leader = members.first(where: \.isLeader)?.host ?? members.first?.host,
      let revision = leader.status?.revision
    {
      stages.append(
        Stage(
          id: .compacting, after: [], rollout: .together,
          hosts: [HostSteps(host: leader.host, steps: [.etcd(.compact(revision: revision))])]))
      findings.append(
        Finding(
          .note, code: "etcd.history", what: "the history of all keys is dropped",
          why: "reads at an older revision, and watches that start there, get an error; every key keeps its value"))
    }
    if !ordered.isEmpty { findings += clearing.interruption }
    let turns = ordered.map { member -> HostSteps in
      var turn = offline(member.host, findings: &findings) ?? online(member.host, facts, findings: &findings)
      turn.steps = (input.hosts.first { $0.host.name == turn.host }?.discardingDefragCopy ?? []) + turn.steps
      return turn
    }
    stages.append(
      Stage(id: .defragmenting, after: stages.map(\.id), rollout: .oneAtATime(gate: clearing.gate), hosts: turns))
    for member in ordered {
      guard let status = member.host.status else { continue }
      // How much is in use once the history is dropped is not known yet.
      findings += withoutRoom(member.host.host, status, as: compacting ? .warning : .error)
      findings.append(
        Finding(
          .note, code: "etcd.database-size", host: member.host.host,
          what: "the database has \(status.databaseSize.bytesText), \(status.databaseSizeInUse.bytesText) of it in use")
      )
    }
    stages.removeAll { $0.hosts.isEmpty }
    // What is dropped with the history is gone for good.
    if compacting { stages = SnapshotFirst(input: input).before(stages, findings: &findings) }
    return input.plan(for: Defragment.goal, stages, findings: findings)
  }

  /// The steps of a member that is stopped for it; nil if it keeps running.
  private func offline(_ member: MemberObservation, findings: inout [Finding]) -> HostSteps? {
    let way = OfflineDefragmentation(input: input, request: request)
    guard way.isWanted(for: member), let host = input.hosts.first(where: { $0.host.name == member.host }) else {
      return nil
    }
    guard let obstacle = way.obstacle(on: host) else {
      return way.steps(on: host, bytesInUse: member.status?.databaseSizeInUse ?? 0)
    }
    let isAskedFor = request.isOffline == true
    findings.append(
      Finding(
        isAskedFor ? .error : .warning, code: "defrag.online", host: member.host,
        what: "the member cannot be defragmented offline" + (isAskedFor ? "" : ", so its clients will wait for it"),
        why: obstacle.why, fix: obstacle.fix + (isAskedFor ? "; or leave out --offline" : "")))
    return nil
  }

  /// The warning for a version that is not safe to defragment while it runs (etcd's CHANGELOG-3.4, -3.5 and -3.6).
  private func corruptionRisk(of member: MemberObservation) -> [Finding] {
    guard let version = member.version.flatMap({ Version($0) }),
      let fixed = [Version(3, 4, 38), Version(3, 5, 23), Version(3, 6, 5)].first(where: {
        $0.minorText == version.minorText && version < $0
      })
    else { return [] }
    return [
      Finding(
        .warning, code: "defrag.version", host: member.host,
        what: "etcd \(version) can corrupt its data if a raft snapshot arrives while it is defragmented online",
        why: "the leader sends one only to a member that is far behind; etcd \(fixed) has the fix",
        fix: "to rule it out, upgrade etcd, or add --offline")
    ]
  }

  /// The steps of a member that keeps running, and before them what keeps the kubelet from ending it meanwhile: while it
  /// works, etcd answers nothing, its health page neither.
  private func online(_ member: MemberObservation, _ facts: ClusterFacts, findings: inout [Finding]) -> HostSteps {
    if request.isOffline != true { findings += corruptionRisk(of: member) }
    let plain = HostSteps(host: member.host, steps: [.etcd(.defragment)])
    guard let host = input.hosts.first(where: { $0.host.name == member.host }), let status = member.status,
      let manifest = host.existing.manifest.lazy.compactMap({ host.seen($0.path).text }).first,
      let probe = MemberManifest(manifest).livenessProbe
    else { return plain }
    // A slow disk writes 10 MiB a second; half of the time is left for what else the disk does.
    let seconds = Int(status.databaseSizeInUse / (10 << 20))
    let isCutOff = probe.failsWithoutSpace && facts.alarms.contains { $0.kind == .noSpace }
    guard seconds > probe.patience / 2 || isCutOff else { return plain }
    let why =
      isCutOff
      ? "while NOSPACE is active, its liveness probe fails and the kubelet restarts etcd every \(probe.patience) s"
      : "the kubelet kills etcd if it does not answer for \(probe.patience) s, and "
        + "\(status.databaseSizeInUse.bytesText) may take longer"
    guard let pause = host.service.watchPause else {
      findings.append(
        Finding(
          .warning, code: "defrag.liveness", host: member.host,
          what: "the kubelet may kill the member while its database is defragmented", why: why,
          fix: "stop the kubelet on \(member.host) until it is done: the pod keeps running without it"))
      return plain
    }
    findings.append(
      Finding(
        .note, code: "defrag.liveness", host: member.host,
        what: "the kubelet is stopped while the member's database is defragmented; the pod keeps running", why: why))
    let end = pause.end.map(Step.execute)
    var steps = HostSteps(host: member.host, steps: pause.begin.map(Step.execute) + plain.steps + end)
    steps.undo = end
    return steps
  }

  /// The finding that a member would run out of space: it writes the data in use into a new file, next to the old
  /// one.
  private func withoutRoom(_ name: String, _ status: EtcdMemberStatus, as severity: Finding.Severity) -> [Finding] {
    // A file grows by 16 MiB at a time (bbolt `db.go`, `DefaultAllocSize`).
    let needed = status.databaseSizeInUse + (16 << 20)
    guard let free = input.hosts.first(where: { $0.host.name == name })?.observed.freeBytes, free < needed else {
      return []
    }
    return [
      Finding(
        severity, code: "defrag.room", host: name,
        what:
          "\(Int64(free).bytesText) is free on the disk of the data, and defragmenting needs \(needed.bytesText) there",
        why: "etcd writes a new file before it deletes the old one, and exits if it cannot",
        fix: "free some space on that disk, or name the other members: quorate defrag NAME…")
    ]
  }
}
