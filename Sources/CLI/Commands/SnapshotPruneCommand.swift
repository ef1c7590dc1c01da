internal import QuorateBackups
internal import ArgumentParser
internal import QuorateBundle

/// `quorate snapshot prune`: removes old snapshots from this machine, or from a store.
struct SnapshotPruneCommand: ClusterCommand {
  static let configuration = CommandConfiguration(
    commandName: "prune",
    abstract: "Removes the older snapshots of the cluster from this machine or a store; reaches no host.",
    discussion: """
      Only snapshots that `quorate snapshot save` took of this very cluster count, according to their records \
      (FILE.json); everything else in the folder stays, including snapshots of another cluster with the same name. A \
      cluster that was restored counts as the same one. Leftovers of interrupted runs (FILE.partial) are removed too, and \
      records whose snapshot has been gone for a day.

      A snapshot stays if one of the --keep options keeps it. --keep-daily 7 keeps the last one of each of the latest 7 \
      days that have any; days, weeks and months are those of UTC. The latest snapshot always stays, and so do the last \
      one that `quorate snapshot prove` has proven and those that a store has locked.

      A snapshot that is refuted, damaged or doubtful fills no place. Before anything is removed, the latest snapshot is \
      read and compared with its checksum.
      """)

  @Argument(help: "The folder. The default is the cluster's own.")
  var folder: String?

  @OptionGroup var retention: RetentionOptions

  @Flag(name: .long, help: "Remove nothing; show what would go, and why the others stay.")
  var dryRun = false

  @Flag(name: .shortAndLong, help: "Do not ask.")
  var yes = false

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var storing: StoreOptions

  func validate() throws {
    if folder != nil, storing.store != nil { throw ValidationError("Name a folder, or give --store, but not both.") }
    if !retention.isGiven {
      throw ValidationError("Say what to keep: --keep 28, or --keep-daily 7 --keep-weekly 4, for example.")
    }
  }

  func run() async throws {
    let invocation = try begin("snapshot prune")
    // The argument is a folder, even if it looks like an address.
    let store = folder.map { $0.contains("://") ? "./" + $0 : $0 } ?? storing.store
    let text = PruningText(console: invocation.console)
    let result = try await invocation.call { cluster in
      cluster.approve = Confirmation(invocation.console, cluster: cluster.spec.name, yes: yes).approve
      return try await cluster.pruneSnapshots(keeping: retention.rule, store: store, dryRun: dryRun)
    }
    if dryRun { text.show(dryRun: result) } else { text.show(result) }
  }
}
