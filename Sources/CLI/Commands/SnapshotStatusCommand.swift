internal import QuorateBackups
internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateCore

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
    let console = outputOptions.console
    console.begin("snapshot status")
    let named = try configuration.loadIfNamed(console)
    do throws(RunFailure) {
      let input = try SnapshotInput.find(file, in: storing.store, through: through) {
        named ?? configuration.readDefault()
      }
      let checked = try await input.check()
      let liveKeys = try await input.liveKeys(of: checked)
      guard console.format == .text else {
        let fields = checked.record.map(SnapshotText.fields)
        console.result(
          JSONLine(
            "snapshot",
            [("file", .string(file)), ("whole", .boolean(true))]
              + (fields ?? SnapshotText.fields(checked.contents, checked.snapshot)) + [
                ("liveKeys", .integer(Int(liveKeys)))
              ]
          ).text)
        return
      }
      SnapshotText(console: console).show(checked.contents, checked.snapshot, liveKeys: liveKeys)
      let version = checked.contents.clusterVersion.map { "etcd \($0)" } ?? "an unknown version"
      console.result("  cluster   \(version), members \(checked.contents.members.map(\.name).joined(separator: ", "))")
      if let record = checked.record {
        console.result("  taken     \(record.takenAt) from \(record.member) of \(record.cluster) (\(record.clusterID))")
        if let behind = record.behindFinding { ProblemReport(console: console).report(behind) }
      }
    } catch {
      ProblemReport(console: console).report(error, now: "\(file) cannot be restored as it is")
      throw ExitStatus(of: [error.code]).code
    }
  }
}
