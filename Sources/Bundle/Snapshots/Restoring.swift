internal import QuorateBackups
internal import QuorateCore

extension ManagedCluster {
  /// Restores the whole cluster from a snapshot, and restarts the control plane on the configuration's nodes.
  ///
  /// Everything written after the snapshot is lost, so ``approve`` must be set, and agree.
  ///
  /// - Parameters:
  ///   - snapshot: The snapshot. It is checked first.
  ///   - bumpRevision: By how much the revision is raised, so that watching clients read everything again; 0: not at all;
  ///     nil: by the usual amount, if the hosts' tools can.
  ///   - allowingOtherCluster: Whether it may be of another cluster.
  ///   - ignoringRecord: Whether a whole file counts although its record describes something else.
  @discardableResult
  public func restore(
    from snapshot: SnapshotReference, bumpRevision: Int64? = nil, allowingOtherCluster: Bool = false,
    ignoringRecord: Bool = false
  ) async throws(ClusterProblem) -> ClusterChange {
    let whole = try await toRestore(
      snapshot, .init(otherCluster: allowingOtherCluster, ignoringRecord: ignoringRecord),
      now: "this run changed nothing on any host")
    return try await restore(whole, bumpRevision: bumpRevision, continuation: nil)
  }

  /// Restores a cluster without a quorum from what one member has. A copy of its data is kept as a snapshot too.
  ///
  /// What only other members have is set aside, so ``approve`` must be set, and agree.
  ///
  /// - Parameters:
  ///   - host: The member's host; nil: the one that has the most.
  ///   - bumpRevision: As for ``restore(from:bumpRevision:allowingOtherCluster:ignoringRecord:)``.
  @discardableResult
  public func restore(fromMember host: String?, bumpRevision: Int64? = nil) async throws(ClusterProblem)
    -> ClusterChange
  {
    if let host { try expect(host: host, option: "--from-member", now: ClusterProblem.nothingChanged) }
    let path = try await withRun(for: .prepareRescue) { try await SurvivorRescue($0, wanted: host).snapshot() }
    emit(.note("No further snapshot is taken: this one is kept at \(path)"))
    var cluster = self
    // The other members' data is kept on their hosts.
    cluster.takesSnapshots = false
    let whole = try await toRestore(SnapshotReference(path), .init(), now: "no data was changed")
    // That member may have nothing more to take a snapshot of.
    let again = "quorate restore \(ShellWord.quoted(path))" + (bumpRevision.map { " --bump-revision \($0)" } ?? "")
    return try await cluster.restore(whole, bumpRevision: bumpRevision, continuation: again)
  }

  /// Puts single objects of Kubernetes that no longer exist back into the running cluster. What exists stays as it is.
  ///
  /// - Parameters:
  ///   - names: `KIND/NAMESPACE/NAME`, or a key in etcd. With a slash at its end, all below it.
  ///   - namespaces: Namespaces, each with all that is in it.
  ///   - prefix: kube-apiserver's `--etcd-prefix`.
  ///   - snapshot: The snapshot. It is checked first.
  ///   - allowingOtherCluster: Whether it may be of another cluster.
  ///   - ignoringRecord: Whether a whole file counts although its record describes something else.
  @discardableResult
  public func restoreObjects(
    _ names: [String] = [], namespaces: [String] = [], prefix: String = "/registry", from snapshot: SnapshotReference,
    allowingOtherCluster: Bool = false, ignoringRecord: Bool = false
  ) async throws(ClusterProblem) -> ClusterChange {
    let selection = ObjectSelection(names: names, namespaces: namespaces, prefix: prefix)
    if let fault = selection.fault {
      throw ClusterProblem([RunFailure(code: "usage.empty", what: "these objects cannot be put back", why: fault)])
    }
    let whole = try await toRestore(snapshot, .init(otherCluster: allowingOtherCluster, ignoringRecord: ignoringRecord))
    let objects = try await call { _ in try await whole.select(selection) }
    let request = PlanRequest.restoreObjects(objects, selection, from: whole.origin)
    return try await withRun(for: request) { managed in
      await managed.run.restores(objects)
      return try await Workflow(managed, request).carryOut()
    }
  }

  private func restore(
    _ snapshot: SnapshotToRestore, bumpRevision: Int64?, continuation: String?
  ) async throws(ClusterProblem) -> ClusterChange {
    let request = snapshot.request(bumpRevision: bumpRevision)
    return try await withRun(for: request) { managed in
      await managed.run.restores(from: snapshot.input.source)
      var workflow = Workflow(managed, request)
      workflow.continuation = continuation
      return try await workflow.carryOut()
    }
  }

  /// The snapshot on this machine, once it is found whole.
  private func toRestore(
    _ snapshot: SnapshotReference, _ permissions: SnapshotToRestore.Permissions,
    now: String = ClusterProblem.nothingChanged
  ) async throws(ClusterProblem) -> SnapshotToRestore {
    try await call(now: now) { running in
      let whole = try await SnapshotToRestore(
        try input(snapshot, running), into: spec, allowing: permissions,
        folder: { () throws(RunFailure) in try ThisMachine.snapshotFolder(of: spec.name) }, report: backupReport)
      let contents = whole.checked.contents
      emit(.step("Snapshot \(whole.input.path): revision \(contents.revision), hash \(contents.hashText), complete"))
      return whole
    }
  }
}
