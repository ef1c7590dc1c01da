internal import QuorateBackups
internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateCore

/// `quorate snapshot save`: a snapshot of one member, checked, in a file of this machine or in a store.
struct SnapshotSaveCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "save", abstract: "Takes a snapshot of the cluster's data, checks it and keeps it on this machine.",
    discussion: """
      It is streamed from one member through the transport, from a follower if there is one, and checked against \
      etcd's own checksum on the way. Until it is complete, the file is called FILE.partial. FILE.json next to it says \
      where it is from and what it contains. Only this user can read the two files.

      FILE is a name, or a folder, in which the file gets a name with the time. The default is the folder \
      ~/.local/state/quorate/snapshots/CLUSTER.

      A snapshot contains everything in etcd, including the Secrets of Kubernetes. With --through it goes through a \
      program that encrypts it, and is never on this machine's disk in plain text:

        quorate snapshot save --through 'age -r age1...' backup.db.age
        quorate snapshot save --through 'gpg --encrypt --recipient backup@example.org' backup.db.gpg

      With --store s3://BUCKET/FOLDER, or a store in the configuration, it is sent there when it is whole, and read \
      back. Only then it leaves this machine. One that the store did not take is sent by the next save.

      With one of the --keep options, older snapshots of the cluster are removed afterwards from where this one is, as \
      `quorate snapshot prune` does it.
      """)

  @Argument(help: "The file, or a folder.")
  var destination: String?

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var storing: StoreOptions

  @Option(name: .long, help: "The host whose member to ask. The default is a healthy follower.")
  var from: String?

  @Option(
    name: .long,
    help:
      "A program, with its arguments, that the snapshot goes through on its way into the file; no shell is involved.")
  var through: String?

  @OptionGroup var retention: RetentionOptions

  @Flag(name: .shortAndLong, help: "Do not ask before older snapshots are removed.")
  var yes = false

  func validate() throws {
    if destination != nil, storing.store != nil {
      throw ValidationError("Name a file or a folder, or give --store, but not both.")
    }
  }

  func run() async throws {
    let console = outputOptions.console
    console.begin("snapshot save")
    let (spec, loaded) = try configuration.load(console)
    let startedAt = Environment.now()
    let driver = try RunDriver(spec: spec, loaded: loaded, console: console, connection: connection)
    var now = "no snapshot was taken"
    do {
      let words = try CommandWords.through(through)
      try check(spec)
      // Nobody could agree at the end.
      if retention.isGiven, !yes, !Confirmation.isPossible { throw PruningDialogue.notConfirmed }
      let store = try store(spec, loaded)
      let saving = try SnapshotSaving(driver, to: try destination ?? folder(of: store, spec), through: words)
      var saved = try await driver.save(by: saving, from: from)
      if let store, store.folder == nil {
        now = "the snapshot was taken, and is on this machine: \(saved.address)"
        let sending = SnapshotSending(to: store, report: console.backupReport)
        saved = try await Interruption.cancelling { [saved] () async throws(RunFailure) in try await sending.send(saved)
        }
      }
      let text = SnapshotText(console: console)
      text.show(saved.record, path: saved.address)
      if retention.isGiven {
        now = "the snapshot was taken, and no older one was removed"
        let place = store ?? SnapshotPlace(folder: SnapshotFolder.parts(of: saved.address).folder)
        try await PruningDialogue(of: spec, in: place, by: retention.rule, after: saved, console: console)
          .carryOut(isConfirmed: yes, now: &now)
      }
      text.finish(seconds: Environment.now() - startedAt)
    } catch let failure as RunFailure where failure.subject == .connection(.cancelled) {
      driver.problems.report(.interrupted(fix: "run the same command again"), now: now)
      throw console.end(ExitStatus.interrupted.code)
    } catch { throw console.end(driver.fail(error, now: now)) }
  }

  /// The store that is named here or in the configuration; nil: none is, or the user wants a file.
  private func store(_ spec: ClusterSpec, _ loaded: LoadedConfiguration) throws(RunFailure) -> SnapshotPlace? {
    guard destination == nil, storing.store != nil || spec.snapshotStore != nil else { return nil }
    return try SnapshotPlace(storing.store, spec: spec, loaded: loaded)
  }

  /// The folder of a store on this machine, or else the cluster's own. It is made if it is missing.
  private func folder(of store: SnapshotPlace?, _ spec: ClusterSpec) throws(RunFailure) -> String {
    let folder = if let folder = store?.folder { folder } else { try SnapshotPlace.ownFolder(of: spec.name) }
    SnapshotFile.makeFolders(ConfigurationOptions.absolute(folder))
    return folder.hasSuffix("/") ? folder : folder + "/"
  }

  private func check(_ spec: ClusterSpec) throws(RunFailure) {
    guard let from, !spec.hosts.contains(where: { $0.name == from }) else { return }
    throw RunFailure(
      code: "usage.host", what: "--from names \(from), which is not a host of \(spec.name)",
      why: "its hosts are \(spec.hosts.map(\.name).joined(separator: ", "))", fix: "correct the name")
  }
}
