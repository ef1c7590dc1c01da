/// `quorate member resume`: a member that was paused, started again. What the configuration changes of it is for `apply`.
struct ResumeMember: Operation {
  /// Its host, by name.
  var host: String

  static let goal = Goal.resumeMember

  var traits: OperationTraits {
    OperationTraits(
      resuming: host, allowsUnreachableHosts: true, goesOnWithoutSilentHosts: true, goesHostByHost: true, member: host)
  }

  /// Only errors that forbid a start on its own host count, such as lost data.
  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    switch finding.subject {
    case .cluster, .kubernetes, .etcd(.split), .etcd(.listsDiffer): .counts
    case .host, .member, .restore, .foreignData, .connection:
      finding.host == host && finding.severity == .error ? .counts : .irrelevant
    default: .irrelevant
    }
  }

  func plan(for cluster: PlanInput) -> Plan {
    let findings = findings(of: cluster) + cluster.lacks(host)
    let own = cluster.hosts.first { $0.host.name == host }
    var stages: [Stage] = []
    if let own, cluster.isFounded, own.service.needsStart, !own.isHealthy {
      var part = HostDifference(host: own)
      if own.service.needsActivation { part.service = own.service.activationSteps }
      var stage = Stage(id: .starting, after: [], rollout: .together, hosts: [part.startingAgain])
      stage.words.title = "Start the member again"
      stages = [stage]
    } else if let own, !own.endingPause.isEmpty {
      // Something else has started it since, such as a reboot.
      stages = [
        Stage(id: .starting, after: [], rollout: .together, hosts: [HostSteps(host: host, steps: own.endingPause)])
      ]
    }
    var plan = cluster.plan(for: Self.goal, stages, findings: findings)
    // If it serves, there was nothing to do, whatever is wrong with the others.
    plan.looksAtHealth = !stages.isEmpty || own?.isHealthy != true
    return plan
  }
}

extension PlanRequest {
  /// A member that was paused, started again, by its host's name.
  public static func resumeMember(_ host: String) -> PlanRequest { .other(OperationRequest(ResumeMember(host: host))) }
}
