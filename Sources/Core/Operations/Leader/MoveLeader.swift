/// `quorate member move-leader`: another leader.
struct MoveLeader: Operation {
  /// The host whose member is to lead; nil: any other.
  var host: String?

  static let goal = Goal.moveLeader

  var traits: OperationTraits {
    OperationTraits(comparesHashes: host != nil, allowsUnreachableHosts: true, isSettled: host != nil)
  }

  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    switch finding.subject {
    case .cluster, .host(.otherOwner), .host(.otherPrograms): .counts
    default: .irrelevant
    }
  }

  func plan(for cluster: PlanInput) -> Plan {
    let target = host
    let facts = ClusterFacts(cluster.observation)
    let leaders = facts.leaders(among: facts.voters.filter { facts.serves($0, apartFromAlarms: true) })
    let serving = facts.voters.filter { facts.serves($0, apartFromAlarms: true) }
    var findings = findings(of: cluster)
    var stages: [Stage] = []
    if leaders.count != 1 {
      let none = Finding(
        .error, code: .etcdNoLeader, what: "the members do not agree on a leader",
        why: "only the current leader can transfer leadership", fix: "see `quorate health`")
      findings.append(cluster.isFounded ? none : cluster.notFounded)
    } else if let target, !serving.contains(where: { facts.host(of: $0)?.host == target }) {
      let names = serving.compactMap { facts.host(of: $0)?.host }.sorted()
      findings.append(
        Finding(
          .error, code: "etcd.no-candidate", host: target, what: "\(target) cannot lead",
          why: "it is not a serving member with a vote", fix: "choose one of \(names.joined(separator: ", "))"))
    } else if let target, cluster.observation.oddMembers.contains(target),
      var differing = cluster.observation.hashesDiffer
    {
      differing.what = "\(target) must not lead, as new members copy the leader: \(differing.what)"
      findings.append(differing)
    } else if serving.count < 2 {
      findings.append(
        Finding(
          .error, code: "etcd.no-candidate", what: "no other member can lead",
          why: "only a serving member with a vote can", fix: "see `quorate health`"))
    } else if let leader = facts.voters.first(where: { $0.id == leaders.first }).flatMap({ facts.host(of: $0)?.host }),
      leader != target
    {
      stages = [
        Stage(
          id: .leader, after: [], rollout: .together,
          hosts: [HostSteps(host: leader, steps: [.etcd(.moveLeader(to: target))])])
      ]
    }
    return cluster.plan(for: Self.goal, stages, findings: findings)
  }
}
