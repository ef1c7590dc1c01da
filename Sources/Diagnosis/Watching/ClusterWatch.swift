package import QuorateCore

/// What was measured on all hosts in some seconds. Every question has a time limit, and one that is not answered leaves
/// its part unknown.
package struct ClusterWatch: Sendable {
  var members: [WatchedMember]
  var links: [PeerLink] = []
  /// When it ended, by this machine's clock.
  var now: Instant
  /// What fills the database; nil: no snapshot was read.
  package var usage: SnapshotUsage?
  /// Why no snapshot was read.
  package var withoutUsage = ""

  private typealias Answers = [String: ProbeAnswers]

  /// Watches the members.
  package static func watch(
    _ targets: [DoctorTarget], for duration: Duration, by run: ClusterRun, now: @Sendable () -> Instant
  ) async -> ClusterWatch {
    let reached = targets.filter { $0.failure == nil }
    let running = reached.filter { $0.process != nil }
    @Sendable func ask(_ some: [DoctorTarget], limit: Duration = .seconds(3), _ probes: (DoctorTarget) -> [Probe?])
      async
      -> Answers
    {
      let asked = Dictionary(uniqueKeysWithValues: some.map { ($0.host.name, probes($0).compactMap(\.self)) })
      var answers = Answers()
      for case (let host, .success(let seen)) in await within(limit, { await run.look(asked.filter { !$1.isEmpty }) }) {
        answers[host.name] = seen.answers
      }
      return answers
    }
    let ports = Set(targets.compactMap(\.peer?.port)).union([2380]).sorted()
    let sockets = "( " + ports.map { "sport = :\($0) or dport = :\($0)" }.joined(separator: " or ") + " )"
    @Sendable func read(isLast: Bool) async -> (hosts: Answers, metrics: Answers) {
      async let hosts = ask(reached, limit: .seconds(4)) {
        [WatchScript.probe("reading", [$0.process ?? "", $0.dataFolder, sockets, isLast ? "last" : ""])]
      }
      async let metrics = ask(running) { [$0.metricsRequest(id: "metrics")] }
      return await (hosts, metrics)
    }
    let start = ContinuousClock.now
    let first = await read(isLast: false)
    let end = max(start + duration, .now + duration / 2)
    async let said = ask(running) { target in
      [target.request("/v3/cluster/member/list", id: "list"), target.alarmsRequest(id: "alarms")]
    }
    async let attempts = ask(reached, limit: .seconds(5)) { from in
      let others = targets.filter { $0.name != from.name }.compactMap(\.peer)
      return [WatchScript.probe("links", others.flatMap { ["\($0.address)", "\($0.port)"] })]
    }
    async let logs = ask(running, limit: .seconds(4)) {
      [WatchScript.probe("log", [$0.process ?? "", $0.isStaticPod ? "1" : "0"] + MemberLogLines.patterns)]
    }
    // Cancelled, it goes on to questions that are cancelled too.
    try? await Task.sleep(until: end - .seconds(2))
    // etcd writes each request for its alarms to every member's log, so even an idle cluster shows how fast its disks
    // sync. By now the other questions are answered, and do not slow that.
    _ = await ask(running, limit: .seconds(2)) { target in (0..<8).map { target.alarmsRequest(id: "sync\($0)") } }
    try? await Task.sleep(until: end)
    let last = await read(isLast: true)
    let (answers, logLines, linkLines) = await (said, logs, attempts)
    let members = targets.map { target in
      let host = target.host.name
      func body(_ id: String, in answers: Answers) -> [UInt8]? {
        if case .http(200, let body)? = answers[host]?.byKey[id] { body } else { nil }
      }
      var member = WatchedMember(target: target)
      if let before = HostReading(WatchScript.lines(in: first.hosts[host])),
        let after = HostReading(WatchScript.lines(in: last.hosts[host]))
      {
        member.activity = HostActivity(before: before, after: after, process: target.process?[...])
      }
      member.earlier = body("metrics", in: first.metrics).flatMap(MemberMetrics.init)
      member.metrics = body("metrics", in: last.metrics).flatMap(MemberMetrics.init)
      if case .unavailable(let why)? = last.metrics[host]?.byKey["metrics"] { member.whyNotAsked = why }
      if target.metricsRequest(id: "") == nil { member.whyNotAsked = "its flags name no listener or no certificate" }
      member.log = MemberLogLines(WatchScript.lines(in: logLines[host]))
      member.list = body("list", in: answers).flatMap { try? EtcdGateway.memberList($0).members }
      member.alarms = body("alarms", in: answers).flatMap { try? EtcdGateway.alarms($0) }
      return member
    }
    return ClusterWatch(members: members, links: links(between: members, linkLines), now: now())
  }

  /// A member that has a leader and can give a snapshot; nil if none says so in time.
  package static func servingMember(among targets: [DoctorTarget], by run: ClusterRun) async -> HostSpec? {
    let able = targets.filter { $0.access != nil }
    let asked = able.compactMap { target in target.metricsRequest(id: "metrics").map { (target.host.name, [$0]) } }
    let answers = await within(.seconds(3)) { await run.look(Dictionary(uniqueKeysWithValues: asked)) }
    var serving: [String] = []
    for case (let host, .success(let seen)) in answers {
      guard case .http(200, let body)? = seen.answers.byKey["metrics"] else { continue }
      if MemberMetrics(body)?.known.hasLeader == true { serving.append(host.name) }
    }
    return able.last { serving.contains($0.host.name) }?.access
  }

  private static func links(between members: [WatchedMember], _ attempts: Answers) -> [PeerLink] {
    members.flatMap { from in
      members.filter { $0.name != from.name }.map { to in
        var link = PeerLink(from: from.name, to: to.name)
        guard let endpoint = to.target.peer else { return link }
        link.read(WatchScript.lines(in: attempts[from.target.host.name]) ?? [], to: endpoint)
        // Connections are told apart by their address.
        if members.count(where: { $0.target.peer?.address == endpoint.address }) == 1 {
          link.segments = from.activity?.segments(to: "\(endpoint.address)")
        }
        return link
      }
    }
  }

  subscript(name: String) -> WatchedMember? { members.first { $0.name == name } }

  /// The links to a member from the hosts that were looked at.
  func links(to name: String) -> [PeerLink] { links.filter { $0.to == name && self[$0.from]?.target.failure == nil } }

  var leader: WatchedMember? { members.first { $0.known?.isLeader == true } }

  /// The member to take a snapshot from, a follower if there is one, and the size of its database.
  package var snapshotSource: (member: HostSpec, bytes: Int64)? {
    let able = members.filter {
      $0.metrics?.known.hasLeader == true && $0.activity?.isStalled != true && $0.known?.isLearner != true
    }
    let chosen = able.min { cost(of: $0) < cost(of: $1) }
    guard let access = chosen?.target.access, let bytes = chosen?.known?.databaseSize else { return nil }
    return (access, bytes)
  }

  /// A member that is slow already is spared, and then the leader.
  private func cost(of member: WatchedMember) -> Int {
    let isSlow =
      (member.times(of: .fsync)?.mean ?? 0) > DiskOperation.fsync.limit || HostCauses.starvation(of: member) != nil
    return (isSlow ? 2 : 0) + (member.known?.isLeader == true ? 1 : 0)
  }

  /// Whether the database is large enough for its content to matter.
  package var isWorthASnapshot: Bool {
    members.compactMap(\.known).contains { ($0.databaseSizeInUse ?? 0) >= min(1 << 20, ($0.databaseQuota ?? .max) / 4) }
  }

  /// The elections in all members' logs, the oldest first, and whether the leader handed over by itself.
  var elections: [(election: MemberLogLines.Election, isTransfer: Bool)] {
    let logs = members.compactMap(\.log)
    let transfers = Set(logs.flatMap(\.transferTerms))
    // A member that restarts logs the old leader again.
    let byTerm = Dictionary(logs.flatMap(\.elections).map { ($0.term, $0) }) { $0.time <= $1.time ? $0 : $1 }
    return byTerm.values.sorted { $0.term < $1.term }.map { ($0, transfers.contains($0.term)) }
  }

  /// The name of a member with an id.
  func name(of id: EtcdID?) -> String? {
    id.map { id in members.first { $0.known?.memberID == id }?.name ?? "\(id)" }
  }
}
