internal import QuorateBackups
internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate snapshot diff`: what came, went and changed between two snapshots, or since one.
struct SnapshotDiffCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "diff", abstract: "Shows which Kubernetes objects differ between two snapshots, or since one.",
    discussion: """
      First how many came (+), went (-) and changed (~), by kind and namespace, then each of them. What an object says is never \
      shown. Keys that are not those of Kubernetes' objects are listed as keys.

      With one snapshot, it is compared with the running cluster. With two, no host is reached.

      Exits with 2 when something differs and --detailed-exit-code is given.
      """)

  @Argument(help: "The earlier snapshot: a file, or s3://BUCKET/FOLDER/NAME.")
  var before: String

  @Argument(help: "The later snapshot. The default is the cluster as it is now.")
  var after: String?

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  @Option(name: .long, help: "Only objects of this namespace; may be given more than once.")
  var namespace: [String] = []

  @Option(name: .long, help: "Only objects of this kind, as kubectl names it; may be given more than once.")
  var kind: [String] = []

  @Option(name: .long, help: "What the keys of objects begin with: kube-apiserver's --etcd-prefix.")
  var prefix = "/registry"

  @Option(name: .long, help: "A program, with its arguments, that decrypts the files; a plain one is read as it is.")
  var through: String?

  @Flag(name: .long, help: "Count the differences, and do not list them.")
  var brief = false

  @Flag(name: .long, help: "Exit with status 2 when something differs.")
  var detailedExitCode = false

  func run() async throws {
    let console = outputOptions.begin("snapshot diff")
    let isStored = [before, after ?? ""].contains { SnapshotReference.parts(of: $0) != nil }
    let cluster =
      try after == nil ? configuration.load(console) : configuration.loadIfAny(console, readsDefault: isStored)
    let title = after ?? "the cluster"
    let differs = try await Invocation(cluster, console, connection).call(
      summarizes: true, now: "the snapshots were only read"
    ) { cluster in
      console.transient("reading \(before) and \(title)")
      let changes = try await cluster.compareSnapshots(
        before, after, through: try CommandWords.through(through), namespaces: namespace.separatedAtCommas,
        kinds: kind.separatedAtCommas, prefix: prefix)
      try SnapshotDifferenceText(console: console, keys: changes.keys)
        .show(changes.compared, from: before, to: title, isBrief: brief)
      return changes.counts != (0, 0, 0)
    }
    if detailedExitCode, differs { throw ExitStatus.changesDue.code }
  }
}
