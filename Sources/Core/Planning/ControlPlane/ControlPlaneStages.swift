/// The stages that keep the control plane in step with the members.
///
/// API servers get their new list once: when the new members have their votes, and before members that serve are removed.
/// A member that is down may be removed earlier, because no API server uses it.
struct ControlPlaneStages {
  let input: PlanInput
  private let plane: ControlPlane
  /// The hosts that are members in the end.
  private let wanted: [HostSpec]
  private let endpoints: [String]

  /// Nil if the control plane was not looked at.
  ///
  /// - Parameter leaving: Hosts of the configuration whose members leave anyway.
  init?(_ input: PlanInput, without leaving: [String] = []) {
    guard let plane = input.controlPlane else { return nil }
    self.input = input
    self.plane = plane
    wanted = input.spec.hosts.filter { !leaving.contains($0.name) }
    endpoints = plane.endpoints(of: wanted)
  }

  private var isClusterDown: Bool { plane.members.serving.count < ClusterFacts.quorum(of: plane.members.voters.count) }

  /// Puts them among a plan's stages, and adds what is to be said about them.
  func adding(to stages: [Stage], findings: inout [Finding]) -> [Stage] {
    // Without a quorum no API server can become ready, and the members' faults are what matters.
    guard !isClusterDown || !stages.isEmpty else { return stages }
    var result = stages
    let first = firstUpdates
    let later: [Stage.ID] = isClusterDown ? [.leaving, .reset] : [.leaving, .reset, .update]
    let place = result.firstIndex { later.contains($0.id) }
    if let stage = firstStage(first, as: isClusterDown && place == nil ? .reconnecting : .controlPlane) {
      result.insert(stage, at: place ?? result.endIndex)
    }
    result += [stage(.reconnecting, lastUpdates(after: first)), stage(.renewal, renewals(besides: first))].compactMap(
      \.self)
    let own: [Stage.ID] = [.controlPlane, .reconnecting, .renewal]
    for index in result.indices {
      let before = result[..<index].map(\.id).filter { own.contains($0) || own.contains(result[index].id) }
      result[index].after += before.filter { !result[index].after.contains($0) }
    }
    findings += openChanges + plane.downtime(restarting: first.filter { $0.restart != nil }.map(\.host.name))
    return result
  }

  // MARK: stages

  private func stage(_ id: Stage.ID, _ updates: [NodeUpdate]) -> Stage? {
    guard !updates.isEmpty else { return nil }
    var stage = Stage(id: id, after: [], rollout: .oneAtATime(gate: .sparingMembers), hosts: [])
    stage.add(updates)
    return stage
  }

  private func firstStage(_ updates: [NodeUpdate], as id: Stage.ID) -> Stage? {
    var stage = stage(id, updates)
    guard let (reading, node) = plane.configMap else { return stage }
    switch reading {
    case .read(let map) where map.obstacle == nil && !plane.members.isList(map.endpoints, of: wanted): break
    case .later where !updates.isEmpty: break
    default: return stage
    }
    // Last, so that it never names members that the API servers were not seen to work with. A node that is broken for
    // reasons of its own must not stop the run; the final check says what is left.
    let last = updates.last.flatMap { plane[$0.host.name] }.flatMap { own in
      own.isManaged && own.status?.configMap == reading ? own : nil
    }
    let place = (last ?? node).host
    let step = Step.execute(NodeScript(place).configure(endpoints, mustSucceed: reading != .later))
    stage = stage ?? Stage(id: id, after: [], rollout: .oneAtATime(gate: .sparingMembers), hosts: [])
    if let index = stage?.hosts.firstIndex(where: { $0.host == place.name }) {
      stage?.hosts[index].steps.append(step)
    } else {
      stage?.hosts.append(HostSteps(host: place.name, steps: [step]))
    }
    return stage
  }

  // MARK: nodes

  /// Nodes that are down come first: the others serve meanwhile.
  private var firstUpdates: [NodeUpdate] {
    let nodes = plane.nodes.filter(\.usesCluster)
    return (nodes.filter { $0.readiness != .ready } + nodes.filter { $0.readiness == .ready }).compactMap(update)
  }

  private func update(_ node: APIServerNode) -> NodeUpdate? {
    let (script, layout) = (NodeScript(node.host), node.host.layout)
    var update = NodeUpdate(node.host, node.observed)
    let isStaticPod = node.observed.hasStaticAPIServer(layout)
    if isStaticPod || node.trust == .cluster { update.repairFiles(of: node, in: input) }
    var list = node.manifest?.endpoints
    if node.link == .direct, node.isManaged, let manifest = node.manifest,
      !plane.members.isList(manifest.endpoints, of: wanted)
    {
      let new = endpoints + moving(on: node)
      if Set(new) != Set(manifest.endpoints) {
        list = new
        let isMoved = node.observed.answers.file(ControlPlaneNode.manifest(layout)).kind == .absent
        update.point(
          manifest, at: isMoved ? ControlPlaneNode.movedManifest(layout) : ControlPlaneNode.manifest(layout), to: new)
        update.check = script.reaches(new.filter { !manifest.endpoints.contains($0) && isUpByThen($0) }, among: new)
      }
    }
    let runsOtherList = node.isManaged && node.endpoints != node.manifest?.endpoints
    if isStaticPod, update.needsRestart || node.awaitsRestart || runsOtherList {
      // One that is down for reasons of its own must not block the others.
      update.restart = script.restart(
        with: node.isManaged ? list : nil, mustBeReady: !node.readiness.isDown || node.awaitsRestart)
    } else if isStaticPod, node.readiness.isDown, isClusterDown || update.renewal != nil {
      update.restart = script.revive
    }
    return update.steps.steps.isEmpty ? nil : update
  }

  /// Whether the member at an endpoint serves there when the nodes have their turn.
  private func isUpByThen(_ url: String) -> Bool {
    guard let host = wanted.first(where: { plane.members.isEndpoint(url, of: $0) }) else { return false }
    if input.membership?.joining.contains(where: { $0.host == host.name }) == true { return true }
    return plane.members.serving.contains(host.name) && !isMoving(host)
  }

  /// The endpoints at which members serve a node until they get another address or port.
  private func moving(on node: APIServerNode) -> [String] {
    guard !isClusterDown else { return [] }
    return (node.manifest?.endpoints ?? []).filter { url in
      guard let host = wanted.first(where: { $0.name == plane.members.host(at: url) }) else { return false }
      return !plane.members.isEndpoint(url, of: host) && node.status?.reaches(url) == true
    }
  }

  /// Takes those out when the members have moved.
  private func lastUpdates(after first: [NodeUpdate]) -> [NodeUpdate] {
    plane.direct.filter { $0.isManaged && !moving(on: $0).isEmpty }.compactMap { node in
      let earlier = first.first { $0.host == node.host }
      guard var file = node.manifest?.file else { return nil }
      if case .bytes(let bytes)? = earlier?.manifest?.file.content { file.content = bytes }
      guard let manifest = APIServerManifest(file) else { return nil }
      var update = NodeUpdate(node.host, node.observed)
      update.earlier = earlier?.steps
      update.point(manifest, at: ControlPlaneNode.manifest(node.host.layout), to: endpoints)
      update.check = NodeScript(node.host).reaches([], among: endpoints)
      update.restart = NodeScript(node.host).restart(with: endpoints)
      return update
    }
  }

  /// Pairs that still work and are due. They come last: no member waits for an issuer because of them.
  private func renewals(besides first: [NodeUpdate]) -> [NodeUpdate] {
    guard !input.authority.isKeyMissing else { return [] }
    return input.nodes.compactMap { own in
      guard let node = plane[own.node.name], node.usesCluster, node.pairFault == nil, plane.isDue(node),
        !first.contains(where: { $0.host == node.host && $0.renewal != nil })
      else { return nil }
      var update = NodeUpdate(node.host, node.observed)
      update.renewal = NodeRenewal(of: own)
      return update.renewal == nil ? nil : update
    }
  }

  // MARK: what is left to the user

  private var openChanges: [Finding] {
    let changesList = Set(plane.members.voters) != Set(wanted.map(\.name)) || wanted.contains(where: isMoving)
    let manual = plane.direct.filter { !$0.isManaged && !plane.members.isList($0.endpoints, of: wanted) }.map {
      Finding.openChange(on: $0.host.name, why: ControlPlane.notKubeadms, endpoints: endpoints)
    }
    return manual + (changesList ? plane.unseenChanges(to: endpoints) : [])
  }

  /// Whether a host's member gets another address or client port.
  private func isMoving(_ host: HostSpec) -> Bool {
    let advertised = ClusterFacts(input.observation).member(on: host.name)?.clientURLs.map(ClusterFacts.plain) ?? []
    return !advertised.isEmpty && !advertised.contains(ClusterFacts.plain(host.clientURL))
  }
}

extension NodeUpdate {
  /// Replaces the CA file and the client pair of a node, if the members and the node do not take each other's.
  mutating func repairFiles(of node: APIServerNode, in input: PlanInput) {
    guard let own = input.nodes.first(where: { $0.node == node.host }), node.trust != .unknown else { return }
    if node.trust != .cluster { trust(input.authority) }
    if node.pairFault != nil, !input.authority.isKeyMissing { renewal = NodeRenewal(of: own) }
  }
}

extension GateRule {
  /// The gate of steps for which no member is stopped.
  static var sparingMembers: GateRule {
    var gate = GateRule(acceptsDowntime: true)
    (gate.disturbs, gate.mindsLearners) = (false, false)
    return gate
  }
}
