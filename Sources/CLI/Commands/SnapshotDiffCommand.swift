internal import QuorateBackups
internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateCore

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
    let console = outputOptions.console
    console.begin("snapshot diff")
    let keys = ObjectKeys(prefix: prefix)
    let filter = ObjectFilter(namespaces: namespace.separatedAtCommas, kinds: kind.separatedAtCommas)
    var differs = false
    let cluster = after == nil ? try configuration.load(console) : nil
    let named = try cluster ?? configuration.loadIfNamed(console)
    let title = after ?? "the cluster"
    var copies = TemporarySnapshots()
    do {
      let words = try CommandWords.through(through)
      let isStored = [before, after ?? ""].contains { SnapshotPlace.parts(of: $0) != nil }
      let known = named ?? (isStored ? configuration.readDefault() : nil)
      let earlier = try await copies.path(of: before, configuration: known)
      let later: String
      if let (spec, loaded) = cluster {
        // No snapshot is taken for a mistyped name.
        _ = try SnapshotForm(of: earlier)
        later = try await copies.take(
          by: RunDriver(spec: spec, loaded: loaded, console: console, connection: connection))
      } else {
        later = try await copies.path(of: title, configuration: known)
      }
      console.transient("reading \(before) and \(title)")
      let compared = try await SnapshotComparing(through: words, keys: keys, filter: filter).compare(earlier, later)
      await copies.remove()
      differs = compared.difference.counts.total > 0
      if !filter.isEmpty, !differs, compared.difference.same == 0 { tellOfNothing(console) }
      try SnapshotDifferenceText(console: console, keys: keys).show(compared, from: before, to: title, isBrief: brief)
    } catch {
      await copies.remove()
      guard let error = error as? RunFailure else { throw error }
      ProblemReport(console: console).report(error, now: "the snapshots were only read")
      throw console.end(ExitStatus(of: [error.code]).code)
    }
    if detailedExitCode, differs { throw ExitStatus.changesDue.code }
  }

  /// That what was asked for is in neither snapshot: a mistyped name would look like "no differences".
  private func tellOfNothing(_ console: Console) {
    let wanted = kind.map { "--kind \($0)" } + namespace.map { "--namespace \($0)" }
    ProblemReport(console: console).report(
      Finding(
        .warning, code: "snapshot.no-such-objects",
        what: "neither snapshot has objects for \(wanted.joined(separator: " "))",
        fix: "check the names; `quorate snapshot diff --brief A B` without them counts by kind and namespace"))
  }
}
