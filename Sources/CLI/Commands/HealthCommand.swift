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

  @Option(
    name: .long,
    help: ArgumentHelp("Only ask whether this host may stop or reboot now: exits with 0 if it may.", valueName: "host"))
  var canStop: String?

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var backupOptions: BackupOptions

  func validate() throws {
    let isAboutMore = freshHashes || backupOptions.store != nil || backupOptions.textfile != nil
    if canStop != nil, isAboutMore || backupOptions.limits.isSet {
      throw ValidationError("--can-stop takes no options about hashes, backups or metrics.")
    }
  }

  func run() async throws {
    let invocation = try begin("health", connection)
    if let canStop {
      try await invocation.call(summarizes: true) { try await $0.checkCanStop(canStop) }
      let console = invocation.console
      guard console.format == .json else { return console.result("\(canStop) may stop now.") }
      return console.object("summary", [("outcome", .string("done")), ("host", .string(canStop))])
    }
    try await invocation.call { cluster in
      let report = try await cluster.report(
        comparing: freshHashes ? .fresh : .cheap, store: backupOptions.store, limits: backupOptions.limits)
      try ClusterReportText(report: report, invocation: invocation, isDetailed: false).show(
        metricsTo: backupOptions.textfile)
    }
  }
}
