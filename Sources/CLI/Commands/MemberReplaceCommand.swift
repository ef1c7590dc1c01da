internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate member replace OLD NEW=ADDRESS`.
struct MemberReplaceCommand: HookedCommand {
  static let configuration = CommandConfiguration(
    commandName: "replace", abstract: "Replaces one member with another.",
    discussion: """
      If OLD is down, it is removed first, then NEW is added. If OLD is serving, NEW is added first and OLD is removed \
      last, so the cluster never gets smaller. A host that was reinstalled under its old name is not another member: \
      quorate apply repairs it, at the address in the configuration.
      """)

  @Argument(help: "The member to remove.")
  var old: String

  @Argument(help: "The member to add, NAME=ADDRESS.")
  var new: NewMember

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
    try await prepare("member replace", installing: installation).change(execution, next: "quorate status") {
      try await $0.replaceMember(old, with: new.with(entry))
    }
  }
}
