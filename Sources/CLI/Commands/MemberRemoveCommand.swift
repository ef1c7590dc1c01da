internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate member remove NAME …`.
struct MemberRemoveCommand: HookedCommand {
  static let configuration = CommandConfiguration(
    commandName: "remove", abstract: "Removes members from the cluster; their data stays on their hosts.",
    discussion: """
      Refused if the remaining members would not be a quorum. A member that serves is stopped, and its data is kept \
      next to where it was; one that is down is only removed from the cluster's list.
      """)

  @Argument(help: "The member's name.")
  var names: [String]

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions
  @OptionGroup var hooks: PipelineOption

  func run() async throws {
    try await prepare("member remove").change(execution, next: "quorate status") { try await $0.removeMembers(names) }
  }
}
