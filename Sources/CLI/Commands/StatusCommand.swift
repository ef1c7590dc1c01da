internal import QuorateBackups
internal import ArgumentParser
internal import QuorateBundle
internal import QuoratePKI

/// `quorate status`: what there is to know of the cluster, in one look.
struct StatusCommand: ClusterCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Shows members, leader, versions, database sizes, alarms, certificates' days left, the last backup.",
    discussion: """
      Exits with 1 if the cluster is not healthy, or an API server on a control-plane node is not. Otherwise, if the last \
      backup is older than you allow, here or under `backups` in the configuration, it exits with 2.
      """)

  @Flag(name: .long, help: "Show the members live, every two seconds, until Ctrl-C.")
  var watch = false

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var backupOptions: BackupOptions

  func validate() throws {
    if watch,
      outputOptions.output == .json || backupOptions.store != nil || backupOptions.textfile != nil
        || backupOptions.limits.isSet
    {
      throw ValidationError(
        "--watch shows only the members, as text: it takes no options about backups, metrics or JSON.")
    }
  }

  func run() async throws {
    let invocation = try begin("status", connection)
    if watch { return try await MemberBoard(invocation).show() }
    try await invocation.call { cluster in
      let report = try await cluster.report(comparing: .none, store: backupOptions.store, limits: backupOptions.limits)
      try ClusterReportText(report: report, invocation: invocation, isDetailed: true).show(
        metricsTo: backupOptions.textfile)
    }
  }
}
