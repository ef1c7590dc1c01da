/// What is wrong with the control plane, and what to do about it.
extension ControlPlane {
  /// Everything, for a report. An error means that Kubernetes is down on a node, or will be at its next connection to etcd.
  package var findings: [Finding] { faults + warnings + openChanges + notes }

  /// Whether Kubernetes runs on every node that was looked at.
  package var isHealthy: Bool { faults.isEmpty }

  /// The nodes that could not be looked at, unless Kubernetes is known not to use the cluster.
  package var relevantFailures: [RunFailure] { use?.holdsObjects == false ? [] : failures }

  /// Whether waiting may make it healthier: API servers take some seconds to notice that etcd is back.
  var mayRecover: Bool { !members.serving.isEmpty && nodes.contains { $0.usesCluster && $0.readiness.isDown } }

  /// The findings of a run's final check.
  ///
  /// - Parameters:
  ///   - plan: What was carried out.
  ///   - pointsControlPlane: Whether its verb keeps the API servers' endpoints in step with the members.
  ///   - losesData: Whether it is a restore, or undoes one.
  /// - Returns: Errors if Kubernetes is not in order. What a verb that changes endpoints had to leave open is one.
  func verdict(after plan: Plan, pointsControlPlane: Bool, losesData: Bool) -> [Finding] {
    let planned = plan.findings.filter { $0.subject == .openChange }
    let open =
      pointsControlPlane
      ? planned + openChanges.filter { own in !planned.contains { $0.host == own.host } } : []
    // A restore's steps on nodes do not fail, so this is the only report on them.
    let behind = pointsControlPlane && losesData ? warnings.filter { $0.host == nil } : []
    // A node that was changed must be seen to work.
    let unseen = nodes.filter { node in
      node.usesCluster && node.readiness != .ready && !node.readiness.isDown && !plan.steps(for: node.host.name).isEmpty
    }.compactMap(note)
    return faults
      + (open + behind + unseen).map { finding in
        var finding = finding
        finding.severity = .error
        return finding
      }
  }

  /// The errors.
  package var faults: [Finding] {
    nodes.compactMap { node in
      if node.link == .detached { return detached(node) }
      return node.usesCluster ? certificateFault(node) ?? cutOff(node) ?? notReady(node) : nil
    }
  }

  /// Changes of endpoints that are due on nodes that Quorate does not change.
  package var openChanges: [Finding] {
    direct.filter { !$0.isManaged && !($0.strangers + $0.unknownMembers).isEmpty }.map { node in
      .openChange(on: node.host.name, why: Self.notKubeadms, endpoints: endpoints(of: votingHosts))
    }
  }

  static let notKubeadms = "it is not a static pod as kubeadm writes it, so Quorate does not change it"

  private var votingHosts: [HostSpec] { spec.hosts.filter { members.voters.contains($0.name) } }

  /// What brings nodes in step. It is not `apply` in the middle of `member add` or `replace`: that would remove the new member.
  private var mending: String {
    members.voters.count == votingHosts.count
      ? "quorate apply" : "first settle the member that is not in the configuration; that also mends this"
  }

  private func detached(_ node: APIServerNode) -> Finding {
    Finding(
      .error, code: "control-plane.detached", host: node.host.name,
      what: "the kube-apiserver on \(node.host.name) has no etcd, and is not known to belong to this cluster",
      why: (differences(on: node) + (use?.holdsObjects == false ? ["this cluster holds no objects of Kubernetes"] : []))
        .joined(separator: "; "),
      fix: use?.holdsObjects == true
        ? "if its objects are in this cluster: quorate export certs --to-hosts \(node.host.name) --replace, then "
          + "quorate apply; otherwise remove it from `controlPlane`"
        : use == nil
          ? "first bring etcd back, so that its contents can be checked: see `quorate health`"
          : "if its etcd was lost: quorate restore FILE, which connects it too; if it is another cluster's node, remove "
            + "it from `controlPlane`")
  }

  private func certificateFault(_ node: APIServerNode) -> Finding? {
    let isUntrusting = node.trust == .other || node.trust == .missing
    guard isUntrusting || node.pairFault != nil else { return nil }
    let name = node.host.name
    return Finding(
      .error, code: "control-plane.certificate", host: name,
      what: isUntrusting
        ? "the kube-apiserver on \(name) "
          + (node.trust == .missing ? "has no CA file for etcd" : "does not trust the cluster's CA")
        : "the kube-apiserver's certificate for etcd on \(name) \(node.pairFault ?? "")",
      why: node.readiness == .ready ? "it works only until its connections to etcd end" : "it cannot connect to etcd",
      fix: spec.apiserverClient == .none
        ? "give it the cluster's CA and a pair from that CA, then restart it"
        : "quorate certs renew replaces the files"
          + (isUntrusting && !node.observed.hasStaticAPIServer(node.host.layout) ? "; then restart it by hand" : ""))
  }

  /// The endpoints of members that serve, to which the node cannot connect; and whether there are others.
  private func unreached(_ node: APIServerNode) -> (why: [String], reachesOne: Bool) {
    let serving = node.endpoints.filter { url in
      members.host(at: url).map(members.serving.contains) ?? (node.link == .balanced && !members.serving.isEmpty)
    }
    let why = serving.compactMap { url in node.status?.failure(at: url).map { "\(url): \($0)" } }
    return (why, why.count < serving.count)
  }

  private func cutOff(_ node: APIServerNode) -> Finding? {
    let (why, reachesOne) = unreached(node)
    guard !reachesOne, !members.serving.isEmpty else { return nil }
    return Finding(
      .error, code: "control-plane.cut-off", host: node.host.name,
      what: "the kube-apiserver on \(node.host.name) reaches no member",
      why: why.isEmpty ? "none of its endpoints is a member that serves" : why.joined(separator: "; "),
      fix: !why.isEmpty
        ? Self.openPort
        : node.isManaged ? mending : Finding.setting(endpoints(of: votingHosts))
    )
  }

  private static let openPort =
    "if there is no connection, open the members' client port to the node; if TLS fails, give it the cluster's CA and a pair from that CA"

  private func notReady(_ node: APIServerNode) -> Finding? {
    guard case .notReady(let why) = node.readiness else { return nil }
    let closed = unreached(node).why
    return Finding(
      .error, code: "control-plane.not-ready", host: node.host.name,
      what: "the kube-apiserver on \(node.host.name) is not ready", why: ([why] + closed).joined(separator: "; "),
      fix: members.serving.isEmpty
        ? "bring etcd back first: see `quorate health`"
        : node.awaitsRestart
          ? "a run was interrupted there: run the same command again, which starts it"
          : !closed.isEmpty
            ? Self.openPort
            : "read its log on the node, in /var/log/pods/kube-system_kube-apiserver-*, and journalctl -u kubelet")
  }

  /// What works today and will not for ever.
  package var warnings: [Finding] {
    let faulty = Set(faults.map(\.host))
    var found: [Finding] = []
    for node in nodes where node.usesCluster && !faulty.contains(node.host.name) {
      let (name, differences) = (node.host.name, differences(on: node))
      if !differences.isEmpty, node.isManaged || (node.strangers + node.unknownMembers).isEmpty {
        found.append(
          Finding(
            .warning, code: "control-plane.differs", host: name,
            what: "the kube-apiserver on \(name) is not in step with the cluster",
            why: differences.joined(separator: "; "), fix: mending))
      }
      let why = unreached(node).why
      guard !why.isEmpty else { continue }
      found.append(
        Finding(
          .warning, code: "control-plane.cut-off", host: name,
          what: "the kube-apiserver on \(name) does not reach every member", why: why.joined(separator: "; "),
          fix: Self.openPort))
    }
    guard !configMapDifferences.isEmpty, configMapObstacle == nil else { return found }
    return found + [
      Finding(
        .warning, code: "control-plane.differs", what: "the ConfigMap kubeadm-config is not in step with the cluster",
        why: configMapDifferences.joined(separator: "; ")
          + "; the next kubeadm upgrade gives that list to the API servers",
        fix: mending)
    ]
  }

  /// Why Quorate cannot keep the ConfigMap in step; nil: it can, or there is none to keep.
  var configMapObstacle: String? {
    switch configMap?.reading {
    case .read(let map)?: map.obstacle
    case .unavailable(let why)?: why
    case .later?, nil: nil
    }
  }

  /// What Quorate cannot see or does not look after.
  package var notes: [Finding] {
    var found = [unknown()].compactMap(\.self) + nodes.compactMap(note)
    if isUseUnknown, !isStacked {
      found.append(
        Finding(
          .warning, code: "control-plane.unseen", what: "cannot tell which API servers use the cluster",
          why: "no member answered the question for their leases: \(useFailure ?? "")",
          fix:
            "check that `controlPlane` names all of them: the others are cut off when the members or the CA are replaced"
        ))
    }
    if let why = configMapObstacle {
      found.append(
        Finding(
          .warning, code: "control-plane.unseen", what: "Quorate cannot keep the ConfigMap kubeadm-config in step",
          why: why, fix: "when members change, change etcd's endpoints there by hand, or fix the cause"))
    }
    return found
  }

  private func note(_ node: APIServerNode) -> Finding? {
    let name = node.host.name
    if node.link == .elsewhere {
      let place = node.endpoints.allSatisfy(APIServerNode.isLoopback) ? "an etcd on its own node" : "another etcd"
      return Finding(
        .warning, code: "control-plane.other-etcd", host: name,
        what: "the kube-apiserver on \(name) keeps its objects in \(place), and is left as it is",
        why: "its endpoints are \(node.endpoints.joined(separator: ", "))",
        fix: "if these are this cluster's members by other names, add the names to the hosts' `serverSANs`; otherwise "
          + "remove the node from `controlPlane`")
    }
    let why: String
    if node.link == .none {
      guard use?.holdsObjects == true || isUseUnknown else { return nil }
      why = "no kube-apiserver was found there"
    } else if case .unknown(let reason) = node.readiness {
      why = "whether it is ready is unknown: \(reason)"
    } else if node.trust == .unknown {
      why =
        node.hasUsualPaths
        ? "its CA file could not be compared with the members'"
        : "it reads its files for etcd from other paths than kubeadm's, so Quorate neither checks nor renews them"
    } else {
      return nil
    }
    return Finding(
      .warning, code: "control-plane.unseen", host: name, what: "the kube-apiserver on \(name) is not fully checked",
      why: why, fix: "check it by hand; if the host is no control-plane node, remove it from `controlPlane`")
  }

  /// That API servers use the cluster of which the configuration says nothing.
  ///
  /// - Parameter hosts: Nodes that are known for this run alone.
  package func unknown(besides hosts: [HostSpec] = []) -> Finding? {
    let addresses = unknownAPIServers(besides: hosts).map(\.description)
    guard use?.holdsObjects == true, !isStacked, !addresses.isEmpty || (spec.controlPlane + hosts).isEmpty else {
      return nil
    }
    let named = addresses.isEmpty ? "HOST" : addresses.joined(separator: ",")
    return Finding(
      .warning, code: "control-plane.unknown",
      what: addresses.isEmpty
        ? "Kubernetes keeps its objects in this cluster, and the configuration names no control-plane node"
        : "the configuration does not name the API \(addresses.count == 1 ? "server" : "servers") at "
          + addresses.joined(separator: ", "),
      why: "nobody renews their certificate for etcd, or tells them when members change; kubeadm does neither",
      fix: "name them under `controlPlane`, or: quorate export certs --to-hosts \(named)")
  }
}

extension Finding {
  /// A change of an API server's endpoints that is left to the user.
  static func openChange(on node: String, why: String, endpoints: [String]) -> Finding {
    Finding(
      .warning, code: .controlPlaneOpen, host: node,
      what: "the endpoints of the kube-apiserver on \(node) are left open",
      why: why, fix: setting(endpoints))
  }

  /// A description of the change.
  static func setting(_ endpoints: [String]) -> String {
    "start the kube-apiserver there with --etcd-servers=\(endpoints.joined(separator: ","))"
  }
}
