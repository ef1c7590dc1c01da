package import QuorateBackups
internal import QuoratePluginDirectory

/// What came, went and changed between two snapshots. It holds no value of any object.
public struct SnapshotChanges {
  package var compared: SnapshotComparing.Compared
  package var keys: ObjectKeys

  /// How many keys came, went and changed.
  public var counts: (added: Int, removed: Int, changed: Int) {
    let counts = compared.difference.counts
    return (counts.added, counts.removed, counts.changed)
  }
}

extension ManagedCluster {
  /// Compares the objects of Kubernetes in two snapshots, or in a snapshot and the running cluster.
  ///
  /// - Parameters:
  ///   - before: The earlier snapshot: a file, or an address in a store.
  ///   - after: The later one; nil: the cluster as it is now.
  ///   - through: A program that decrypts them. A plain one is read as it is.
  ///   - namespaces: Only objects of these namespaces; empty: all.
  ///   - kinds: Only objects of these kinds; empty: all.
  ///   - prefix: kube-apiserver's `--etcd-prefix`.
  public func compareSnapshots(
    _ before: String, _ after: String? = nil, through: [String]? = nil, namespaces: [String] = [], kinds: [String] = [],
    prefix: String = "/registry"
  ) async throws(ClusterProblem) -> SnapshotChanges {
    let (keys, filter) = (ObjectKeys(prefix: prefix), ObjectFilter(namespaces: namespaces, kinds: kinds))
    // Copies are removed even if this program is killed.
    var folders: [TrialFolder] = []
    func newFolder() throws(RunFailure) -> String {
      let folder = try TrialFolder(in: try ThisMachine.workFolder())
      folders.append(folder)
      return folder.path
    }
    func path(of name: String, _ running: RunningPlugins) async throws(RunFailure) -> String {
      guard SnapshotReference.parts(of: name) != nil else { return name }
      let found = try input(SnapshotReference(name), running)
      guard let stored = found.stored else { return found.path }
      return try await stored.archive.fetch(stored.name, into: try newFolder())
    }
    func compare(_ running: RunningPlugins) async throws -> SnapshotComparing.Compared {
      let earlier = try await path(of: before, running)
      // No snapshot is taken for a mistyped name.
      if after == nil { _ = try SnapshotForm(of: earlier) }
      let later =
        if let after { try await path(of: after, running) } else {
          try await take(to: try newFolder() + "/now.db", now: ClusterProblem.nothingChanged).address
        }
      return try await SnapshotComparing(through: through, keys: keys, filter: filter).compare(earlier, later)
    }
    let result: Result<SnapshotComparing.Compared, ClusterProblem>
    do { result = .success(try await call(now: "the snapshots were only read", compare)) } catch {
      result = .failure(error)
    }
    for folder in folders { await folder.remove() }
    let compared = try result.get()
    // A mistyped name would look like "no differences".
    if !filter.isEmpty, compared.difference.counts.total == 0, compared.difference.same == 0 {
      let wanted = kinds.map { "--kind \($0)" } + namespaces.map { "--namespace \($0)" }
      warn([
        Finding(
          .warning, code: "snapshot.no-such-objects",
          what: "neither snapshot has objects for \(wanted.joined(separator: " "))",
          fix: "check the names; `quorate snapshot diff --brief A B` without them counts by kind and namespace")
      ])
    }
    return SnapshotChanges(compared: compared, keys: keys)
  }
}
