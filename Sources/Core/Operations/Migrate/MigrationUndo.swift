/// The way back to the stacked members. It needs every node, and none of the new hosts.
struct MigrationUndo {
  let state: MigrationState
  private var input: PlanInput { state.input }
  private var facts: ClusterFacts { state.facts }
  private var refusals: MigrationRefusals { MigrationRefusals(state: state) }

  func plan() -> Plan {
    let obstacles = refusals.ofAnyPlan
    guard obstacles.isEmpty else { return state.plan([], obstacles) }
    if let gone = state.nodes.first(where: { !$0.hasManifest || facts.list != nil && $0.member == nil }) {
      return state.plan([], [tooLate(gone)])
    }
    let hasJoined = state.spec.hosts.contains { facts.member(on: $0.name) != nil }
    guard state.isUnderWay || hasJoined else { return state.plan([], findings + [notBegun]) }

    if let node = state.nodes.first, needsRescue(node) { return rescue(node) }
    let silent = state.nodes.filter { !state.serves($0) }
    guard silent.isEmpty else {
      return state.plan([], findings + (state.hasQuorum ? silent.map(refusals.unhealthy) : [noQuorum]))
    }
    guard state.strangers.isEmpty else { return state.plan([], refusals.strangers) }

    let turns = state.nodes.compactMap { $0.turning(to: $0.formerEndpoints) }
    let (removals, arithmetic) = removals
    return state.plan(
      [state.turning(turns, section: localSection)].map(despiteAlarms) + removals + [tidying, state.closing],
      findings + arithmetic + state.downtime(turns))
  }

  /// What was found on the hosts does not matter to members that leave, unless the hosts are somebody else's.
  private var findings: [Finding] {
    input.findings.compactMap { finding in
      var finding = finding
      switch finding.subject {
      case .cluster, .etcd(.split), .etcd(.denied), .host(.otherOwner), .host(.rights): break
      case .connection where state.spec.hosts.contains { $0.name == finding.host }:
        finding.severity = .warning
        finding.fix = "if it comes back, remove the cluster's keys from it: quorate migrate --undo"
      default: return nil
      }
      return finding
    }
  }

  private var notBegun: Finding {
    Finding(
      .note, code: "migrate.not-begun", what: "there is no migration to undo",
      why: "each node has its stacked member, and no new member has joined")
  }

  private func tooLate(_ node: StackedNode) -> Finding {
    Finding(
      .error, code: "migrate.too-late", host: node.name, what: "the migration can no longer be undone",
      why: "the stacked member on \(node.name) has left the cluster, and its data is out of date",
      fix: state.isUnderWay ? "finish it: quorate migrate" : "the cluster is external now: see quorate status")
  }

  // MARK: with a quorum

  /// What the ConfigMap said about etcd, unless it is known to say that still.
  private var localSection: (text: String, meaning: String)? {
    guard state.configMap?.endpoints.isEmpty != true,
      let former = state.nodes.lazy.compactMap(\.formerConfiguration).first?.etcdSection
    else { return nil }
    return (former.isEmpty ? "etcd:\n  local: {}" : former, "the stacked etcd")
  }

  /// The stages that take the new members out: those of a cluster whose configuration has only the stacked ones.
  private var removals: (stages: [Stage], findings: [Finding]) {
    var mirrored = input
    mirrored.spec.hosts = state.spec.stackedMembers
    (mirrored.hosts, mirrored.departing) = ([], [])
    let membership = Membership(spec: mirrored.spec, others: state.spec.hosts, facts: facts, observed: [:])
    mirrored.membership = membership
    var right: [String: [String]] = [:]
    let stages = MembershipStages(input: mirrored).stages(after: [], &right).stages
    return (stages.map(despiteAlarms), membership.findings)
  }

  /// A full database must not keep the way back closed.
  private func despiteAlarms(_ stage: Stage) -> Stage {
    guard case .oneAtATime(var gate) = stage.rollout, !facts.alarms.isEmpty,
      facts.alarms.allSatisfy({ $0.kind == .noSpace })
    else { return stage }
    var stage = stage
    gate.clearsAlarms = true
    stage.rollout = .oneAtATime(gate: gate)
    return stage
  }

  /// Stops what is left of the new members, sets their data aside, and removes every key that gives access to the cluster.
  private var tidying: Stage {
    let hosts = state.reservedHosts.map { own in
      let (host, layout) = (own.host, own.host.layout)
      var steps = own.stagingFolders.map { Step.discardStaged(folder: $0) }
      if let record = own.observed.record(layout) {
        let removal = RemovalRecord(of: record, staying: state.spec.controlPlane, at: input.now)
        steps += own.service.stop.map(Step.execute) + [removal?.writing(on: host)].compactMap(\.self)
        steps.append(.setAside(host, at: input.now))
      }
      // A copy of the CA's key that no node has may be the only one.
      let keys =
        CertificateRole.allCases.flatMap { [layout.key($0), layout.certificate($0)] }
        + (state.nodes.contains(where: \.hasAuthorityKey) ? [layout.authorityKey] : [])
      steps += keys.filter { own.seen($0).kind != .absent }.map {
        .remove(path: $0, seen: own.seen($0), reasons: ["the host is no member any more"])
      }
      return HostSteps(host: host.name, steps: steps)
    }
    return Stage(id: .tidying, after: [], rollout: .together, hosts: hosts)
  }

  // MARK: without one

  /// Whether the only stacked member must go on alone, and can without loss: it runs, and every write that Kubernetes has
  /// acknowledged went through it.
  private func needsRescue(_ node: StackedNode) -> Bool {
    // The record counts too: nodes may have been taken out of the configuration. One that cannot be read proves nothing.
    let recorded = try? MigrationRecord(on: node.seen, node.layout)
    guard state.nodes.count == 1, recorded?.nodes.count == 1, node.usesOwnMember else { return false }
    return node.isHalfRescued
      || !state.hasQuorum && facts.voters.count != 1 && state.strangers.isEmpty
        && node.seen.listens(on: node.host.peerEndpoint)
  }

  private func rescue(_ node: StackedNode) -> Plan {
    var steps = node.rescuing(copiesData: input.takesSnapshot)
    if let section = localSection {
      steps.append(.execute(NodeScript(node.server.host).configure(section: section.text, meaning: section.meaning)))
    }
    let alone = Stage(id: .rescuing, after: [], rollout: .together, hosts: [HostSteps(host: node.name, steps: steps)])
    // The flag leaves learners in the list that are older than etcd's last snapshot (etcd-io/etcd#20893).
    let learners = Stage(
      id: .removing, after: [], rollout: .oneAtATime(gate: .sparingMembers),
      hosts: state.spec.hosts.map {
        HostSteps(host: $0.name, steps: [.etcd(.removeLearner(host: $0.name, peerURL: $0.peerURL))])
      })
    let warning = Finding(
      .warning, code: "migrate.rescue", host: node.name,
      what: "the cluster has lost its quorum, and the stacked member on \(node.name) goes on alone",
      why: "the API server has used no other member, so this one has every write that Kubernetes has acknowledged",
      fix: "if the new hosts will be back in a moment, wait for them instead")
    return state.plan([alone, tidying, learners, state.closing], findings + [warning], takesSnapshot: false)
  }

  private var noQuorum: Finding {
    Finding(
      .error, code: "migrate.no-quorum", what: "no member serves, and no stacked member can safely go on alone",
      why: "that takes a single stacked member which runs, and an API server that uses no other",
      fix: "bring back members until more than half of them run, then run the same command again")
  }
}
