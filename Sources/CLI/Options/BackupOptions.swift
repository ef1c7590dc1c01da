internal import ArgumentParser
internal import QuorateBundle

/// What the commands that say how the cluster is are to say of its backups, and where else they write all of it.
struct BackupOptions: ParsableArguments {
  // Not the group itself: see `ConfigurationOptions`.
  @Option(name: .long, help: StoreOptions.help) var store: String?

  @Option(
    name: .long,
    help: ArgumentHelp(
      "Warn, and end with 2, if the last backup is older: 7h, 2d. The default is the configuration's `backups.maxAge`.",
      valueName: "time"))
  var maxBackupAge: LifetimeArgument?

  @Option(
    name: .long,
    help: ArgumentHelp(
      "Likewise if no trial restore has succeeded for longer. The default is `backups.maxProofAge`.",
      valueName: "time"))
  var maxProofAge: LifetimeArgument?

  @Option(name: .long, help: PrometheusText.help) var textfile: String?

  func validate() throws {
    for (name, age) in [("--max-backup-age", maxBackupAge), ("--max-proof-age", maxProofAge)] where age?.seconds == 0 {
      throw ValidationError("\(name) takes more than 0: every backup would be too old.")
    }
  }

  var limits: BackupLimits { BackupLimits(snapshotSeconds: maxBackupAge?.seconds, proofSeconds: maxProofAge?.seconds) }
}
