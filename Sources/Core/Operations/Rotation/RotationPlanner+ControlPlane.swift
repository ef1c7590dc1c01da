/// Whom kube-apiservers trust on control-plane nodes.
extension RotationPlanner {
  /// A file of CAs on a node, and a kube-apiserver that takes it.
  ///
  /// - Parameters:
  ///   - writes: Whether the file is another one than it should be.
  ///   - earlier: What an earlier stage of the same plan does there; nil: nothing.
  ///   - renewal: The pair that it gets at the same time.
  func trusting(
    _ input: NodeInput, _ content: DesiredFile.Content, writes: Bool = true, after earlier: HostSteps? = nil,
    with renewal: NodeRenewal? = nil, _ reason: String
  ) -> HostSteps {
    var update = NodeUpdate(input.node, input.observed)
    if writes { update.authority = (content, reason) }
    (update.renewal, update.earlier, update.restart) = (renewal, earlier, NodeScript(input.node).restart())
    return update.steps
  }

  /// Kube-apiservers that need other CAs and are not static pods: they are not restarted, and keep those that they
  /// read at their start.
  ///
  /// - Parameter stages: The phases that the run would carry out.
  func unrestarted(in stages: [Stage]) -> [Finding] {
    // Before `kubeadm init` there is nothing to restart.
    let plane = input.controlPlane
    let nodes = input.nodes.filter {
      plane?.use?.holdsObjects != false || plane?[$0.node.name]?.link != APIServerNode.Link.none
    }
    return nodes.compactMap { input in
      let hasOtherFiles = plane?[input.node.name]?.trust == .unknown
      guard hasOtherFiles || !input.observed.hasStaticAPIServer(input.node.layout) else { return nil }
      let restart = Step.execute(NodeScript(input.node).restart())
      let own = stages.filter { stage in
        stage.hosts.contains { $0.host == input.node.name && $0.steps.contains(restart) }
      }
      guard let first = own.first else { return nil }
      let isCutOff = first.id == .trustBoth && stages.contains { $0.id == .reissue }
      guard !hasOtherFiles else { return Self.otherFiles(on: input.node.name, isCutOff: isCutOff) }
      return Finding(
        isCutOff ? .error : .warning, code: "control-plane.not-restarted", host: input.node.name,
        what: "the kube-apiserver on \(input.node.name) is not a static pod, so Quorate does not restart it",
        why:
          "there is no \(ControlPlaneNode.manifest(input.node.layout)); it reads its trusted CAs only when it starts"
          + (isCutOff ? ", and is cut off once the other CA issues the certificates" : ""),
        fix: isCutOff
          ? "stop after the first phase (--until trust-both), restart it by hand, then continue without --until"
          : "restart it by hand when this run has ended")
    }
  }

  private static func otherFiles(on node: String, isCutOff: Bool) -> Finding {
    Finding(
      isCutOff ? .error : .warning, code: "control-plane.unseen", host: node,
      what: "the kube-apiserver on \(node) does not get the new files",
      why: "it reads them from other paths than kubeadm's, and is cut off when they no longer fit",
      fix:
        "stop after each phase, the first with --until trust-both; then copy the files from /etc/kubernetes/pki there to "
        + "its own paths, and restart it")
  }

  /// The finding that no nodes are named, although there must be some.
  ///
  /// - Parameter cutsOff: Whether the run would go on to what they cannot follow.
  func unknownControlPlane(cutsOff: Bool) -> Finding? {
    guard input.spec.controlPlane.isEmpty, input.spec.apiserverClient != .none else { return nil }
    let isServed = input.servesControlPlane
    let addresses = (input.controlPlane?.unknownAPIServers() ?? []).map(\.description).joined(separator: ", ")
    return Finding(
      cutsOff && isServed ? .error : .warning, code: "control-plane.unknown",
      what: isServed && (input.controlPlane == nil || input.controlPlane?.use != nil)
        ? "a control plane keeps its objects in this cluster, and the configuration names no control-plane nodes"
          + (addresses.isEmpty ? "" : "; its API servers are at \(addresses)")
        : "the configuration names no control-plane nodes",
      why: "kube-apiservers that trust only the old CA are cut off once the new CA issues the certificates",
      fix:
        "name them under `controlPlane`; or stop after each phase, the first with --until trust-both, and copy the "
        + "files to them with quorate export certs --to DIR"
    )
  }
}
