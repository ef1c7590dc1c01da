internal import ArgumentParser

/// How a plan is carried out.
struct ExecutionOptions: ParsableArguments {
  @Flag(name: .shortAndLong, help: "Do not ask.")
  var yes = false

  @Flag(name: .long, help: "Show what changes inside files; secrets are never shown.")
  var diff = false

  @Flag(name: .long, help: "Accept that a cluster of one or two members stops while one of them is changed.")
  var acceptDowntime = false

  @Flag(name: .long, help: "Skip the snapshot before data or membership is changed.")
  var noBackup = false

  @Flag(name: .long, help: "Print the plan, and change nothing.")
  var dryRun = false

  @Option(name: .long, help: ArgumentHelp("Like --dry-run, and save the plan.", valueName: "file"))
  var out: String?

  @Option(
    name: .long,
    help: ArgumentHelp("Carry out a plan that was saved with --out; refused if it is out of date.", valueName: "file"))
  var plan: String?

  /// Whether the command ends when the plan is made.
  var onlyPlans: Bool { dryRun || out != nil }

  func validate() throws {
    if plan != nil, out != nil { throw ValidationError("--out saves a plan, and --plan carries one out: give one.") }
  }
}
