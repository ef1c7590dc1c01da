/// Alarms ended whose causes are gone, or go with a larger quota.
struct DisarmPlanner {
  let input: PlanInput
  private let clearing: AlarmClearing
  private let quota: DatabaseQuota

  private var facts: ClusterFacts { clearing.facts }

  init(input: PlanInput) {
    self.input = input
    clearing = AlarmClearing(input: input)
    quota = DatabaseQuota(input: input)
  }

  func plan() -> Plan {
    var findings = DisarmAlarms().findings(of: input)
    if !input.observation.members.contains(where: { $0.alarms != nil }) {
      let unseen = Finding(
        .error, code: "alarm.unseen", what: "no member reports which alarms are active",
        why: "only a cluster with a quorum can answer that", fix: "see what is missing: quorate health")
      findings.append(input.isFounded ? unseen : input.notFounded)
    }
    let leader = facts.voters.first { facts.status(of: $0)?.isLeader == true } ?? facts.voters.first
    let place = leader.flatMap { facts.host(of: $0)?.host } ?? input.spec.hosts.first?.name ?? ""
    let raising = facts.alarms.contains { $0.kind == .noSpace } ? raisingQuota : nil
    let raised = (raising?.hosts ?? []).map(\.host)
    for alarm in facts.alarms { findings += cause(of: alarm, raised: raised) }
    if raising != nil { findings += clearing.interruption }
    let steps = facts.alarms.map { alarm in
      Step.etcd(.disarm(alarm, name: alarm.memberID.map { facts.name(of: $0) } ?? "the cluster"))
    }
    let stages = [raising].compactMap(\.self)
    let stage = Stage(
      id: .disarming, after: stages.map(\.id), rollout: .together, hosts: [HostSteps(host: place, steps: steps)])
    return input.plan(for: DisarmAlarms.goal, steps.isEmpty ? [] : stages + [stage], findings: findings)
  }

  /// Why an alarm would be raised again, or must stay.
  ///
  /// - Parameter raised: The hosts whose members get the configuration's quota first.
  private func cause(of alarm: EtcdAlarm, raised: [String]) -> [Finding] {
    switch alarm.kind {
    case .noSpace:
      return facts.voters.compactMap { member in
        guard let host = facts.host(of: member), let status = host.status else { return nil }
        let (running, wanted) = (quota.running(of: host), quota.wanted(of: host.host))
        if raised.contains(host.host), status.databaseSize < wanted {
          return Finding(
            .note, code: "alarm.quota", host: host.host,
            what: wanted == .max
              ? "the member is restarted without its quota of \(running.bytesText), as configured"
              : "the member gets the configured quota: \(wanted.bytesText), not \(running.bytesText)",
            why:
              "its database takes up \(status.databaseSize.bytesText), \(status.databaseSizeInUse.bytesText) of it in "
              + "use"
          )
        }
        guard status.databaseSize >= running else { return nil }
        return Finding(
          .error, code: "alarm.cause-stands", host: host.host,
          what:
            "the database has reached its quota: \(status.databaseSize.bytesText) of \(running.bytesText)",
          why: "the next write would raise NOSPACE again; \(status.databaseSizeInUse.bytesText) of it is in use",
          fix: "drop the history and free its space: quorate defrag --compact\n"
            + "if the data itself needs more, \(quota.raisingText(of: host, for: status.databaseSize))")
      }
    case .corrupt:
      // A member that was stopped, so that it can join again without its data, is not compared.
      let answering = ClusterObservation(members: input.observation.members.filter { $0.status != nil })
      let comparison = HashComparison(answering)
      guard case .equal = comparison else {
        let unknown =
          if case .notComparable(let why) = comparison { "; the hashes cannot be compared: \(why)" } else { "" }
        return [
          Finding(
            .error, code: "alarm.cause-stands", what: "the members may hold different data",
            why: "\(facts.text(of: alarm)): a member with different data must not serve\(unknown)",
            fix: (unknown.isEmpty ? "" : "first get every member to answer; then ")
              + "quorate health names the member that differs: stop it, move its data away, then quorate alarms disarm, then "
              + "quorate apply"
          )
        ]
      }
      return []
    case .other(let name):
      return [
        Finding(
          .error, code: "alarm.unknown", what: "\(name) is an alarm that Quorate does not know",
          why: "Quorate cannot tell whether its cause is gone", fix: "once you know that it is, disarm it with etcdctl")
      ]
    }
  }

  /// Restarts the members that serve, one at a time, if the configuration gives them a larger quota and no other
  /// change. The others get it when they are updated.
  private var raisingQuota: Stage? {
    let parts = input.hosts.compactMap { host -> HostDifference? in
      guard let member = facts.member(on: host.host.name), facts.serves(member, apartFromAlarms: true),
        let seen = facts.host(of: member), quota.wanted(of: seen.host) > quota.running(of: seen),
        !EtcdVersions(input: input).runsOtherProgram(host),
        host.existing.manifest.allSatisfy({ Self.differsInQuotaAlone($0, host.seen($0.path)) })
      else { return nil }
      var right: [String] = []
      let all = HostComparison(input: input).difference(of: host, right: &right)
      var own = HostDifference(host: host)
      own.manifest = all.manifest
      own.manifestDiffersInMore = all.manifestDiffersInMore
      own.files = all.files.filter { step in
        if case .write(let change) = step {
          host.existing.configuration.contains { $0.path == change.file.path }
        } else {
          false
        }
      }
      return own.manifest.isEmpty ? nil : own
    }
    guard !parts.isEmpty else { return nil }
    return Stage(
      id: .update, after: [], rollout: .oneAtATime(gate: clearing.gate),
      hosts: parts.map(MemberUpdate(input: input).steps))
  }

  private static func differsInQuotaAlone(_ wanted: DesiredFile, _ seen: ObservedFile) -> Bool {
    guard case .bytes(let bytes) = wanted.content, let there = seen.content else { return false }
    let quota = "--\(DatabaseQuota.flag)="
    return DesiredFile.meaning(of: bytes, besides: quota) == DesiredFile.meaning(of: there, besides: quota)
  }
}
