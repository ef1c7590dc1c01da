internal import QuorateBackups
internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateCore

/// `quorate snapshot prove`: can a snapshot be restored, and is everything there then.
struct SnapshotProveCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "prove", abstract: "Restores a snapshot into an etcd of its own, and compares; reaches no host.",
    discussion: """
      The snapshot is restored on this machine, as `quorate restore` does it on hosts. An etcd is started with it that only \
      this command can speak to. Its revision, its number of keys and their hash must be those that the snapshot's file has. \
      Then everything is removed again. Exits with 1 if the snapshot is not proven.

      What came out is kept next to the snapshot, with the seconds that it took to fetch and to restore it.

      This machine needs `etcd` and etcdutl (etcdctl before etcd 3.6), in the version that the cluster runs or the next \
      minor one, and room for the snapshot in plain text. --install and --bundle bring that etcd for the trial.

        quorate snapshot prove
        quorate snapshot prove s3://backups/prod/prod-20261129T060459Z.db
        quorate snapshot prove --through 'age -d -i key.txt' backup.db.age
      """)

  @Argument(help: "The snapshot: a file, s3://BUCKET/FOLDER/NAME, or with --store a name. The default is the latest.")
  var name: String?

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var storing: StoreOptions

  @Option(name: .long, help: "A program, with its arguments, that decrypts the file; a plain one is read as it is.")
  var through: String?

  @Option(
    name: .long,
    help: ArgumentHelp("The program etcd, with its tools next to it. The default is PATH's own.", valueName: "path"))
  var etcd: String?

  @OptionGroup var release: EtcdReleaseOptions

  func run() async throws {
    let console = outputOptions.console
    console.begin("snapshot prove")
    let startedAt = Environment.now()
    let named = name == nil ? try configuration.load(console) : try configuration.loadIfNamed(console)
    let problems = ProblemReport(console: console)
    var now = "no snapshot was tried"
    let input: SnapshotInput
    let outcome: SnapshotProving.Outcome
    do throws(RunFailure) {
      input = try await find(named)
      let supply = try release.supply(besides: (named ?? configuration.readDefault())?.spec.installation, console)
      let choice = EtcdChoice(named: etcd.map(ConfigurationOptions.absolute), supply: supply)
      let proving = SnapshotProving(input, in: try SnapshotPlace.workFolder(), report: console.backupReport)
      now = "the snapshot is neither proven nor refuted, and nothing of it is left on this machine"
      outcome = try await Interruption.cancelling { () async throws(RunFailure) in try await proving.prove(with: choice)
      }
    } catch {
      let isInterrupted = error.subject == .connection(.cancelled)
      problems.report(isInterrupted ? .interrupted(fix: "run the same command again") : error, now: now)
      throw console.end(isInterrupted ? ExitStatus.interrupted.code : ExitStatus(of: [error.code]).code)
    }
    let title = name ?? input.path
    if let failure = outcome.failure {
      problems.report(
        failure, now: "do not rely on \(title); what was restored from it is gone from this machine again")
      throw console.end(ExitStatus(of: [failure.code]).code)
    }
    SnapshotText(console: console).show(outcome.proof, of: title, seconds: Environment.now() - startedAt)
  }

  /// The snapshot that is named, or else the cluster's latest.
  private func find(_ named: (spec: ClusterSpec, loaded: LoadedConfiguration)?) async throws(RunFailure)
    -> SnapshotInput
  {
    guard name == nil, let (spec, loaded) = named else {
      return try SnapshotInput.find(name ?? "", in: storing.store, through: through) {
        named ?? configuration.readDefault()
      }
    }
    let words = try CommandWords.through(through)
    var latest = try await SnapshotPlace(storing.store, spec: spec, loaded: loaded).latest(of: spec)
    latest.through = words
    return latest
  }
}
