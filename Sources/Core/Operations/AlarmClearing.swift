/// What may be done during an alarm to end it: only as many members need to be healthy as must serve, and a learner
/// may wait.
struct AlarmClearing {
  let input: PlanInput
  let facts: ClusterFacts

  init(input: PlanInput) {
    self.input = input
    facts = ClusterFacts(input.observation)
  }

  /// What blocks it: hosts that are not the cluster's, or too few that can be reached. The state of files does not
  /// matter. A dead member is not replaced during an alarm: the alarm must be ended without it.
  func relevance(of finding: Finding) -> Relevance {
    switch finding.subject {
    case .cluster, .host(.otherOwner), .host(.otherPrograms), .etcd(.split), .etcd(.listsDiffer): return .counts
    case .connection:
      guard serving >= ClusterFacts.quorum(of: facts.voters.count), let host = finding.host else { return .counts }
      return .told(
        fix: "the others go ahead without it; once it is back, free its unused space: quorate defrag \(host)")
    default: return .irrelevant
    }
  }

  /// How many voters serve, apart from what an alarm keeps them from.
  private var serving: Int {
    facts.voters.count { facts.serves($0, apartFromAlarms: true) }
  }

  /// The gate before the steps that clear an alarm. During an alarm, a learner may wait.
  var gate: GateRule {
    var gate = GateRule(acceptsDowntime: input.acceptsDowntime, clearsAlarms: true)
    gate.mindsLearners = facts.alarms.isEmpty
    return gate
  }

  /// That the cluster stops while a member is disturbed: those that serve are a quorum, and no more than that.
  var interruption: [Finding] {
    let (serving, all) = (serving, facts.voters.count)
    guard !input.acceptsDowntime, serving == ClusterFacts.quorum(of: all) else { return [] }
    let silent = facts.voters.filter { !facts.serves($0, apartFromAlarms: true) }.map(\.label)
    return [
      Finding(
        .error, code: .membersDowntime,
        what: "\(serving) of \(all) \(all == 1 ? "voter" : "voters") can serve, and the quorum is \(serving)",
        why: "no further voter may be missing, so the cluster stops during each member's turn",
        fix: (silent.isEmpty ? "" : "bring back \(silent.joined(separator: ", ")) first; or ")
          + "to let it stop for that time, add --accept-downtime")
    ]
  }
}
