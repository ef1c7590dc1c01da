/// What a plan says about the control plane.
extension ControlPlane {
  /// That the API is away while nodes are restarted, because no other one is ready.
  func downtime(restarting names: [String]) -> [Finding] {
    let ready = nodes.filter { $0.usesCluster && $0.readiness == .ready }
    // Nodes that are down have their turn first, and may be ready by then.
    guard ready.count == 1, let node = ready.first, names.contains(node.host.name), unknownAPIServers().isEmpty else {
      return []
    }
    return [.apiDowntime(on: node.host.name)]
  }

  /// That the gate will stop a plan at a member on which an API server depends.
  func strandings(in plan: Plan) -> [Finding] {
    guard members.voters.count > 1 else { return [] }
    let stopped = members.voters.filter { plan.steps(for: $0).flatMap(\.steps).contains(where: \.mayStopMember) }
    return nodes.filter { plan.steps(for: $0.host.name).isEmpty }.compactMap { node in
      stopped.first { node.status?.dependsOn($0, among: members) == true }.map { member in
        Finding(
          .warning, code: "control-plane.cut-off", host: node.host.name,
          what: "\(member) is the only member that the kube-apiserver on \(node.host.name) reaches",
          why: "without --accept-downtime, the run ends before that member is stopped",
          fix: "quorate status says why the node does not reach the others")
      }
    }
  }

  /// Where new endpoints must go that Quorate can neither write nor check afterwards.
  func unseenChanges(to endpoints: [String]) -> [Finding] {
    let list = endpoints.joined(separator: ",")
    var found = relevantFailures.map { failure in
      var finding = Finding.openChange(
        on: failure.host ?? "a node", why: "\(failure.what): \(failure.why)", endpoints: endpoints)
      finding.fix = "run quorate apply when the node is back; or " + finding.fix
      return finding
    }
    for node in nodes {
      if node.link == .none, use?.apiServers.contains(where: node.has) == true {
        found.append(.openChange(on: node.host.name, why: "Quorate does not find it there", endpoints: endpoints))
      } else if node.link == .balanced {
        var finding = Finding.openChange(
          on: node.host.name, why: "it reaches the members through \(node.endpoints.joined(separator: ", "))",
          endpoints: endpoints)
        finding.fix = "make that lead to \(list)"
        found.append(finding)
      }
    }
    if let why = configMapObstacle {
      found.append(
        Finding(
          .warning, code: .controlPlaneOpen, what: "the endpoints in the ConfigMap kubeadm-config are left open",
          why: why, fix: "kubectl -n kube-system edit configmap kubeadm-config, and make etcd's endpoints \(list)"))
    }
    if var finding = unknown() {
      finding.fix = "start each of them with --etcd-servers=\(list); to have that done next time, " + finding.fix
      found.append(finding)
    }
    return found
  }
}

extension Finding {
  /// That the only API server that is ready is restarted.
  static func apiDowntime(on node: String) -> Finding {
    Finding(
      .warning, code: "control-plane.downtime", host: node,
      what: "the API of Kubernetes is away for some seconds at each restart of the kube-apiserver on \(node)",
      why: "no other control-plane node is known to be ready; pods keep running meanwhile")
  }
}

extension Plan {
  /// Adds the nodes that have steps to the plan's hosts, and what every plan says about the control plane.
  mutating func include(_ plane: ControlPlane) {
    let touched = plane.spec.controlPlane.filter { !steps(for: $0.name).isEmpty && !hosts.contains($0) }
    otherHosts += touched
    guard !isRefused else { return }
    let unreachable = plane.failures.map { failure in
      Finding(
        .warning, code: "control-plane.unreachable", host: failure.host,
        what: "the control-plane node \(failure.host ?? "") cannot be looked at",
        why: "\(failure.what): \(failure.why)",
        fix: "run quorate apply when it is back; if it is gone for good, remove it from `controlPlane`")
    }
    // A verb that has something of its own to say about a node, or about all of them, says enough.
    let said = findings.filter { $0.host != nil || $0.isOfControlPlane }.map(\.host)
    findings += (plane.notes + unreachable).filter { !said.contains($0.host) } + plane.strandings(in: self)
  }
}
