extension ClusterRun {
  /// Streams a snapshot of one member's database to a descriptor, through the transport, and checks it.
  ///
  /// - Parameters:
  ///   - host: The member's host, which must be connected.
  ///   - descriptor: The file or pipe to write to.
  /// - Throws: ``RunFailure``. What was written by then is not a snapshot.
  public func takeSnapshot(of host: String, to descriptor: Int32) async throws(RunFailure) -> TakenSnapshot {
    guard let spec = settings.spec.hosts.first(where: { $0.name == host }) else {
      throw RunFailure(host: host, code: "run.internal", what: "there is no host \(host)", why: "")
    }
    guard let member = session.sessions[host] else { throw RunFailure.notConnected(spec) }
    return try await SnapshotTaking(settings: settings).take(member, to: descriptor)
  }

  /// Finds out what is left of the cluster on each host, without starting or stopping anything. A running member
  /// reports how far its log is committed, even without a quorum. For a stopped one, the end of its log is read.
  ///
  /// - Returns: What each host with data has, in the configuration's order.
  public func survivors(_ survey: SurveyResult) async -> [SurvivorData] { await assessment.survivors(survey) }

  /// Takes a snapshot of one member's data, without reporting progress while etcd reads it.
  ///
  /// - Throws: The same as ``takeSnapshot(ofCopyOn:survey:to:waiting:)``.
  public func takeSnapshot(
    ofCopyOn host: String, survey: SurveyResult, to descriptor: Int32
  ) async throws -> TakenSnapshot {
    try await takeSnapshot(ofCopyOn: host, survey: survey, to: descriptor) { _, _ in }
  }

  /// Takes a snapshot of one member's data when the cluster has lost its quorum. The member is stopped. A copy of its
  /// data is started as a cluster of one (`--force-new-cluster`) on the host's loopback address and provides the
  /// snapshot. Then the member is started again. Its own data is not touched.
  ///
  /// - Parameters:
  ///   - host: The member's host. It must be connected, and the lock held.
  ///   - descriptor: Where the snapshot is written.
  ///   - waiting: Called every few seconds while etcd reads the copy, which takes longer the larger the database is.
  ///     It gets the seconds so far and etcd's latest message.
  /// - Throws: ``RunFailure``, with the code `snapshot.member-stopped` if the member could not be started again;
  ///   ``PluginError``.
  public func takeSnapshot(
    ofCopyOn host: String, survey: SurveyResult, to descriptor: Int32,
    waiting: @Sendable (Double, String) -> Void
  ) async throws -> TakenSnapshot {
    guard let member = session.sessions[host],
      let input = try await PlanPreparation(assessment).input(of: survey, for: .bootstrap).hosts.first(where: {
        $0.host.name == host
      })
    else {
      throw RunFailure(
        host: host, code: .transportUnreachable, what: "cannot look at \(host)", why: "see the message above")
    }
    return try await SnapshotTaking(settings: settings).take(
      fromCopyOn: member, input, to: descriptor, waiting: waiting)
  }
}
