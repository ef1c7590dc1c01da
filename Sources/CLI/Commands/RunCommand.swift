internal import ArgumentParser
internal import QuorateBundle

/// `quorate run NAME`: a pipeline.
struct RunCommand: ChangingCommand {
  static let configuration = CommandConfiguration(
    commandName: "run", abstract: "Carries out a pipeline: chosen stages, with commands of your own in between.",
    usage: "quorate run <name> [<options>]",
    discussion: """
      Pipelines come from the configuration, and there is a built-in one for each goal (`quorate pipelines`). Stages \
      keep their order. A stage is refused if work that must come before it is left out. `quorate plan --pipeline \
      NAME` prints what would be done.
      """)

  @Argument(help: "The pipeline's name.")
  var name = ""

  @OptionGroup var stages: StageOptions
  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions

  mutating func validate() throws {
    // In `--hosts a,b NAME`, the option has taken the name.
    if name.isEmpty, stages.hosts.count > 1 { name = stages.hosts.removeLast() }
    if name.isEmpty { throw ValidationError("Missing expected argument '<name>'") }
    if execution.plan != nil { throw ValidationError("A saved plan knows its pipeline: use quorate apply --plan.") }
  }

  func run() async throws {
    try await prepare("run", journaled: "run \(name)").change(execution, next: "quorate status") {
      try await $0.apply(try stages.selection(of: name, in: $0))
    }
  }
}
