internal import QuorateBackups
internal import ArgumentParser
internal import QuorateCore

/// `quorate snapshot list`: which snapshots of the cluster there are.
struct SnapshotListCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list", abstract: "Lists the snapshots of the cluster, the latest first; reaches no host.",
    discussion: """
      Each is good (proven), unproven, refuted, damaged, doubtful, or of another cluster. Only records (FILE.json), sizes \
      and proofs are read, not the snapshots. `quorate snapshot status` and `quorate restore` take each as it is named here.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var storing: StoreOptions

  func run() async throws {
    let console = outputOptions.console
    console.begin("snapshot list")
    let (spec, loaded) = try configuration.load(console)
    do throws(RunFailure) {
      let place = try SnapshotPlace(storing.store, spec: spec, loaded: loaded)
      let found = try await place.snapshots(of: spec)
      for snapshot in found { SnapshotText(console: console).show(snapshot) }
      if found.isEmpty { console.progress("No snapshot of \(spec.name) is in \(place.address).") }
    } catch {
      ProblemReport(console: console).report(error, now: "no snapshot was looked at")
      throw ExitStatus(of: [error.code]).code
    }
  }
}
