/// What must hold before a member is disturbed (restarted, replaced, defragmented): the cluster must be able to do
/// without it, now.
///
/// The gate is data, and judging it is a pure function. The runner decides who observes the cluster, and how often.
/// If all reasons of a verdict may pass with time, the runner retries until its timeout.
public struct HealthGate: Sendable, Codable, Hashable {
  /// The host whose member is disturbed; nil: none is, the cluster is changed as a whole.
  public var target: String?
  /// Whether the user accepts that a cluster of one or two voters stops while its member is disturbed.
  public var acceptsDowntime: Bool
  /// Whether the steps after the gate clear an alarm (compact, defragment, disarm): an alarm closes the gate to
  /// everything else.
  public var clearsAlarms: Bool
  /// Whether a learner that has not caught up closes it. It does not if a member that is down is removed: the learner
  /// may have to wait for that.
  public var mindsLearners = true

  /// Makes a gate.
  public init(target: String?, acceptsDowntime: Bool = false, clearsAlarms: Bool = false) {
    self.target = target
    self.acceptsDowntime = acceptsDowntime
    self.clearsAlarms = clearsAlarms
  }

  /// Judges an observation.
  ///
  /// Open if all of these are true:
  /// - the voters that serve, without the target, are a quorum of all voters. Exceptions: in a cluster of one or two
  ///   voters, for which that is impossible, the user accepts downtime and the other voter serves; before steps that
  ///   clear an alarm, which keeps dead members from being replaced, the user accepts downtime and they are a quorum
  ///   together with the target;
  /// - every member that answered is in one cluster, and they list the same members;
  /// - the voters that serve follow one leader;
  /// - no learner other than the target is far from the leader, if learners matter;
  /// - there is no alarm.
  public func judge(_ observation: ClusterObservation) -> GateVerdict {
    let facts = ClusterFacts(observation)
    guard facts.list != nil else { return .closed([.membersUnknown]) }
    var reasons: [GateReason] = []
    if facts.clusterIDs.count > 1 {
      reasons.append(.clusterSplit(facts.clusterIDs))
    } else if !facts.listsAgree {
      reasons.append(.listsDiffer)
    }
    let member = target.flatMap { facts.member(on: $0) }
    let others = facts.voters.filter { $0.id != member?.id }
    let serving = others.filter { facts.serves($0, apartFromAlarms: clearsAlarms) }
    reasons += judgeQuorum(facts, disturbed: member, others: others, serving: serving)
    let followers = facts.voters.filter { facts.serves($0, apartFromAlarms: clearsAlarms) }
    let leaders = facts.leaders(among: followers)
    if leaders.count > 1 {
      reasons.append(.leadersDiffer(leaders.map { facts.name(of: $0) }))
    } else if leaders.isEmpty, !serving.isEmpty {
      reasons.append(.noLeader)
    }
    for learner in facts.learners where mindsLearners && learner.id != member?.id && !facts.isCaughtUp(learner) {
      reasons.append(.learnerBehind(learner.label))
    }
    if !clearsAlarms {
      reasons += facts.alarms.map { .alarm(facts.text(of: $0)) }
    }
    return reasons.isEmpty ? .open : .closed(reasons)
  }

  private func judgeQuorum(
    _ facts: ClusterFacts, disturbed: EtcdMember?, others: [EtcdMember], serving: [EtcdMember]
  ) -> [GateReason] {
    let needed = ClusterFacts.quorum(of: facts.voters.count)
    guard serving.count < needed else { return [] }
    let silent = others.filter { other in !serving.contains { $0.id == other.id } }.map { other in
      let why = facts.host(of: other).map { $0.health.reason ?? "it answers as another member" }
      return "\(other.label): \(why ?? "it is not on a host in the configuration")"
    }
    if clearsAlarms, acceptsDowntime, let disturbed, !disturbed.isLearner, serving.count + 1 >= needed,
      facts.serves(disturbed, apartFromAlarms: true)
    {
      return []
    }
    // With one or two voters the others can never be a quorum, however healthy they are.
    guard let disturbed, !disturbed.isLearner, others.count < needed else {
      return [.noQuorum(without: disturbed?.label, serving: serving.count, needed: needed, silent: silent)]
    }
    guard acceptsDowntime else { return [.downtime(voters: facts.voters.count)] }
    return silent.isEmpty
      ? [] : [.noQuorum(without: disturbed.label, serving: serving.count, needed: others.count, silent: silent)]
  }
}

/// Whether a gate is open.
public enum GateVerdict: Sendable, Codable, Hashable {
  /// The steps after it may be done now.
  case open
  /// It may not; every reason.
  case closed([GateReason])

  /// Whether it is open.
  public var isOpen: Bool { self == .open }

  /// The reasons; empty if it is open.
  public var reasons: [GateReason] { if case .closed(let reasons) = self { reasons } else { [] } }

  /// Whether waiting alone may open it.
  public var mayOpenByItself: Bool { reasons.allSatisfy(\.mayPass) }
}

/// Why a gate is closed.
public enum GateReason: Sendable, Codable, Hashable, CustomStringConvertible {
  /// No member answered the list of members.
  case membersUnknown
  /// The members are in several clusters.
  case clusterSplit([EtcdID])
  /// The members list different members.
  case listsDiffer
  /// Too few voters serve besides the one to be disturbed; `silent` gives the reason for each of the others.
  case noQuorum(without: String?, serving: Int, needed: Int, silent: [String])
  /// A cluster of one or two voters stops while one is changed, and this was not accepted.
  case downtime(voters: Int)
  /// Voters follow different leaders, by name.
  case leadersDiffer([String])
  /// No voter names a leader.
  case noLeader
  /// A learner has not caught up.
  case learnerBehind(String)
  /// An alarm is active: `NOSPACE on infra0`.
  case alarm(String)

  /// Whether it may pass without anybody doing anything.
  public var mayPass: Bool {
    switch self {
    case .membersUnknown, .listsDiffer, .noQuorum, .leadersDiffer, .noLeader, .learnerBehind: true
    case .clusterSplit, .downtime, .alarm: false
    }
  }

  /// The reason for a reader, in a sentence without a full stop.
  public var description: String {
    switch self {
    case .membersUnknown:
      return "no member returned the member list, so Quorate cannot tell which member may stop"
    case .clusterSplit(let ids):
      let each = ids.map(\.description).joined(separator: ", ")
      return "the members are in different clusters (\(each)): this is not one cluster"
    case .listsDiffer:
      return "the members do not agree on who the members are"
    case .noQuorum(let target, let serving, let needed, let silent):
      let without = target.map { "without \($0) " } ?? ""
      let voters = serving == 1 ? "1 voter serves" : "\(serving) voters serve"
      let each = silent.isEmpty ? "" : " (\(silent.joined(separator: "; ")))"
      return "\(without)\(voters), and the quorum is \(needed)\(each)"
    case .downtime(let voters):
      return voters == 1
        ? "the cluster has one voter: it stops while this member is changed, and --accept-downtime was not given"
        : "the cluster has \(voters) voters: it stops while one is changed, and --accept-downtime was not given"
    case .leadersDiffer(let names):
      return "the members follow different leaders: \(names.joined(separator: ", "))"
    case .noLeader:
      return "no member reports a leader"
    case .learnerBehind(let name):
      return "the learner \(name) has not caught up with the leader"
    case .alarm(let text):
      return "an alarm is active (\(text)) and must be cleared first: quorate alarms"
    }
  }
}
