internal import QuorateBackups
internal import ArgumentParser
internal import QuorateBundle

/// `quorate snapshot list`: which snapshots of the cluster there are.
struct SnapshotListCommand: ClusterCommand {
  static let configuration = CommandConfiguration(
    commandName: "list", abstract: "Lists the snapshots of the cluster, the latest first; reaches no host.",
    discussion: """
      Each is good (proven), unproven, refuted, damaged, doubtful, or of another cluster. Only records (FILE.json), sizes \
      and proofs are read, not the snapshots. `quorate snapshot status` and `quorate restore` take each as it is named here.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var storing: StoreOptions

  func run() async throws {
    let invocation = try begin("snapshot list")
    let (snapshots, place) = try await invocation.call { try await $0.listSnapshots(store: storing.store) }
    for snapshot in snapshots { SnapshotText(console: invocation.console).show(snapshot) }
    if snapshots.isEmpty {
      invocation.console.progress("No snapshot of \(invocation.cluster.spec.name) is in \(place).")
    }
  }
}
