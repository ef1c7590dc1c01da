internal import QuorateBackups
internal import ArgumentParser
internal import QuorateBundle

/// `quorate health`: is the cluster well, and how much may still fail.
struct HealthCommand: ClusterCommand {
  static let configuration = CommandConfiguration(
    commandName: "health", abstract: "Asks each member whether it is healthy, and checks the cluster as a whole.",
    discussion: """
      Exits with 0 if every member is healthy, they are one cluster with one leader, no alarm is active, and the API \
      servers on the control-plane nodes are ready and reach the members. If all that is so, and the last backup is \
      older than you allow, here or under `backups` in the configuration, it exits with 2.
      """)

  @Flag(
    name: .long,
    help: """
      Have each member hash its data now, one at a time. Its writes wait meanwhile. Without this, large databases are \
      compared by the hashes from their last compaction.
      """)
  var freshHashes = false

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var backupOptions: BackupOptions

  func run() async throws {
    let invocation = try begin("health", connection)
    try await invocation.call { cluster in
      let report = try await cluster.report(
        comparing: freshHashes ? .fresh : .cheap, store: backupOptions.store, limits: backupOptions.limits)
      try ClusterReportText(report: report, invocation: invocation, isDetailed: false).show(
        metricsTo: backupOptions.textfile)
    }
  }
}
