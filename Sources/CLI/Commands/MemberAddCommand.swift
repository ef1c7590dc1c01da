internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate member add NAME=ADDRESS …`.
struct MemberAddCommand: HookedCommand {
  static let configuration = CommandConfiguration(
    commandName: "add", abstract: "Adds members: each starts as a learner, and gets its vote once it has caught up.",
    discussion: """
      Several are added one at a time, so three can become five in one run. A member that does not start is removed \
      again. To finish an interrupted run, run the same command again.
      """)

  @Argument(help: "A member's name and its IP address, NAME=ADDRESS.")
  var members: [NewMember]

  @Option(
    name: .long, help: "Further keys for the host's entry in the configuration, as YAML: 'ssh: {user: core}'.")
  var entry: String?

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions
  @OptionGroup var hooks: PipelineOption
  @OptionGroup var installation: InstallationOptions

  func run() async throws {
    try await prepare("member add", installing: installation).change(execution, next: "quorate status") {
      try await $0.addMembers(members.map { $0.with(entry) })
    }
  }
}
