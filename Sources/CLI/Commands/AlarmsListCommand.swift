internal import ArgumentParser
internal import QuorateBundle

/// `quorate alarms list`.
struct AlarmsListCommand: ClusterCommand {
  static let configuration = CommandConfiguration(
    commandName: "list", abstract: "Lists active alarms and what to do about them; exits with 1 if there is one.")

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let invocation = try begin("alarms list", connection)
    let console = invocation.console
    let report = try await invocation.call { try await $0.alarms() }
    let (alarms, causesStand) = (report.alarms, report.findings.hasErrors)
    invocation.tell([], report.failures, now: ClusterProblem.nothingChanged)
    for (alarm, name) in alarms {
      if console.format == .json {
        console.object("alarm", [("kind", .string(alarm.kind.rawValue)), ("member", .string(name))])
      } else {
        console.result("  \(alarm.kind.rawValue.padded(to: 10)) \(name)")
      }
    }
    if console.format == .text, alarms.isEmpty, !causesStand { console.result("  no active alarm") }
    invocation.tell(report.findings)
    if console.format == .json {
      console.object("summary", [("alarms", .integer(alarms.count)), ("causesStand", .boolean(causesStand))])
    } else if !alarms.isEmpty, !causesStand {
      let state = report.findings.isEmpty ? "The causes are gone." : "The larger quota removes the causes."
      console.progress("\(state) Next: quorate alarms disarm\(configuration.arguments)")
    }
    try ExitStatus.check(report.failures)
    if !alarms.isEmpty || causesStand { throw ExitStatus.failed.code }
  }
}
