internal import ArgumentParser
internal import QuorateBundle
internal import QuorateConfiguration
internal import QuoratePluginDirectory

/// `quorate validate`: every finding about the configuration, at once.
struct ValidateCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "validate", abstract: "Checks the configuration and prints every finding; reaches no host.")

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let console = outputOptions.begin("validate")
    let finder = configuration.plugins.finder(of: configuration.file)
    let loaded = finder.read(configuration.reference)
    let problems = ProblemReport(console: console)
    // Why there is no cluster is among the findings.
    let cluster = try? ManagedCluster(loaded, configuration.reference, finder)
    let findings = loaded.findings + (await cluster?.validate() ?? [])
    for finding in findings { problems.report(finding) }
    let errors = findings.filter { $0.severity == .error }.count
    let isValid = errors == 0 && loaded.spec != nil
    if console.format == .json {
      console.object("summary", [("valid", .boolean(isValid)), ("errors", .integer(errors))])
    } else if let spec = loaded.spec, isValid {
      let hosts = spec.hosts.count == 1 ? "1 host" : "\(spec.hosts.count) hosts"
      console.result("\(configuration.reference.title) is valid: \(spec.name), \(hosts).")
    } else {
      console.complaint("\(errors == 1 ? "1 error" : "\(errors) errors") in \(configuration.reference.title).")
    }
    if !isValid { throw ExitStatus.configuration.code }
  }
}
