internal import ArgumentParser
internal import QuorateCore

/// `quorate member pause NAME`.
struct MemberPauseCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "pause", abstract: "Stops a member for work on its host; its data and its place in the cluster stay.",
    discussion: """
      Refused if the other members are not a quorum without it. If it leads, another member becomes the leader first. \
      `quorate member resume` starts it again, and so does `quorate apply`, with a warning.
      """)

  @Argument(help: "The member's name.")
  var name: String

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions

  func run() async throws {
    let console = outputOptions.console
    console.begin("member pause")
    let (spec, loaded) = try configuration.load(console)
    try spec.expectHost(name, console)
    try await PlanApplication.carryOut(
      "member pause", .pauseMember(name), spec: spec, loaded: loaded, console: console, connection: connection,
      execution: execution, next: "quorate member resume\(configuration.arguments) \(name)")
  }
}

/// `quorate member resume NAME`.
struct MemberResumeCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "resume", abstract: "Starts a paused member again.",
    discussion: """
      Waits until it and all other members are healthy. It starts with the files that it was stopped with: `quorate \
      apply` brings it later changes to the configuration.
      """)

  @Argument(help: "The member's name.")
  var name: String

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions

  func run() async throws {
    let console = outputOptions.console
    console.begin("member resume")
    let (spec, loaded) = try configuration.load(console)
    try spec.expectHost(name, console)
    try await PlanApplication.carryOut(
      "member resume", .resumeMember(name), spec: spec, loaded: loaded, console: console, connection: connection,
      execution: execution, next: "quorate status\(configuration.arguments)")
  }
}
