internal import ArgumentParser
internal import QuorateBundle

/// `quorate member pause NAME`.
struct MemberPauseCommand: ChangingCommand {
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
    try await perform("member pause", .pauseMember(name), next: "quorate member resume \(name)")
  }
}

/// `quorate member resume NAME`.
struct MemberResumeCommand: ChangingCommand {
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

  func run() async throws { try await perform("member resume", .resumeMember(name)) }
}
