/// The judgement of an observation: is the cluster healthy, and how much may still fail?
public struct ClusterHealth: Sendable, Codable, Hashable {
  /// Every cluster id that was answered. One: all members are in one cluster.
  public var clusterIDs: [EtcdID]
  /// The members, as most of them list them; empty if no list was received.
  public var members: [EtcdMember]
  /// The leader that all members that can serve follow; nil if they know none or disagree.
  public var leaderID: EtcdID?
  /// The number of members with a vote.
  public var voters: Int
  /// How many of them can serve. During an alarm, etcd calls none of its members healthy; those that answer and
  /// follow a leader still count, because the fault is the alarm, not they.
  public var healthyVoters: Int
  /// The number of voters that is needed: more than half.
  public var quorum: Int
  /// The active alarms.
  public var alarms: [EtcdAlarm]
  /// The members without a vote.
  public var learners: [EtcdMember]
  /// Whether the members' hashes are equal.
  public var hashes: HashComparison
  /// What is wrong or worth knowing, the worst first.
  public var findings: [Finding]

  /// How many more members may fail before the cluster stops; negative: how many must come back.
  public var margin: Int { healthyVoters - quorum }

  /// Whether enough members serve for the cluster to take writes.
  public var hasQuorum: Bool { voters > 0 && margin >= 0 || unasked?.haveQuorum == true }

  /// The voters that were not asked: they are not in the configuration, or their hosts could not be reached.
  private struct Unasked: Codable, Hashable {
    var count: Int
    /// Whether the cluster is known to have a quorum with them.
    var haveQuorum: Bool
  }

  private var unasked: Unasked?
  /// True if the members that were not asked could be a quorum, and no other one says that there is none.
  package private(set) var isQuorumUnknown: Bool?

  /// How many voters may or may not serve, because they were not asked. ``margin`` does not count them.
  package var unknownVoters: Int { unasked?.count ?? 0 }

  /// Whether nothing is wrong.
  public var isHealthy: Bool { !findings.contains { $0.severity == .error } }

  /// Judges an observation.
  public init(_ observation: ClusterObservation) { self.init(observation, trouble: [:]) }

  /// Judges an observation.
  ///
  /// - Parameter trouble: What was found out on the hosts of members that do not answer, by host name.
  public init(_ observation: ClusterObservation, trouble: [String: MemberTrouble]) {
    let facts = ClusterFacts(observation)
    let serving = facts.voters.filter { facts.serves($0, apartFromAlarms: true) }
    let leaders = facts.leaders(among: serving)
    clusterIDs = facts.clusterIDs
    members = facts.list ?? []
    leaderID = leaders.count == 1 ? leaders.first : nil
    voters = facts.voters.count
    healthyVoters = serving.count
    quorum = ClusterFacts.quorum(of: facts.voters.count)
    alarms = facts.alarms
    learners = facts.learners
    hashes = HashComparison(observation)
    findings = []
    let unknown = facts.voters.count { facts.host(of: $0).map { trouble[$0.host]?.isUnasked == true } ?? true }
    if unknown > 0 {
      // A member that reports healthy has just read by a quorum.
      let isProven = facts.voters.contains { facts.serves($0) } && healthyVoters + unknown >= quorum
      unasked = Unasked(count: unknown, haveQuorum: isProven)
    }
    let asked = observation.members.filter { trouble[$0.host]?.isUnasked != true }
    let isSilent = asked.allSatisfy { if case .unreachable = $0.health { true } else { false } }
    if isSilent, observation.members.count - asked.count >= ClusterFacts.quorum(of: observation.members.count) {
      isQuorumUnknown = true
    }
    findings =
      (aboutCluster(facts, leaders, trouble) + aboutMembers(facts, trouble) + aboutConfiguration(facts)).sorted {
        Self.rank($0.severity) < Self.rank($1.severity)
      }
  }

  /// What to try, in this order, if too few members serve.
  private static func waysBack(_ facts: ClusterFacts, _ trouble: [String: MemberTrouble]) -> String {
    if canBeRebuilt(facts, trouble), trouble.values.contains(where: { $0.cause != nil }) {
      return "deal with the causes that are reported for the hosts; they do not call for a restore"
    }
    return canBeRebuilt(facts, trouble)
      ? "quorate apply starts members that are down; quorate certs check says whether certificates have expired; if "
        + "too many members have lost their data: quorate restore FILE"
      : "too many members have lost their data or cannot read it. Recreate the cluster from a snapshot (quorate "
        + "restore FILE), or from the data of a member that is left (quorate restore --from-member)"
  }

  /// Whether the members whose data can be read are a quorum once they serve.
  private static func canBeRebuilt(_ facts: ClusterFacts, _ trouble: [String: MemberTrouble]) -> Bool {
    let voters = facts.voters.isEmpty ? facts.observation.members.count : facts.voters.count
    return voters - trouble.values.count { $0.isDataDamaged || $0.isDataLost == true }
      >= ClusterFacts.quorum(of: voters)
  }

  private static func rank(_ severity: Finding.Severity) -> Int {
    switch severity {
    case .error: 0
    case .warning: 1
    case .note: 2
    }
  }

  private func aboutCluster(
    _ facts: ClusterFacts, _ leaders: [EtcdID], _ trouble: [String: MemberTrouble]
  ) -> [Finding] {
    var findings: [Finding] = []
    if clusterIDs.count > 1 {
      let each = facts.observation.members.compactMap { member in member.clusterID.map { "\(member.host) \($0)" } }
      findings.append(
        Finding(
          .error, code: .etcdClusterSplit, what: "the members are in \(clusterIDs.count) different clusters",
          why: each.joined(separator: ", ")))
    }
    if let denied = facts.observation.denialFinding {
      findings.append(denied)
      if denied.severity == .error { return findings }
    }
    if isQuorumUnknown == true {
      findings.append(
        Finding(
          .error, code: .etcdMembersUnknown, what: "it is unknown whether the cluster has a quorum",
          why: "too few hosts could be asked. The members may well be serving",
          fix: "fix the errors about the hosts first, then run quorate health again"))
      return findings
    }
    if facts.list == nil {
      findings.append(
        Finding(
          .error, code: .etcdMembersUnknown, what: "no member returned the member list",
          fix: Self.waysBack(facts, trouble)))
      return findings
    }
    if !facts.listsAgree, clusterIDs.count <= 1 {
      findings.append(
        Finding(.error, code: .etcdListsDiffer, what: "the members do not agree on who the members are"))
    }
    let answering = facts.voters.count { facts.status(of: $0) != nil }
    if !hasQuorum, answering >= quorum, facts.leaders(among: facts.voters).isEmpty {
      let isExplained = facts.observation.members.contains { $0.status != nil && trouble[$0.host]?.cause != nil }
      findings.append(
        Finding(
          .error, code: .etcdNoLeader, what: "the members have no leader: \(answering) of \(voters) voters answer",
          why: isExplained
            ? "" : "either an election is running, which takes a second or two, or they cannot talk to each other",
          fix: isExplained ? Self.waysBack(facts, trouble) : "check again: quorate health"))
    } else if !hasQuorum {
      findings.append(
        Finding(
          .error, code: .etcdQuorumLost,
          what: "the cluster has lost its quorum: \(healthyVoters) of \(voters) voters serve, \(quorum) are needed",
          fix: Self.waysBack(facts, trouble)))
    } else if leaders.count > 1 {
      findings.append(
        Finding(
          .error, code: .etcdLeadersDiffer, what: "the members follow different leaders",
          why: leaders.map { facts.name(of: $0) }.joined(separator: ", ")))
    } else if leaders.isEmpty {
      findings.append(Finding(.error, code: .etcdNoLeader, what: "no member reports a leader"))
    }
    for kind in Set(alarms.map(\.kind.rawValue)).sorted() {
      let places = alarms.filter { $0.kind.rawValue == kind }.compactMap(\.memberID).map { facts.name(of: $0) }
      findings.append(
        Finding(
          .error, code: .etcdAlarm,
          what: "the \(kind) alarm is active" + (places.isEmpty ? "" : " on \(places.joined(separator: " and "))"),
          fix: "quorate alarms says what caused it, and how to clear it"))
    }
    if let differing = facts.observation.hashesDiffer { findings.append(differing) }
    findings += facts.downgradeFindings
    let versions = Set(facts.observation.members.compactMap(\.version))
    if versions.count > 1 {
      findings.append(
        Finding(
          .warning, code: "etcd.versions-differ",
          what: "the members run different versions of etcd: \(versions.sorted().joined(separator: ", "))"))
    }
    return findings
  }

  private func aboutMembers(_ facts: ClusterFacts, _ trouble: [String: MemberTrouble]) -> [Finding] {
    var findings: [Finding] = []
    for member in facts.observation.members where isQuorumUnknown == nil || trouble[member.host]?.isUnasked != true {
      if let cause = trouble[member.host]?.cause {
        findings.append(cause)
        continue
      }
      switch member.health {
      case .healthy:
        guard facts.list != nil || member.silence != nil, member.memberID == nil else { break }
        findings.append(
          Finding(
            .error, code: .etcdMemberSilent, host: member.host,
            what: "the member reports healthy, but does not answer on \(member.clientURL)",
            why: member.silence ?? ""))
      // A learner may not answer reads that need a quorum (etcd's learner design); being one is its finding.
      case .unhealthy where facts.member(on: member.host)?.isLearner == true: break
      // The alarm is the fault, and has its own finding.
      case .unhealthy where facts.member(on: member.host).map { facts.serves($0, apartFromAlarms: true) } == true: break
      case .unhealthy:
        // It runs, so nothing in its log has ended it.
        let known = trouble[member.host].flatMap { $0.logged == nil || $0.isDataRefused ? nil : $0 }
        // A closed port is reported for the host that cannot connect, which may well serve.
        let closed = facts.observation.members.compactMap { trouble[$0.host]?.cause }
          .first { $0.subject == .host(.peerPort) }
        let own = known.map { fix(MemberTrouble(reason: $0.reason), of: member.host, isRebuilt: hasQuorum) } ?? ""
        findings.append(
          Finding(
            .error, code: .etcdMemberUnhealthy, host: member.host,
            what: "the member reports unhealthy: \(member.complaint ?? "")",
            why: known?.reason.map { "its log says: \($0)" } ?? closed?.what ?? "",
            fix: own.isEmpty ? closed?.fix ?? "" : own))
      case .unreachable(let why):
        let known = trouble[member.host]
        findings.append(
          Finding(
            .error, code: .etcdMemberUnreachable, host: member.host,
            what: (known?.failure == nil ? "the member does not answer" : "the member does not come up")
              + (known?.isDataDamaged == true ? ": its data is damaged" : "")
              + (known?.logged == .differentData ? ": its data differs from another member's" : ""),
            why: known?.text ?? why
              + (known?.lookFailure.map { "; the cause is unknown, because the service manager failed: \($0)" } ?? ""),
            fix: known.map { fix($0, of: member.host, isRebuilt: Self.canBeRebuilt(facts, trouble)) } ?? ""))
      }
    }
    for learner in learners {
      let behind = facts.isCaughtUp(learner) ? "it has caught up and can be promoted" : "it has not caught up yet"
      findings.append(
        Finding(
          .warning, code: "etcd.learner", host: facts.host(of: learner)?.host,
          what: "\(learner.label) is a learner and has no vote", why: behind))
    }
    return findings
  }

  /// What helps a member that does not come up. One that is only slow needs nothing.
  private func fix(_ trouble: MemberTrouble, of host: String, isRebuilt: Bool) -> String {
    if trouble.isStopped == true, [nil, .silentPeer].contains(trouble.logged) { return "quorate apply starts it" }
    if let fix = trouble.logged?.fix(then: "run quorate apply") { return fix }
    if trouble.logged == .otherCluster {
      // Members on both sides log this. Only a quorum shows which side has the right data.
      return "one side has the data of another cluster: check that each host has the right disk mounted"
        + (hasQuorum ? ". Otherwise \(rebuilding(host))" : "")
    }
    if trouble.logged == .differentData, !hasQuorum { return Self.mayBeRight }
    if trouble.isDataRefused || trouble.logged == .emptyData { return isRebuilt ? rebuilding(host) : "" }
    return trouble.failure == nil ? "" : "once the cause is fixed, run quorate apply"
  }

  /// At its start etcd refuses data that differs from any peer's, even if that peer's is the wrong one.
  private static let mayBeRight =
    "its data may be the right one: first find out which member is wrong (quorate explain etcd.hashes-differ)"

  /// The way out for a member that cannot read its data: it gets that of the others, once they are a quorum.
  func rebuilding(_ host: String) -> String {
    if case .different = hashes { return Self.mayBeRight }
    return (hasQuorum ? "" : "when the other members serve: ")
      + "quorate member rebuild \(host) gives it the others' data, and keeps its own in another folder"
  }

  private func aboutConfiguration(_ facts: ClusterFacts) -> [Finding] {
    guard let list = facts.list else { return [] }
    var findings: [Finding] = []
    for member in list {
      guard let host = facts.host(of: member) else {
        findings.append(
          Finding(
            .error, code: .etcdMemberNotConfigured,
            what: "\(member.label) is a member, but not a host in the configuration",
            why: "it is at \(member.peerURLs.joined(separator: ", ")); it was not asked, so its state is unknown",
            fix:
              "if a run that adds or replaces a member was interrupted, run that command again; otherwise check that "
              + "this configuration is the current one, and add the host to it. Without that, quorate apply removes the "
              + "member"))
        continue
      }
      if !member.hasStarted {
        findings.append(
          Finding(
            .error, code: "etcd.member-not-started", host: host.host,
            what: "the member was added, but has never started"
          ))
      } else if member.name != host.host {
        findings.append(
          Finding(
            .error, code: "etcd.member-name", host: host.host,
            what: "the member calls itself \(member.name), but the configuration calls it \(host.host)"))
      }
      if member.peerURLs.count == 1, let port = EtcdURL(host.peerURL)?.port,
        EtcdURL.hasName(member.peerURLs[0], port: port)
      {
        findings.append(
          Finding(
            .note, code: "etcd.member-peer-name", host: host.host,
            what: "other members reach it by a name, at \(member.peerURLs[0])",
            fix: "quorate apply changes that to \(host.peerURL)"))
        continue
      }
      if !member.peerURLs.map(ClusterFacts.plain).contains(ClusterFacts.plain(host.peerURL)) {
        findings.append(
          Finding(
            .error, code: .etcdMemberPeerURL, host: host.host,
            what: "other members reach it at \(member.peerURLs.joined(separator: ", ")), not at \(host.peerURL)"))
      }
      if member.hasStarted, !member.clientURLs.map(ClusterFacts.plain).contains(ClusterFacts.plain(host.clientURL)) {
        findings.append(
          Finding(
            .warning, code: "etcd.member-client-url", host: host.host,
            what: "it tells clients to use \(member.clientURLs.joined(separator: ", ")), not \(host.clientURL)"))
      }
    }
    for host in facts.observation.members where facts.member(on: host.host) == nil {
      findings.append(
        Finding(
          .error, code: .etcdMemberMissing, host: host.host,
          what: "the host is in the configuration, but is not a member"))
    }
    return findings
  }
}

extension ClusterHealth {
  /// Its findings after others. A service manager's warning goes if it says less of the same member.
  public func findings(after others: [Finding]) -> [Finding] {
    let rest = others.filter { other in !findings.contains { $0.code == other.code && $0.host == other.host } }
    return rest.besidesCauses(findings).besidesFailing(on: findings.filter { $0.severity == .error }) + findings
  }

  /// Warnings about members whose data is damaged: why each does not come up, and what helps.
  ///
  /// - Parameter trouble: What it was made with.
  func damage(_ trouble: [String: MemberTrouble]) -> [Finding] {
    let own = findings.filter { finding in finding.host.flatMap { trouble[$0] }?.isDataDamaged == true }
    // If no member is left that could give them data, only the whole cluster can be repaired.
    let isLost = own.contains { $0.fix.isEmpty }
    let all = own + findings.filter { isLost && $0.host == nil && !$0.fix.isEmpty && $0.severity == .error }
    return all.map { finding in
      var finding = finding
      finding.severity = .warning
      return finding
    }
  }
}

extension [Finding] {
  /// Without a service manager's warnings that members do not stay up, if others say why.
  public func besidesFailing(on others: [Finding]) -> [Finding] {
    let known = Set(others.filter { !$0.why.isEmpty }.compactMap(\.host))
    return filter { finding in finding.subject != .member(.failing) || !(finding.host.map(known.contains) ?? false) }
  }
}

extension MemberObservation {
  /// Why the member cannot serve, in a few words; nil: it can. etcd 3.4 does not say why it is unhealthy; that it knows no
  /// leader does.
  public var complaint: String? {
    guard case .unhealthy(let why) = health else { return health.reason }
    return status != nil && status?.leaderID == nil ? "no leader" : why
  }
}
