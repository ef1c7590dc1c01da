/// How far a migration has come, judged by the member list, the manifests and the ConfigMap. Going on and going back both
/// start from this.
struct MigrationState {
  let input: PlanInput
  let verb: Migrate
  let facts: ClusterFacts
  /// The nodes that could be looked at. Those that are not ready come first: the others serve during their turns.
  let nodes: [StackedNode]

  init(input: PlanInput, verb: Migrate) {
    let facts = ClusterFacts(input.observation)
    let nodes = zip(input.spec.controlPlane, input.spec.stackedMembers).compactMap { node, host -> StackedNode? in
      guard let server = input.controlPlane?[node.name], let seen = verb.seen[node.name] else { return nil }
      return StackedNode(server: server, host: host, seen: seen, member: facts.member(on: host.name))
    }
    (self.input, self.verb, self.facts) = (input, verb, facts)
    self.nodes = nodes.filter { $0.server.readiness != .ready } + nodes.filter { $0.server.readiness == .ready }
  }

  var spec: ClusterSpec { input.spec }
  /// What the API servers have in the end.
  var endpoints: [String] { spec.hosts.map(\.clientURL) }

  /// The hosts that were reached and are reserved.
  var reservedHosts: [HostInput] { input.hosts.filter { $0.seen($0.host.layout.reservation).kind != .absent } }
  /// Whether a migration has begun, and is neither finished nor undone.
  var isUnderWay: Bool { !reservedHosts.isEmpty || nodes.contains(where: \.hasRecord) }
  /// Whether a stacked member is left, or its manifest.
  var isStacked: Bool { nodes.contains { $0.hasManifest || $0.member != nil } }

  /// The members that are neither on a node nor on a host of the configuration.
  var strangers: [EtcdMember] {
    let known = (spec.hosts + spec.stackedMembers).map(\.name)
    return (facts.list ?? []).filter { facts.host(of: $0).map { known.contains($0.host) } != true }
  }

  /// Whether any voter is known to serve. A learner of etcd 3.6 calls itself healthy without a quorum.
  var hasQuorum: Bool {
    facts.voters.contains { facts.serves($0, apartFromAlarms: true) }
      || input.observation.members.contains { $0.health.isHealthy && $0.status?.isLearner != true }
  }

  func serves(_ node: StackedNode) -> Bool { node.member.map { facts.serves($0, apartFromAlarms: true) } == true }

  var configMapReading: KubeadmConfigMap.Reading? { ControlPlane.configMap(among: nodes.map(\.server))?.reading }
  /// kubeadm's ConfigMap; nil if no node could read it.
  var configMap: KubeadmConfigMap? { if case .read(let map)? = configMapReading { map } else { nil } }

  /// The stage in which API servers get other endpoints, one at a time, and then the ConfigMap.
  ///
  /// - Parameter section: What the ConfigMap is to say about etcd, and that in words; nil: it stays.
  func turning(_ turns: [HostSteps], section: (text: String, meaning: String)?) -> Stage {
    var turns = turns
    // Last, so that it never names members that the API servers were not seen to work with.
    let able = nodes.filter { if case .unavailable? = $0.server.status?.configMap { false } else { true } }
    if let section, let node = able.last ?? nodes.last {
      let step = Step.execute(NodeScript(node.server.host).configure(section: section.text, meaning: section.meaning))
      let own = turns.filter { $0.host == node.name }.flatMap(\.steps)
      turns = turns.filter { $0.host != node.name } + [HostSteps(host: node.name, steps: own + [step])]
    }
    return Stage(id: .controlPlane, after: [], rollout: .oneAtATime(gate: .sparingMembers), hosts: turns)
  }

  /// That the API is away, if the only one that is ready is restarted.
  func downtime(_ turns: [HostSteps]) -> [Finding] {
    let ready = nodes.filter { $0.server.readiness == .ready }
    guard ready.count == 1, let node = ready.first, turns.contains(where: { $0.host == node.name }) else { return [] }
    return [.apiDowntime(on: node.name)]
  }

  /// The stage that removes the records and reservations. It is the last one, so a run that is killed before it is done again.
  var closing: Stage {
    let files =
      nodes.map { ($0.name, [$0.layout.reservation, MigrationRecord.path($0.layout)]) }
      + input.hosts.map { ($0.host.name, [$0.host.layout.reservation]) }
    return Stage(
      id: .closing, after: [], rollout: .together,
      hosts: files.map { name, paths in
        HostSteps(
          host: name, steps: paths.map { .execute(HostCommand(["rm", "-f", "--", $0], summary: "remove \($0)")) })
      })
  }

  /// A plan whose stages run one after the other.
  ///
  /// - Parameter takesSnapshot: Whether a snapshot comes first, if the plan begins a migration or changes members.
  func plan(_ stages: [Stage], _ findings: [Finding], takesSnapshot: Bool = true, isFinal: Bool = false) -> Plan {
    var (chain, findings) = ([Stage](), findings)
    // No member is to be started from what a new host has.
    for index in findings.indices where findings[index].code == FindingCode.dataForeign.rawValue {
      findings[index].fix =
        "use another host; or, if no etcd uses that data, move it away, and run the same command again"
    }
    let isRefused = findings.contains { $0.severity == .error }
    for var stage in stages where !isRefused {
      stage.hosts.removeAll(where: \.steps.isEmpty)
      guard !stage.hosts.isEmpty else { continue }
      stage.after = chain.suffix(1).map(\.id)
      chain.append(stage)
    }
    if takesSnapshot, chain.contains(where: { $0.id == .saving || $0.rules.contains(.changesMembers) }) {
      chain = SnapshotFirst(input: input).before(chain, findings: &findings)
      for index in chain.indices.dropFirst(2) where chain[0].id == .snapshot { chain[index].after.removeFirst() }
    }
    var plan = input.plan(for: Migrate.goal, chain, findings: findings)
    plan.otherHosts += spec.controlPlane
    // Until the end, the members are not the configuration's hosts. Each step waits for what it has changed.
    plan.looksAtHealth = isFinal
    return plan
  }
}
