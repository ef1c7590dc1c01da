internal import ArgumentParser
internal import QuorateBundle

/// `quorate defrag`.
struct DefragCommand: HookedCommand {
  static let configuration = CommandConfiguration(
    commandName: "defrag", abstract: "Frees unused space in the members' databases, one member at a time.",
    discussion: """
      A member does not serve while it is defragmented: each waits until the others are a healthy quorum, and the \
      leader comes last, after transferring leadership. It also works while an alarm is active, because that is how \
      space is freed. Dead members are skipped. If no further member may fail, the cluster stops during each \
      defragmentation, and --accept-downtime is needed.

      Requests to a running member wait until it is done. So a member with more than 32 MiB in use is stopped, \
      defragmented offline, and started again, while its clients use the others.
      """)

  @Argument(help: "The members. The default is all of them.")
  var names: [String] = []

  @Flag(name: .long, help: "First drop the history of all keys, which frees the space that it uses.")
  var compact = false

  enum Way: EnumerableFlag {
    case offline, online

    static func help(for way: Way) -> ArgumentHelp? {
      way == .offline ? "Stop each member for it, however small its database is." : "Keep every member running."
    }
  }

  @Flag var way: Way?

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions
  @OptionGroup var hooks: PipelineOption

  func run() async throws {
    let request = way.map { PlanRequest.defragmenting(names, compacting: compact, offline: $0 == .offline) }
    try await perform("defrag", request ?? .defragment(names, compacting: compact))
  }
}
