internal import QuorateBackups
internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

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
    let console = outputOptions.begin("snapshot prove")
    let invocation = Invocation(
      try name == nil ? configuration.load(console) : configuration.loadIfAny(console, readsDefault: true), console)
    let proven = try await invocation.call(summarizes: true, now: "no snapshot was tried") { cluster in
      release.apply(to: &cluster)
      let (store, words) = (storing.store, try CommandWords.through(through))
      guard let name else { return try await cluster.proveLatestSnapshot(store: store, through: words, etcd: etcd) }
      return try await cluster.proveSnapshot(SnapshotReference(name, store: store, through: words), etcd: etcd)
    }
    SnapshotText(console: console).show(proven.proof, of: name ?? proven.address, seconds: invocation.seconds)
  }
}
