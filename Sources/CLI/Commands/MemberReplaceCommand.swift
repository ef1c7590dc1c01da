internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateCore

/// `quorate member replace OLD NEW=ADDRESS`.
struct MemberReplaceCommand: AsyncParsableCommand {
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
  var new: NamedAddress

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
    console.begin("member replace")
    let (spec, loaded) = try configuration.load(console)
    guard old != new.name else {
      ProblemReport(console: console).report(
        RunFailure(
          code: "usage.same-name", what: "a member cannot be replaced by one with the same name",
          why: "two members with one name cannot be told apart while both exist",
          fix: "give the new member another name; if the host was reinstalled, correct its address in the "
            + "configuration, and quorate apply repairs the member"),
        now: "nothing was done")
      throw ExitStatus.usage.code
    }
    let isThere = try new.isAmong(spec.hosts, console)
    let isOldThere = spec.hosts.contains { $0.name == old }
    // If it was removed from the configuration before, an even number of hosts remains.
    if !isOldThere, !isThere, !spec.hosts.count.isMultiple(of: 2), !spec.allowEvenMembers {
      try spec.expectHost(old, console)
    }
    let changes: [HostListEdit.Change] =
      switch (isOldThere, isThere) {
      case (true, false): [.replace(name: old, by: new.name, entry: new.text(with: entry))]
      case (true, true): [.remove(name: old)]
      case (false, false): [.add(name: new.name, entry: new.text(with: entry))]
      case (false, true): []
      }
    var edit = try MemberEdit(changes, of: configuration, loaded, console)
    edit.spec.installation = installation.source(besides: spec.installation)
    try await PlanApplication.carryOut(
      "member replace", .replaceMember(old, with: new.name), edit: edit, console: console, connection: connection,
      execution: execution, next: "quorate status\(configuration.arguments)")
  }
}
