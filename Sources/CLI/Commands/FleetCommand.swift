internal import ArgumentParser
internal import QuorateBundle

/// `quorate fleet`: the commands that look, and upkeep, for many clusters.
struct FleetCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "fleet", abstract: "Looks after many clusters: one row each, the worst first.",
    subcommands: [Status.self, Health.self, Diff.self, Certs.self, Upkeep.self])

  private static let discussion = """
    Exits with the worst status that the single command has for any cluster: 1, then 69, 78, 2 and 0. A file that \
    cannot be used spoils only its row. Nothing is changed, and no passphrase is asked for: use an SSH agent, or \
    --key-pass-fd.
    """

  struct Status: FleetLookCommand {
    static let configuration = CommandConfiguration(
      commandName: "status", abstract: "Shows each cluster's quorum, version, size, certificates and last backup.",
      discussion: discussion)

    @OptionGroup var clusters: FleetOptions
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions
    @OptionGroup var backupOptions: BackupOptions

    func run() async throws { try await report(.status, comparing: .none, backupOptions) }
  }

  struct Health: FleetLookCommand {
    static let configuration = CommandConfiguration(
      commandName: "health", abstract: "Checks whether each cluster is healthy, and how many members may still fail.",
      discussion: discussion)

    @OptionGroup var clusters: FleetOptions
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions
    @OptionGroup var backupOptions: BackupOptions

    func run() async throws { try await report(.health, comparing: .cheap, backupOptions) }
  }

  struct Diff: FleetLookCommand {
    static let configuration = CommandConfiguration(
      commandName: "diff", abstract: "Shows which clusters differ from their configuration.", discussion: discussion)

    @OptionGroup var clusters: FleetOptions
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions

    @Option(name: .long, help: PrometheusText.help) var textfile: String?

    func run() async throws { try await look(.diff, textfile: textfile) { try await $0.drift() } }
  }

  struct Upkeep: FleetLookCommand {
    static let configuration = CommandConfiguration(
      commandName: "upkeep", abstract: "Does what is due in each cluster, one at a time; stops at the first failure.")

    @OptionGroup var clusters: FleetOptions
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions

    @Flag(name: .long, help: "Say what is due, and do nothing.") var dryRun = false
    @Flag(name: .long, help: "Continue with the other clusters after a failure.") var keepGoing = false
    @Option(name: .long, help: PrometheusText.help) var textfile: String?

    func validate() throws {
      if clusters.parallel != Fleet.defaultParallelism { throw ValidationError("Upkeep takes one cluster at a time.") }
    }

    func run() async throws {
      let console = outputOptions.begin("fleet upkeep")
      let (fleet, secrets) = (clusters.load(), await FleetSecrets(connection))
      let rows = await fleet.change(keepsGoing: keepGoing || dryRun) { cluster in
        console.progress("\(console.arrow) \(cluster.spec.name)")
        let journaled = dryRun ? nil : "upkeep"
        var invocation = Invocation(cluster, console, connection, journaled: journaled, skipsIdleRuns: true)
        invocation.cluster.secrets = secrets
        return try await UpkeepText(invocation).runInFleet(isDryRun: dryRun)
      }
      try finish(
        rows, of: fleet.entries.count, .upkeep, console, options: dryRun ? " --dry-run" : "", textfile: textfile)
    }
  }

  struct Certs: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "certs", abstract: "Checks the certificates of many clusters.", subcommands: [CertsCheck.self])
  }

  struct CertsCheck: FleetLookCommand {
    static let configuration = CommandConfiguration(
      commandName: "check", abstract: "Checks each cluster's certificates, and shows when the first one expires.",
      discussion: discussion)

    @OptionGroup var clusters: FleetOptions
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions
    @OptionGroup var expiry: ThresholdOptions

    @Option(name: .long, help: PrometheusText.help) var textfile: String?

    func run() async throws {
      try await look(
        .certificates, options: ["--warn": expiry.warn?.text, "--critical": expiry.critical?.text], textfile: textfile
      ) { [expiry] in try await $0.checkCertificates(thresholds: expiry.thresholds($0.spec)) }
    }
  }
}

extension FleetLookCommand {
  fileprivate func report(
    _ view: FleetView<ClusterReport>, comparing comparison: ClusterReport.Comparison, _ backups: BackupOptions
  ) async throws {
    let (store, limits) = (backups.store, backups.limits)
    try await look(
      view,
      options: [
        "--store": store, "--max-backup-age": backups.maxBackupAge?.text, "--max-proof-age": backups.maxProofAge?.text,
      ], textfile: backups.textfile
    ) { try await $0.report(comparing: comparison, store: store, limits: limits) }
  }
}
