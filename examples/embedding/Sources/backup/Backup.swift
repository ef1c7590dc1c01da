import QuorateBundle

/// Backs up the cluster of cluster.yaml, proves the backup, and restores it if the argument is `restore`.
@main struct Backup {
  static func main() async throws {
    var cluster = try ManagedCluster(configuration: "cluster.yaml")
    cluster.onEvent = { print($0) }

    let snapshot = try await cluster.saveSnapshot()
    let proven = try await cluster.proveSnapshot(snapshot.reference)
    print("\(proven.address) is proven")

    // Without this, a plan that loses data is refused.
    cluster.approve = { !$0.risks.losesData || CommandLine.arguments.last == "restore" }
    let change = try await cluster.restore(from: snapshot.reference)
    print(change.summary)
  }
}
