internal import QuorateBackups
internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate snapshot save`: a snapshot of one member, checked, in a file of this machine or in a store.
struct SnapshotSaveCommand: ClusterCommand {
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
    let invocation = try begin("snapshot save", connection)
    let console = invocation.console
    try await invocation.call(summarizes: true, now: "no snapshot was taken") { cluster in
      let words = try CommandWords.through(through)
      // Nobody could agree at the end.
      if retention.isGiven, !yes, !Confirmation.isPossible { throw Confirmation.pruningRefused }
      let new = try await cluster.saveSnapshot(to: destination, store: storing.store, from: from, through: words)
      SnapshotText(console: console).show(new.record, path: new.address)
      guard retention.isGiven else { return }
      cluster.approve = Confirmation(console, cluster: cluster.spec.name, yes: yes).approve
      PruningText(console: console).show(try await cluster.pruneSnapshots(keeping: retention.rule, after: new))
    }
    SnapshotText(console: console).finish(seconds: invocation.seconds)
  }
}
