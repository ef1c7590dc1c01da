internal import ArgumentParser
internal import QuorateCore

/// `quorate alarms list`.
struct AlarmsListCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list", abstract: "Lists active alarms and what to do about them; exits with 1 if there is one.")

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let console = outputOptions.console
    console.begin("alarms list")
    let (spec, loaded) = try configuration.load(console)
    let driver = try RunDriver(spec: spec, loaded: loaded, console: console, connection: connection)
    do {
      let (survey, plan) = try await driver.withConnections {
        let survey = try await driver.survey(locking: false, comparingHashes: true)
        return (survey, try await driver.run.plan(.disarm, survey: survey))
      }
      driver.tell(survey.failures, now: "nothing was changed on any host")
      let alarms = plan.alarms
      for (alarm, name) in alarms {
        if console.format == .json {
          console.result(
            JSONLine("alarm", [("kind", .string(alarm.kind.rawValue)), ("member", .string(name))]).text)
        } else {
          console.result("  \(alarm.kind.rawValue.padded(to: 10)) \(name)")
        }
      }
      let findings = survey.notFounded(spec).map { [$0] } ?? plan.findings.filter { $0.subject == .alarmCause }
      let causes = findings.filter { $0.severity == .error }
      if console.format == .text, alarms.isEmpty, causes.isEmpty { console.result("  no active alarm") }
      driver.tell(findings)
      if console.format == .json {
        console.result(
          JSONLine("summary", [("alarms", .integer(alarms.count)), ("causesStand", .boolean(!causes.isEmpty))]).text)
      } else if !alarms.isEmpty, causes.isEmpty {
        let state = findings.isEmpty ? "The causes are gone." : "The larger quota removes the causes."
        console.progress("\(state) Next: quorate alarms disarm\(configuration.arguments)")
      }
      if !survey.failures.isEmpty { throw ExitStatus(of: survey.failures.map(\.code)).code }
      if !alarms.isEmpty || !causes.isEmpty { throw ExitStatus.failed.code }
    } catch { throw driver.fail(error, now: "nothing was changed on any host") }
  }
}

extension Plan {
  /// The alarms that it ends, each with its member.
  fileprivate var alarms: [(EtcdAlarm, String)] {
    stages.flatMap(\.hosts).flatMap(\.steps).compactMap { step in
      if case .etcd(.disarm(let alarm, let name)) = step { (alarm, name) } else { nil }
    }
  }
}
