internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// `quorate plan`: what would change, and why.
struct PlanCommand: ClusterCommand {
  static let configuration = CommandConfiguration(
    commandName: "plan", abstract: "Looks at the hosts and prints what apply would do; changes nothing.",
    discussion: """
      Lines begin with + for what is added, ~ for what is changed, - for what is removed, > for what is done. Hosts that get \
      the same are told once; --verbose shows each.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  @Option(name: .long, help: "Print the plan of this pipeline: one of the configuration's, or a built-in one.")
  var pipeline: String?

  @OptionGroup var stages: StageOptions

  @Flag(name: .long, help: "Show what changes inside files; secrets are never shown.")
  var diff = false

  @Option(name: .long, help: "Save the plan, to be carried out by `quorate apply --plan FILE`.")
  var out: String?

  @Flag(name: .long, help: "Exit with status 2 if there are changes, 0 if there are none.")
  var detailedExitCode = false

  @Flag(name: .long, help: "Accept that a cluster of one or two members stops while one of them is changed.")
  var acceptDowntime = false

  @OptionGroup var installation: InstallationOptions

  func run() async throws {
    let invocation = try begin("plan", connection)
    let console = invocation.console
    try await invocation.call { cluster in
      installation.apply(to: &cluster)
      cluster.acceptsDowntime = acceptDowntime
      let isWhole = stages.isWhole && pipeline == nil
      let selection = isWhole ? nil : try stages.selection(of: pipeline ?? Goal.bootstrap.rawValue, in: cluster)
      let preview = try await cluster.preview(.bootstrap, selection)
      let plan = preview.plan
      ControlPlaneText(plane: preview.controlPlane, console: console).show()
      let output = PlanOutput(
        console: console, showsDifferences: diff, showsEachHost: connection.verbose, total: "summary")
      // People read faults at the end, programs the summary.
      if console.format == .text { output.show(plan) }
      invocation.tell(plan.refusal() ?? Diagnostics(findings: plan.findings))
      if console.format == .json { output.show(plan) }
      if plan.isRefused { throw ExitStatus(ofErrorsIn: plan.findings).code }
      if let out { try cluster.saving(plan).write(to: out) }
      try ExitStatus.check(preview.nodeFailures)
      if detailedExitCode, preview.hasChanges { throw ExitStatus.changesDue.code }
    }
  }
}
