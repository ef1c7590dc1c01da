internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateCore

/// `quorate plan`: what would change, and why.
struct PlanCommand: AsyncParsableCommand {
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
    let console = outputOptions.console
    console.begin("plan")
    var (spec, loaded) = try configuration.load(console)
    spec.installation = installation.source(besides: spec.installation)
    let selection =
      try stages.isWhole && pipeline == nil
      ? nil : stages.selection(of: pipeline ?? Goal.bootstrap.rawValue, spec, loaded, console)
    let driver = try RunDriver(
      spec: spec, loaded: loaded, console: console, connection: connection, acceptsDowntime: acceptDowntime,
      for: .bootstrap)
    do {
      let (made, plane) = try await driver.withConnections {
        let survey = try await driver.run.lookingAtControlPlane(try await driver.survey(locking: false))
        let plan = await driver.judged(try await driver.plan(.bootstrap, selection, survey: survey), survey)
        return (plan, try await driver.run.controlPlane(in: survey))
      }
      // Like the members' faults, those of the API servers count if the plan has nothing that could mend them.
      let isJudged = made.isEmpty && made.looksAtHealth && !made.isRefused
      var plan = made
      if isJudged { plan.findings += plane.faults }
      ControlPlaneText(plane: plane, console: console).show()
      let output = PlanOutput(
        console: console, showsDifferences: diff, showsEachHost: connection.verbose, total: "summary")
      // People read faults at the end, programs the summary.
      if console.format == .text { output.show(plan) }
      let refusal = driver.report(findingsOf: plan)
      if console.format == .json { output.show(plan) }
      if let refusal { throw refusal }
      if let out {
        try SavedPlan(plan, baseFolder: loaded.baseFolder, configuration: configuration.fullReference).write(to: out)
      }
      if isJudged, !plane.relevantFailures.isEmpty { throw ExitStatus(of: plane.failures.map(\.code)).code }
      if detailedExitCode, plan.hasChanges || !plane.openChanges.isEmpty { throw ExitStatus.changesDue.code }
    } catch { throw driver.fail(error, now: "nothing was changed on any host") }
  }
}

/// A plan on the screen, or as objects.
struct PlanOutput {
  let console: Console
  let showsDifferences: Bool
  /// Whether every host is shown separately, even those that get the same changes.
  let showsEachHost: Bool
  /// The type of the last object.
  let total: String

  func show(_ plan: Plan) {
    // Without an answer from every host there is no plan, only findings.
    if plan.isRefused, !plan.hasChanges, console.format == .text { return }
    guard console.format == .json else {
      let text = PlanText(
        plan: plan, console: console, showsDifferences: showsDifferences, showsEachHost: showsEachHost)
      for line in text.lines() { console.result(line) }
      return
    }
    for stage in plan.stages {
      for host in stage.hosts {
        for step in host.steps.flatMap(\.parts) {
          console.result(
            JSONLine(
              "planned",
              [
                ("stage", .string(stage.id.rawValue)), ("host", .string(host.host)), ("action", .string(step.action)),
                ("summary", .string(step.summary)), ("path", .optional(step.path)), ("reasons", .strings(step.reasons)),
              ]
            ).text)
        }
      }
    }
    let counts = PlanCounts(plan)
    console.result(
      JSONLine(
        total,
        [
          ("cluster", .string(plan.spec.name)), ("token", .string(plan.token)),
          ("kubernetesVersion", .optional(plan.spec.kubernetesVersion.map { "v\($0)" })),
          ("kubernetesVersionFrom", .string(plan.spec.versionSource.rawValue)),
          ("add", .integer(counts.additions)),
          ("change", .integer(counts.changes)), ("remove", .integer(counts.removals)),
          ("certificates", .integer(counts.certificates)),
          ("hosts", .integer(counts.hosts)), ("refused", .boolean(plan.isRefused)),
          ("leftOut", .strings(plan.leftOut.map(\.id.rawValue))),
        ]
      ).text)
  }
}

extension Step {
  /// What is listed by itself: each object that is put back, or the step.
  fileprivate var parts: [Step] {
    if case .etcd(.putBack(let keys)) = self { keys.map { .etcd(.putBack([$0])) } } else { [self] }
  }

  /// The kind of step, for programs.
  var action: String {
    switch self {
    case .install: "install"
    case .makeFolder: "make-folder"
    case .write(let change): change.isAddition ? "add" : "change"
    case .setAttributes: "set-attributes"
    case .resumeStaged: "resume"
    case .discardStaged: "discard"
    case .remove: "remove"
    case .execute: "execute"
    case .run: "run"
    case .runHere: "run-here"
    case .awaitHealth: "await-health"
    case .awaitServed: "await-served"
    case .awaitTrust: "await-trust"
    case .etcd: "etcd"
    case .receive: "receive"
    }
  }

  /// The path that the step is about.
  var path: String? {
    switch self {
    case .makeFolder(let path, _, _), .setAttributes(let path, _, _, _, _), .resumeStaged(let path),
      .discardStaged(let path), .remove(let path, _, _):
      path
    case .write(let change): change.file.path
    case .awaitServed(_, let certificate): certificate
    case .awaitTrust(_, let authorities): authorities
    case .receive(let upload): upload.path
    case .install, .execute, .run, .runHere, .awaitHealth, .etcd: nil
    }
  }

  /// Why it is done.
  var reasons: [String] {
    switch self {
    case .install(let item): ["from \(item.origin)"]
    case .write(let change): change.reasons
    case .setAttributes(_, _, _, _, let reasons), .remove(_, _, let reasons): reasons
    default: []
    }
  }
}
