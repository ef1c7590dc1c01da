/// `quorate member pause`: a member stopped for work on its host. Its data and its place in the cluster stay.
struct PauseMember: Operation {
  /// Its host, by name.
  var host: String
  /// The finding that its process hangs on its disk: no signal ends it then.
  var stall: Finding?

  static let goal = Goal.pauseMember

  var traits: OperationTraits {
    OperationTraits(
      comparesHashes: true, allowsUnreachableHosts: true, goesOnWithoutSilentHosts: true, goesHostByHost: true,
      member: host)
  }

  /// The host's faults may be the reason for the work on it. The gate asks whether the others serve.
  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    switch finding.subject {
    case .cluster, .kubernetes, .etcd(.split), .etcd(.listsDiffer): .counts
    case .host(.otherOwner), .host(.rights), .member(.otherServiceManager), .connection:
      finding.host == host ? .counts : .irrelevant
    // Why the host could not be surveyed: otherwise its member would be taken for a stopped one.
    default:
      finding.host == host && finding.severity == .error && !cluster.hosts.contains { $0.host.name == host }
        ? .counts : .irrelevant
    }
  }

  func completed(by assessment: ClusterAssessment, _ cluster: inout PlanInput) async throws -> any Operation {
    guard let own = cluster.hosts.first(where: { $0.host.name == host }), !own.isHealthy,
      case .success(let seen)? = await assessment.look([host: MemberVitals.probes(for: own.host)]).first?.seen
    else { return self }
    return PauseMember(host: host, stall: MemberVitals(host: own.host, answers: seen.answers).diskStall)
  }

  func plan(for cluster: PlanInput) -> Plan {
    var findings = findings(of: cluster) + cluster.lacks(host)
    if var stall {
      stall.what = "\(host) cannot be stopped now: \(stall.what)"
      findings.append(stall)
    }
    let own = cluster.hosts.first { $0.host.name == host }
    // One that runs but does not serve is stopped like any other, even if its supervisor is gone.
    let runs =
      own.map { own in
        let ports = [own.host.ports.client, own.host.ports.peer]
        return own.isHealthy || !own.service.needsStart || own.observed.listeners.contains { ports.contains($0.port) }
      } ?? false
    var stages: [Stage] = []
    if let own, own.pausedSince == nil, !findings.contains(where: { $0.severity == .error }) {
      // The record comes first, so that the member is never taken for one that has crashed.
      var steps = [own.write(Array("\(cluster.now.text)\n".utf8), to: own.host.layout.pauseRecord, mode: 0o600)]
      if runs {
        findings.append(verdict(cluster))
        if var differing = cluster.observation.hashesDiffer {
          // kubeadm turns on etcd's check for that at the start.
          (differing.severity, differing.what) = (.warning, "\(host) may not start again: \(differing.what)")
          findings.append(differing)
        }
        let facts = ClusterFacts(cluster.observation)
        let leads = facts.member(on: host).map { facts.leaders(among: facts.voters).contains($0.id) } ?? false
        if leads, !others(facts).isEmpty { steps.insert(.etcd(.moveLeader(to: nil)), at: 0) }
      }
      stages = [
        Stage(
          id: .pausing, after: [], rollout: runs ? .oneAtATime(gate: cluster.gate) : .together,
          hosts: [HostSteps(host: host, steps: steps + own.service.stop.map(Step.execute))])
      ]
    }
    var plan = cluster.plan(for: Self.goal, stages, findings: findings)
    // One of them is down on purpose.
    plan.looksAtHealth = false
    return plan
  }

  /// The other voters that serve.
  private func others(_ facts: ClusterFacts) -> [EtcdMember] {
    facts.voters.filter { $0.id != facts.member(on: host)?.id && facts.serves($0) }
  }

  /// The gate's current verdict, so that nobody waits for a gate that stays closed; and how long the member is away.
  private func verdict(_ cluster: PlanInput) -> Finding {
    let verdict = HealthGate(target: host, acceptsDowntime: cluster.acceptsDowntime).judge(cluster.observation)
    let facts = ClusterFacts(cluster.observation)
    guard verdict.isOpen else {
      let asksForDowntime = verdict.reasons.contains { if case .downtime = $0 { true } else { false } }
      return Finding(
        .error, code: "pause.needed", host: host, what: "\(host) cannot be paused now",
        why: verdict.reasons.map(\.description).joined(separator: "; "),
        fix: asksForDowntime
          ? "to let the cluster stop until the member is resumed, add --accept-downtime"
          : "see `quorate health`; once the others are healthy, run the same command again")
    }
    let margin = others(facts).count - ClusterFacts.quorum(of: facts.voters.count)
    return Finding(
      margin < 0 ? .warning : .note, code: "pause.until-resumed", host: host,
      what: "\(host) stays stopped until it is resumed",
      why: margin < 0
        ? "the cluster is down until then"
        : margin == 0 ? "until then, none of the others may fail" : "until then, \(margin) of the others may fail",
      fix: "quorate member resume \(host) starts it; so do quorate apply and, with systemd-etcd, a reboot of the host")
  }
}

extension PlanRequest {
  /// A member stopped for work on its host, by the host's name; ``resumeMember(_:)`` starts it again.
  public static func pauseMember(_ host: String) -> PlanRequest { .other(OperationRequest(PauseMember(host: host))) }
}

extension PlanInput {
  /// The finding that there is no cluster yet, or no such host: no member could be stopped or started.
  func lacks(_ host: String) -> [Finding] {
    if !isFounded { return [notFounded] }
    let names = spec.hosts.map(\.name)
    guard !names.contains(host) else { return [] }
    return [
      Finding(
        .error, code: "members.unknown", what: "\(host) is not a host of \(spec.name)",
        why: "its hosts are \(names.joined(separator: ", "))", fix: "correct the name")
    ]
  }
}
