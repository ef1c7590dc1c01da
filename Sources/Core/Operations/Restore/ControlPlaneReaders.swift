/// The control plane while a cluster is restored under it.
///
/// Its parts keep what they read of etcd in memory. After a restore they would go on with that, and take new objects for old
/// ones where revisions come again (kubernetes/kubernetes#107457). So they are stopped before the data is exchanged and
/// started afterwards, as Kubernetes' own page on etcd has it ("Restoring an etcd cluster").
struct ControlPlaneReaders: Sendable {
  /// The node.
  var node: HostSpec
  /// What is at the paths of its static pods' manifests.
  var answers: ProbeAnswers

  /// Whether there is anything that can be stopped, or was.
  var areStaticPods: Bool { ControlPlaneNode.readerPaths(node.layout).contains { answers.file($0).kind != .absent } }

  /// Whether an interrupted restore has left any stopped.
  var areStopped: Bool { ControlPlaneNode.movedReaderPaths(node.layout).contains { answers.file($0).kind != .absent } }
}

extension [ControlPlaneReaders] {
  /// Adds the control plane's nodes to the stages that stop the members and start them again.
  ///
  /// - Parameter start: Nil: they have a stage of their own for that.
  func restarting(in stages: [Stage], startingIn start: Stage.ID?) -> [Stage] {
    let stops = stages.contains { $0.id == .stopping }
    let nodes = filter { stops ? $0.areStaticPods : $0.areStopped }.map(\.node)
    guard !nodes.isEmpty else { return stages }
    return stages.map { stage in
      var stage = stage
      if stage.id == .stopping {
        stage.hosts += nodes.map { HostSteps(host: $0.name, steps: [.run(NodeScript($0).stop)]) }
      } else if stage.id == start {
        stage.hosts += nodes.map { HostSteps(host: $0.name, steps: [.run(NodeScript($0).start)]) }
      }
      return stage
    }
  }
}

extension RestorePlanner {
  /// That it is not known whether the revision can be raised. Going on without that would be a decision of the user's.
  private var unknownTools: [Finding] {
    (request.unknownTools ?? [:]).sorted { $0.key < $1.key }.map { host, why in
      Finding(
        .error, code: "restore.tool", host: host,
        what: "cannot tell whether etcd's tool on \(host) can raise the revision",
        why: why, fix: "mend that and run the same command again; or decide it yourself with --bump-revision")
    }
  }

  /// What clients notice of a lower revision, and what must be restarted for it.
  var clientFindings: [Finding] {
    guard request.raisesRevision == true || request.restartsControlPlane == true else { return [] }
    let unaware =
      unknownTools
      + input.readers.filter { !$0.areStaticPods }.map { reader in
        Finding(
          .warning, code: "control-plane.not-restarted", host: reader.node.name,
          what: "the control plane on \(reader.node.name) is not restarted",
          why: "its static pods are not in \(reader.node.layout.manifestsFolder)",
          fix: "restart kube-apiserver, controllers and scheduler there when the restore is done")
      }
    if let bump = request.bumpRevision {
      return unaware + [
        Finding(
          .note, code: "revision.raised", what: "the revision is raised by \(bump)",
          why: "if revisions were used twice, watching clients would miss changes; this way they read everything again",
          fix: "to keep the snapshot's revision: --bump-revision 0")
      ]
    }
    guard let tools = request.cannotRaise, !tools.isEmpty else { return unaware }
    return unaware + [
      Finding(
        .warning, code: "revision.not-raised", what: "the revision goes back to \(request.contents.revision)",
        why:
          "\(tools.joined(separator: ", ")) cannot raise it (no --bump-revision): watching clients may miss changes",
        fix: "when the restore is done, restart the clients that watch: "
          + (input.spec.controlPlane.isEmpty ? "kube-apiserver, controllers, scheduler, " : "")
          + "kubelets and kube-proxy")
    ]
  }
}
