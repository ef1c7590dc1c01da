internal import ArgumentParser
internal import QuorateBundle

/// `quorate member move-leader [NAME]`.
struct MemberMoveLeaderCommand: ChangingCommand {
  static let configuration = CommandConfiguration(
    commandName: "move-leader", abstract: "Makes another member the leader.",
    discussion: """
      Do this before you reboot a host, so that the cluster needs no election. Nothing is done if NAME already leads.
      """)

  @Argument(help: "The member that should lead. The default is any member except the current leader.")
  var name: String?

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions

  func run() async throws { try await perform("member move-leader", .moveLeader(to: name)) }
}
