internal import ArgumentParser

/// The user's own commands around a verb.
struct PipelineOption: ParsableArguments {
  @Option(name: .long, help: ArgumentHelp("Run the commands of this pipeline around the stages.", valueName: "name"))
  var pipeline: String?
}
