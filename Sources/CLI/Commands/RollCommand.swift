internal import ArgumentParser
internal import QuorateBundle

/// `quorate roll -- COMMAND`.
struct RollCommand: ChangingCommand {
  static let configuration = CommandConfiguration(
    commandName: "roll", abstract: "Runs a command on each host, one at a time, and reboots it if asked.",
    usage: "quorate roll [--reboot] [<options>] -- <command> ...",
    discussion: """
      A host has its turn while the others are a healthy quorum, and the leader comes last. The next turn begins when \
      the member serves and has caught up. The roll stops at the first failure; the same command continues with the \
      hosts that are left. Paused members stay paused.

      To patch the hosts: quorate roll --reboot -- apt-get -y upgrade
      """)

  @Flag(name: .long, help: "Reboot each host after the command, and wait until it is back.")
  var reboot = false

  @Option(
    name: .long, parsing: .upToNextOption,
    help: ArgumentHelp("Only on these hosts, separated by spaces or commas.", valueName: "host"))
  var hosts: [String] = []

  @Option(
    name: .long, help: ArgumentHelp("How long the command may take on a host. The default is 30m.", valueName: "time"))
  var timeout: SecondsArgument?

  @Flag(name: .long, help: "Start over, although an unfinished roll of this command is done with some hosts.")
  var again = false

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions

  @Argument(parsing: .postTerminator, help: "The program and its arguments; no shell reads them.")
  var command: [String] = []

  func validate() throws {
    if command.isEmpty, !reboot { throw ValidationError("Write a command after --, or give --reboot.") }
    if let timeout, !(1...86_400).contains(timeout.seconds) { throw ValidationError("--timeout takes 1s to 24h.") }
  }

  func run() async throws {
    var request = RollRequest(command: command, reboots: reboot, hosts: hosts.isEmpty ? nil : hosts.separatedAtCommas)
    request.startsOver = again
    if let timeout { request.timeoutSeconds = Int(timeout.seconds) }
    try await perform("roll", .roll(request))
  }
}
