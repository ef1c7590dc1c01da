internal import ArgumentParser
internal import QuorateBundle

/// `quorate member rebuild NAME`.
struct MemberRebuildCommand: ChangingCommand {
  static let configuration = CommandConfiguration(
    commandName: "rebuild", abstract: "Rebuilds a damaged member from the data of the others.",
    discussion: """
      The member is stopped and removed from the cluster, and its data is kept next to where it was. Then it joins \
      again as a learner, and gets its vote once it has caught up. Refused if the other members are not a quorum: then \
      restore the cluster with quorate restore. To finish an interrupted run, run the same command again.
      """)

  @Argument(help: "The member's name.")
  var name: String

  @Flag(name: .long, help: "Rebuild the member even if it is healthy.")
  var evenIfHealthy = false

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions

  func run() async throws {
    try await perform("member rebuild", .rebuildMember(RebuildRequest(host: name, evenIfHealthy: evenIfHealthy)))
  }
}
