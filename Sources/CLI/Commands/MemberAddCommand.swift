internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateCore

/// `quorate member add NAME=ADDRESS …`.
struct MemberAddCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "add", abstract: "Adds members: each starts as a learner, and gets its vote once it has caught up.",
    discussion: """
      Several are added one at a time, so three can become five in one run. A member that does not start is removed \
      again. To finish an interrupted run, run the same command again.
      """)

  @Argument(help: "A member's name and its IP address, NAME=ADDRESS.")
  var members: [NamedAddress]

  @Option(
    name: .long, help: "Further keys for the host's entry in the configuration, as YAML: 'ssh: {user: core}'.")
  var entry: String?

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var execution: ExecutionOptions
  @OptionGroup var installation: InstallationOptions

  func run() async throws {
    let console = outputOptions.console
    console.begin("member add")
    let (spec, loaded) = try configuration.load(console)
    let new = try members.filter { try !$0.isAmong(spec.hosts, console) }
    var edit = try MemberEdit(
      new.map { .add(name: $0.name, entry: $0.text(with: entry)) }, of: configuration, loaded, console)
    edit.spec.installation = installation.source(besides: spec.installation)
    try await PlanApplication.carryOut(
      "member add", .addMember(members.map(\.name)), edit: edit, console: console, connection: connection,
      execution: execution, next: "quorate status\(configuration.arguments)")
  }
}
