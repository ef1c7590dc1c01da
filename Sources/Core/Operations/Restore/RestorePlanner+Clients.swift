extension RestorePlanner {
  /// That it is not known whether the revision can be raised. Going on without that would be a decision of the user's.
  private var unknownTools: [Finding] {
    (request.unknownTools ?? [:]).sorted { $0.key < $1.key }.map { host, why in
      Finding(
        .error, code: "restore.tool", host: host,
        what: "cannot tell whether etcd's tool on \(host) can raise the revision",
        why: why, fix: "fix that and run the same command again; or decide it yourself with --bump-revision")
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
