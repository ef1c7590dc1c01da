internal import QuorateBackups
public import QuorateCore

extension ManagedCluster {
  /// Finds out what fills a snapshot, in bounded memory. No value is in the result.
  ///
  /// - Parameters:
  ///   - snapshot: Nil: one is taken from the cluster, and removed afterwards.
  ///   - prefix: kube-apiserver's `--etcd-prefix`.
  public func snapshotUsage(
    _ snapshot: SnapshotReference? = nil, prefix: String = "/registry"
  ) async throws(ClusterProblem) -> SnapshotUsage {
    try await call(now: snapshot.map { "\($0.name) was only read" } ?? ClusterProblem.nothingChanged) { running in
      func usage(of input: SnapshotInput) async throws -> SnapshotUsage {
        try await input.usage(of: try await input.check(), keys: ObjectKeys(prefix: prefix))
      }
      if let snapshot { return try await usage(of: try input(snapshot, running)) }
      return try await withScratchFolder { folder in
        try await usage(
          of: SnapshotInput(path: try await take(to: folder + "/now.db", now: ClusterProblem.nothingChanged).address))
      }
    }
  }

  /// Gives the body a private folder, which is removed afterwards, even if this program is killed.
  func withScratchFolder<Value>(_ body: (String) async throws -> Value) async throws -> Value {
    let folder = try TrialFolder(in: try ThisMachine.workFolder())
    let result: Result<Value, any Error>
    do { result = .success(try await body(folder.path)) } catch { result = .failure(error) }
    await folder.remove()
    return try result.get()
  }
}
