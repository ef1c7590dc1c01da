internal import ArgumentParser

/// `quorate snapshot`: backups of the cluster, on this machine or in a store.
struct SnapshotCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "snapshot", abstract: "Takes, checks, proves and prunes snapshots of the cluster's data.",
    subcommands: [
      SnapshotSaveCommand.self, SnapshotListCommand.self, SnapshotStatusCommand.self, SnapshotProveCommand.self,
      SnapshotPruneCommand.self, SnapshotDiffCommand.self, SnapshotUsageCommand.self, SnapshotTimerCommand.self,
    ])
}
