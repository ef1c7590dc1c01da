internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate apply`: plan, ask, carry out, verify.
struct ApplyCommand: ChangingCommand {
  static let configuration = CommandConfiguration(
    commandName: "apply", abstract: "Makes the cluster match the configuration.",
    discussion: """
      Looks at the hosts, prints the plan, asks, carries it out and looks again. A second run changes nothing. After an \
      interruption, run it again: it does what is missing.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  @OptionGroup var execution: ExecutionOptions
  @OptionGroup var installation: InstallationOptions

  func run() async throws {
    var invocation = try execution.plan.map(prepare(saved:)) ?? prepare("apply")
    installation.apply(to: &invocation.cluster)
    // Another plan follows this one, and should be read first.
    let next = invocation.cluster.savedPlan?.onlyResumes == true ? "quorate plan" : "quorate status"
    try await invocation.change(execution, next: next) { try await $0.apply() }
  }

  private func prepare(saved path: String) throws -> Invocation {
    let console = outputOptions.begin("apply")
    // Until the plan says what it was made from.
    console.names(configuration.reference)
    do {
      let given = configuration.reference
      let folder = ThisMachine.absolute(given.file).split(separator: "/").dropLast().map { "/" + $0 }.joined()
      let saved = try SavedPlan.read(path).movedIfGone(to: folder)
      try saved.checkIsMade(from: configuration.namedReference)
      ProblemReport(console: console).reportUnused(given.file == "-" ? ["-f -"] : [], with: "--plan")
      try saved.checkInstalls(from: installation.source(besides: saved.plan.spec.installation))
      if let planned = saved.configuration { console.names(planned.seen(from: ThisMachine.workingFolder)) }
      let cluster = try ManagedCluster(
        execution.noBackup ? saved.withoutSnapshot : saved, finder: PluginOptions([]).finder())
      return Invocation(
        cluster, console, connection, journaled: execution.dryRun ? nil : "apply", showsDifferences: execution.diff)
    } catch { throw ProblemReport(console: console).report(error) }
  }
}
