/// A snapshot before anything that changes data or membership.
struct SnapshotFirst {
  let input: PlanInput

  /// Puts a snapshot before stages: none of them begins before it was taken and checked. Verbs that change data or membership
  /// give their stages through this.
  ///
  /// - Parameter findings: Gets a finding if no snapshot can be taken. That blocks nothing: a cluster that does not
  ///   answer is still repaired.
  /// - Returns: The stages unchanged if there is none, or the user wants no snapshot.
  func before(_ stages: [Stage], findings: inout [Finding]) -> [Stage] {
    guard input.takesSnapshot, !stages.isEmpty else { return stages }
    let health = ClusterHealth(input.observation)
    guard let source = health.snapshotSources(input.observation).first else {
      let areBlank = input.hosts.count { !$0.observed.hasRemains($0.host.layout) } == input.spec.hosts.count
      findings.append(
        Finding(
          .warning, code: "snapshot.no-member", what: "no snapshot is taken first",
          why: input.observation.denied?.denial.why ?? "no member answers",
          fix: areBlank ? "" : "before you continue, copy the data folder of a member that still has one"))
      return stages
    }
    guard let folder = input.snapshotFolder else {
      findings.append(
        Finding(
          .error, code: "snapshot.no-folder", what: "there is nowhere to save the snapshot that is taken first",
          why: "HOME is not set", fix: "set it, or skip the snapshot with --no-backup"))
      return stages
    }
    let store = input.spec.snapshotStore.map { $0.settings["address"].string ?? $0.plugin }
    let change = store.map { EtcdChange.storedSnapshot(folder: folder, store: $0) } ?? .snapshot(folder: folder)
    let first = Stage(
      id: .snapshot, after: [], rollout: .together, hosts: [HostSteps(host: source, steps: [.etcd(change)])])
    return [first]
      + stages.map { stage in
        var stage = stage
        stage.after.insert(.snapshot, at: 0)
        return stage
      }
  }
}
