/// Puts back what the cluster does not have, and reports why the rest is left alone.
struct RestoreObjectsPlanner {
  let input: PlanInput
  let request: RestoreObjects

  func plan() -> Plan {
    var findings = request.findings(of: input)
    var stages: [Stage] = []
    if !input.isFounded {
      findings.append(input.notFounded)
    } else if let present = request.present {
      let returning = ReturningObjects(request.objects, present)
      // Afterwards, all that was said before.
      if !request.isDone {
        findings += request.origin.findings(restoringInto: .init(input))
        findings += ObjectFindings(request: request, present: present, returning: returning).all
      }
      if !returning.objects.isEmpty {
        findings += closedGate
        stages = SnapshotFirst(input: input).before([stage(returning.objects)], findings: &findings)
      }
    } else if !findings.contains(where: { $0.severity == .error }) {
      let closed = closedGate
      findings += closed.isEmpty ? [refusal("no member could be asked what is there")] : closed
    }
    var plan = input.plan(for: RestoreObjects.goal, stages, findings: findings)
    // No member is touched, and the gate asks whether they serve.
    plan.looksAtHealth = false
    return plan
  }

  private func stage(_ objects: [SelectedObjects.Object]) -> Stage {
    let facts = ClusterFacts(input.observation)
    let leader = facts.voters.first { facts.status(of: $0)?.isLeader == true } ?? facts.voters.first
    let place = leader.flatMap { facts.host(of: $0)?.host } ?? input.spec.hosts.first?.name ?? ""
    return Stage(
      id: .objects, after: [], rollout: .oneAtATime(gate: gate),
      hosts: [HostSteps(host: place, steps: [.etcd(.putBack(objects.map(\.key)))])])
  }

  /// No member stops for it, so all voters count.
  private var gate: GateRule {
    var gate = GateRule()
    (gate.disturbs, gate.mindsLearners) = (false, false)
    return gate
  }

  /// The gate's current verdict, so that the user is not asked to approve a plan that cannot run.
  private var closedGate: [Finding] {
    var now = HealthGate(target: nil)
    now.mindsLearners = false
    let verdict = now.judge(input.observation)
    return verdict.isOpen ? [] : [refusal(verdict.reasons.map(\.description).joined(separator: "; "))]
  }

  private func refusal(_ why: String) -> Finding {
    Finding(
      .error, code: .gateClosed, what: "no object can be put back now", why: why,
      fix: "see `quorate health`; once the members are healthy, run the same command again")
  }
}
