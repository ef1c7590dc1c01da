/// The control plane's way back onto a restored cluster, which may have other addresses and another CA than before.
///
/// Its nodes get CA, pair and endpoints while they are stopped. None of their steps fails because an API server is not ready:
/// the restore must finish, and the final check of the run says what is left.
struct RestoredControlPlane {
  let input: PlanInput

  private var nodes: [APIServerNode] { input.readers.compactMap { input.controlPlane?[$0.node.name] } }
  private var endpoints: [String] { input.controlPlane?.endpoints(of: input.spec.hosts) ?? [] }

  /// Whether a node names the members itself, or did before they were lost.
  private func namesMembers(_ node: APIServerNode) -> Bool { node.link == .direct || node.link == .detached }

  /// Nil if there is nothing to do on any node.
  func stage(after: [Stage.ID]) -> Stage? {
    var stage = Stage(id: .controlPlane, after: after, rollout: .together, hosts: [])
    let configuring = ControlPlane.configMap(among: nodes.filter(namesMembers)).flatMap { reading, node -> HostSpec? in
      if case .unavailable = reading { nil } else { node.host }
    }
    for reader in input.readers {
      let script = NodeScript(reader.node)
      let update = input.controlPlane?[reader.node.name].flatMap(update)
      var steps = update?.steps.steps ?? []
      if reader.areStaticPods {
        steps.append(.run(script.start))
        let mark = ControlPlaneNode.restartMark(reader.node.layout)
        if reader.answers.file(mark).kind != .absent {
          steps.append(
            .remove(path: mark, seen: reader.answers.file(mark), reasons: ["the kube-apiserver is restarted"]))
        }
      }
      // The ConfigMap comes from the snapshot, with the endpoints of that day.
      if reader.node == configuring { steps.append(.execute(script.configure(endpoints, mustSucceed: false))) }
      guard !steps.isEmpty else { continue }
      stage.hosts.append(HostSteps(host: reader.node.name, steps: steps))
      stage.certificates += [update?.renewal?.order].compactMap(\.self)
      stage.keeping += [update?.renewal?.keeping].compactMap(\.self)
    }
    return stage.hosts.isEmpty ? nil : stage
  }

  private func update(_ node: APIServerNode) -> NodeUpdate? {
    guard node.link != .none, let members = input.controlPlane?.members else { return nil }
    var update = NodeUpdate(node.host, node.observed)
    update.repairFiles(of: node, in: input)
    if namesMembers(node), let manifest = node.manifest, !members.isList(manifest.endpoints, of: input.spec.hosts) {
      update.point(manifest, at: ControlPlaneNode.movedManifest(node.host.layout), to: endpoints)
    }
    return update
  }

  /// That the CA is new, which nodes are taken over, and which endpoints are left to the user.
  var findings: [Finding] {
    var found = newAuthority
    guard let plane = input.controlPlane, !input.readers.isEmpty || !plane.failures.isEmpty else { return found }
    found += nodes.filter { $0.link == .detached }.map { node in
      Finding(
        .warning, code: "control-plane.detached", host: node.host.name,
        what: "the kube-apiserver on \(node.host.name) is turned to the restored cluster",
        why: "its etcd does not answer: \(node.endpoints.joined(separator: ", "))",
        fix: "if this restore is only a trial, stop, and take the node out of `controlPlane` first")
    }
    found += nodes.filter { node in
      namesMembers(node) && !node.isManaged && !plane.members.isList(node.endpoints, of: input.spec.hosts)
    }.map { .openChange(on: $0.host.name, why: ControlPlane.notKubeadms, endpoints: endpoints) }
    // Hosts without a member's record are new to the cluster.
    guard input.hosts.contains(where: { $0.observed.record($0.host.layout) == nil }) else { return found }
    return found + plane.unseenChanges(to: endpoints)
  }

  private var newAuthority: [Finding] {
    guard case .new = input.authority else { return [] }
    let served = nodes.filter { update($0)?.authority != nil }.map(\.host.name)
    return [
      Finding(
        .warning, code: "restore.new-ca", what: "the restored cluster gets a new CA",
        why: "no host has the old one, and a snapshot holds neither CA nor certificates",
        fix: (served.isEmpty
          ? "give every client" : "the nodes (\(served.joined(separator: ", "))) get it; give every other client")
          + " the new CA and a new pair: quorate export certs --replace --to DIR, or --to-hosts HOST")
    ]
  }
}
