internal import QuorateCore

extension ManagedCluster {
  /// Checks that a host may stop or reboot now: the other members are a healthy quorum, every API server reaches one of
  /// them, and no run is changing the cluster. It reserves nothing, so ask for one host at a time.
  ///
  /// - Throws: ``ClusterProblem`` if it may not, or if that is unknown.
  public func checkCanStop(_ host: String) async throws(ClusterProblem) {
    try expect(host: host)
    try await withRun(now: "") { managed in
      let survey = try await managed.survey(comparingHashes: true)
      try managed.check(try await managed.run.objections(toStopping: host, in: survey))
    }
  }
}
