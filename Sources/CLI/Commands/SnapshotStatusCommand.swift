internal import QuorateBackups
internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate snapshot status`: is a file a whole snapshot, and what does it hold.
struct SnapshotStatusCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status", abstract: "Checks a snapshot and says what it contains; reaches no host.",
    discussion: """
      The whole file is read and compared with the checksum at its end, and with its record, FILE.json, if there is \
      one. Hash, revision and size are those that `etcdutl snapshot status` prints. `keys` are those that a client finds; \
      `entries` also counts their history and etcd's own data. Exits with 1 if it cannot be restored.

        quorate snapshot status backup.db
        quorate snapshot status --through 'age -d -i key.txt' backup.db.age

      One in a store is read from there, and does not touch this machine's disk. The configuration, if there is one, says how the \
      store is reached.
      """)

  @Argument(help: "The snapshot: a file, s3://BUCKET/FOLDER/NAME, or a name in the store.")
  var file: String

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var storing: StoreOptions

  @Option(name: .long, help: "A program, with its arguments, that decrypts the file.")
  var through: String?

  func run() async throws {
    let console = outputOptions.begin("snapshot status")
    var snapshot = SnapshotReference(file, store: storing.store)
    let invocation = Invocation(try configuration.loadIfAny(console, readsDefault: snapshot.needsStore), console)
    let whole = try await invocation.call(now: "\(file) was not read") { cluster in
      snapshot.through = try CommandWords.through(through)
      return try await cluster.checkSnapshot(snapshot)
    }
    guard console.format == .text else {
      let fields = whole.record.map(SnapshotText.fields) ?? SnapshotText.fields(whole.contents, whole.snapshot)
      return console.object(
        "snapshot",
        [("file", .string(file)), ("whole", .boolean(true))] + fields + [("liveKeys", .integer(Int(whole.liveKeys)))])
    }
    SnapshotText(console: console).show(whole.contents, whole.snapshot, liveKeys: whole.liveKeys)
    let version = whole.contents.clusterVersion.map { "etcd \($0)" } ?? "an unknown version"
    console.result("  cluster   \(version), members \(whole.contents.members.map(\.name).joined(separator: ", "))")
    guard let record = whole.record else { return }
    console.result("  taken     \(record.takenAt) from \(record.member) of \(record.cluster) (\(record.clusterID))")
    if let behind = record.behindFinding { ProblemReport(console: console).report(behind) }
  }
}
