internal import ArgumentParser
internal import QuorateBundle

/// `quorate alarms disarm`.
struct AlarmsDisarmCommand: ChangingCommand {
  static let configuration = CommandConfiguration(
    commandName: "disarm", abstract: "Clears all active alarms; refused while the cause of one remains.",
    discussion: """
      If the configuration gives the members a larger quota-backend-bytes than they run with, and changes nothing else \
      about them, they are first restarted with it, one at a time: that removes the cause of NOSPACE. Dead members \
      keep no alarm active as long as the others are a quorum. If no further member may fail, restarting one needs \
      --accept-downtime.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions

  func run() async throws { try await perform("alarms disarm", .disarm, next: "quorate health") }
}
