/// The way to the configuration's hosts. It is `apply`'s plan for a cluster whose members are not yet those hosts, with the
/// nodes' own steps in between.
struct MigrationPlanner {
  let state: MigrationState
  private var input: PlanInput { state.input }
  private var until: MigrationRequest.Phase { state.verb.request.until }

  func plan() -> Plan {
    let refusals = MigrationRefusals(state: state)
    let obstacles = refusals.ofAnyPlan
    guard obstacles.isEmpty else { return state.plan([], obstacles) }
    guard state.isStacked || state.isUnderWay else { return state.plan([], [], isFinal: true) }
    if case let blind = refusals.ofUnseenCluster, !blind.isEmpty { return state.plan([], blind) }

    let members = ApplyPlanner(input: membersOnly).plan()
    let turns = state.nodes.compactMap { $0.turning(to: state.endpoints, unlessReady: true) }
    let isSwitched = turns.isEmpty && state.configMap?.endpoints == state.endpoints
    var findings = refusals.ofGoingOn(members, isSwitched: isSwitched && until == .leaving)
    findings += members.findings.compactMap(own)
    if members.onlyResumes { return state.plan(members.stages, findings) }

    let stage = { (id: Stage.ID) in members.stages.filter { $0.id == id } }
    var stages = saving(&findings)
    if until != .saving {
      stages += stage(.starting) + stage(.removing) + stage(.joining).flatMap(Self.preparedFirst)
      findings += twoVoters
    }
    if until == .switching || until == .leaving {
      let section = state.configMap?.endpoints == state.endpoints ? nil : (externalSection, "the new members")
      stages.append(state.turning(turns, section: section))
      findings += state.downtime(turns)
    }
    if until == .leaving {
      stages += [leaving(stage(.leaving).first)] + stage(.update)
      stages += [tidying(after: stages, &findings), state.closing]
    }
    var plan = state.plan(stages, findings + progress(isSwitched: isSwitched), isFinal: until == .leaving)
    plan.alreadyRight = members.alreadyRight
    return plan
  }

  /// The cluster as `apply` may see it. It must not know the nodes, nor stop a stacked member as it would one of its own.
  private var membersOnly: PlanInput {
    var input = input
    let stacked = state.spec.stackedMembers
    input.findings = state.verb.findings(of: input)
    input.departing.removeAll { stacked.contains($0.host) }
    (input.controlPlane, input.takesSnapshot) = (nil, false)
    return input
  }

  /// A finding of `apply`'s, as it counts here; nil if the migration has its own words for it.
  private func own(_ finding: Finding) -> Finding? {
    var finding = finding
    switch FindingCode(rawValue: finding.code) {
    case .membersVoterDown?, .caKeyMissing?: return nil
    // The download would prolong the time with two voters.
    case .hostNoImage? where state.facts.voters.count == 1: finding.severity = .error
    default: break
    }
    return finding
  }

  // MARK: stages

  private func saving(_ findings: inout [Finding]) -> [Stage] {
    guard state.isStacked, let record = MigrationRecord(of: state.spec) else { return [] }
    let reservation = Reservation(
      goal: Migrate.goal.rawValue, since: input.now.text,
      fix: "to finish the migration: quorate migrate. To go back: quorate migrate --undo")
    do {
      let (record, reservation) = (try RecordText.json(record), try reservation.json)
      let nodes = state.nodes.map { HostSteps(host: $0.name, steps: $0.saving(state.configMap, record, reservation)) }
      let hosts = input.hosts.filter { $0.seen($0.host.layout.reservation).kind == .absent }.map { host in
        let path = host.host.layout.reservation
        let folders = HostComparison(input: input).missingFolders(for: [path], host)
        return HostSteps(host: host.host.name, steps: folders + [host.write(reservation, to: path, mode: 0o600)])
      }
      return [Stage(id: .saving, after: [], rollout: .together, hosts: nodes + hosts)]
    } catch {
      findings.append(Finding(.error, code: "run.internal", what: "the migration cannot be recorded", why: "\(error)"))
      return []
    }
  }

  /// Moves what hosts get before they join into a stage of its own, for all at once. Then nothing but the start of etcd lies
  /// between one vote and the next.
  private static func preparedFirst(_ joining: Stage) -> [Stage] {
    var (files, rest) = (Stage(id: .files, after: [], rollout: .together, hosts: []), joining)
    for (index, host) in joining.hosts.enumerated() {
      let before = host.steps.prefix { if case .etcd = $0 { false } else { true } }
      // A member that must leave first is prepared at its own turn, and so is one whose programs are replaced.
      guard case .etcd(.addLearner)? = host.steps.dropFirst(before.count).first,
        !joining.rules.contains(.bringsPrograms)
      else { return [joining] }
      files.hosts.append(HostSteps(host: host.host, steps: Array(before)))
      rest.hosts[index].steps.removeFirst(before.count)
    }
    (files.certificates, files.keeping) = (joining.certificates, joining.keeping)
    (rest.certificates, rest.keeping) = ([], [])
    return [files, rest]
  }

  private var externalSection: String {
    KubeadmConfigMap(ExternalEtcd(of: state.spec, kubeadm: state.spec.kubernetesVersion ?? Version(1, 33)).text)
      .etcdSection
  }

  /// Each stacked member's manifest goes right after the member, or the kubelet would start it again and again.
  private func leaving(_ planned: Stage?) -> Stage {
    var stage = planned ?? Stage(id: .leaving, after: [], rollout: .oneAtATime(gate: .sparingMembers), hosts: [])
    for node in state.nodes {
      if let index = stage.hosts.firstIndex(where: { $0.host == node.host.name }) {
        stage.hosts[index].steps += node.stopping
      } else {
        stage.hosts.insert(HostSteps(host: node.host.name, steps: node.stopping), at: 0)
      }
    }
    return stage
  }

  /// The nodes lose the CA's key only if the first host has it by then.
  private func tidying(after stages: [Stage], _ findings: inout [Finding]) -> Stage {
    let isKept = input.hosts.prefix(1).contains { first in
      let (name, path) = (first.host.name, first.host.layout.authorityKey)
      let steps = stages.flatMap(\.hosts).filter { $0.host == name }.flatMap(\.steps)
      return state.spec.authority.keyAt == .firstHost
        && (first.seen(path).kind == .regular || steps.contains { $0.writes(path) })
    }
    for node in state.nodes where node.hasAuthorityKey && !isKept {
      findings.append(
        Finding(
          .warning, code: .caKeyAstray, host: node.name, what: "the CA's key stays on \(node.name)",
          why: "anyone who reads it can join the cluster",
          fix: "afterwards, move \(node.layout.authorityKey) to a safe place: it may be the only copy"))
    }
    return Stage(
      id: .tidying, after: [], rollout: .oneAtATime(gate: .sparingMembers),
      hosts: state.nodes.map { HostSteps(host: $0.name, steps: $0.tidying(removesAuthorityKey: isKept)) })
  }

  // MARK: what is said

  private var twoVoters: [Finding] {
    guard state.nodes.count == 1, let node = state.nodes.first, node.member != nil, state.facts.voters.count <= 2 else {
      return []
    }
    return [
      Finding(
        .warning, code: "migrate.two-voters",
        what: "until the second new member has its vote, the cluster has two voters",
        why: "if either of them fails in that time, etcd and the API of Kubernetes stop; no data is lost",
        fix: "if a new host dies then, bring it back; or let \(node.name)'s member go on alone: quorate migrate --undo")
    ]
  }

  /// The phase that an earlier run has come to.
  private func progress(isSwitched: Bool) -> [Finding] {
    guard state.isUnderWay else { return [] }
    let isJoined = input.membership?.joining.isEmpty != false
    let done: MigrationRequest.Phase = isSwitched ? .switching : isJoined ? .joining : .saving
    let condition = state.strangers.isEmpty ? "" : ", but only without the members that are on no configured machine"
    return [
      Finding(
        .note, code: "migrate.continued", what: "a migration is under way, and is past the phase `\(done.rawValue)`",
        why: state.nodes.allSatisfy { $0.member != nil }
          ? "it can still be undone" + condition : "a stacked member has left, so it can no longer be undone")
    ]
  }
}
