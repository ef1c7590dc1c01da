internal import ArgumentParser
internal import QuorateBundle

/// `quorate show FILE`.
struct ShowCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "show", abstract: "Prints a saved plan; needs no configuration, and reaches no host.")

  @Argument(help: "A plan that was saved with --out.")
  var file: String

  @Flag(name: .long, help: "Show what changes inside files; secrets are never shown.")
  var diff = false

  @OptionGroup var outputOptions: OutputOptions

  func run() throws {
    let console = outputOptions.begin("show")
    let problems = ProblemReport(console: console)
    let plan: Plan
    do { plan = try SavedPlan.read(file).plan } catch { throw console.end(problems.report(error)) }
    console.progress("A plan for \(plan.goal.rawValue), made at \(plan.madeAt.text).")
    // People read warnings at the end, programs the summary.
    if console.format == .json { problems.report(plan.findings) }
    PlanOutput(console: console, showsDifferences: diff, showsEachHost: false, total: "summary").show(plan)
    if console.format == .text { problems.report(plan.findings) }
  }
}
