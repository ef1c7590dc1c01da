internal import ArgumentParser
internal import QuorateCore

/// `quorate diff`: what on the hosts differs from the configuration.
struct DiffCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "diff", abstract: "Shows what on the hosts differs from the configuration; changes nothing.",
    discussion: """
      Files, certificates, units, manifests and what runs, host by host; lines that begin with - are on the host, \
      lines with + are wanted. Exits with 2 if something differs, with 0 if nothing does and the members are healthy.
      """)

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  @Flag(name: .long, help: "List what differs, without its content.")
  var brief = false

  func run() async throws {
    let console = outputOptions.console
    console.begin("diff")
    let (spec, loaded) = try configuration.load(console)
    let driver = try RunDriver(spec: spec, loaded: loaded, console: console, connection: connection)
    do {
      let (survey, found, plane, trouble) = try await driver.withConnections {
        let survey = try await driver.survey(locking: false)
        let found = try await driver.run.drift(survey)
        let isClean =
          found.drift.isEmpty && survey.failures.isEmpty && !found.findings.contains { $0.severity == .error }
        let trouble = isClean ? await driver.trouble(survey) : nil
        return (survey, found, try await driver.run.controlPlane(in: survey), trouble)
      }
      let (drift, failures) = (found.drift + plane.drift, survey.failures + plane.relevantFailures)
      for host in spec.hosts + spec.controlPlane { show(drift.filter { $0.host == host.name }, of: host, console) }
      ControlPlaneText(plane: plane, console: console).show()
      driver.tell(found.findings + plane.faults + plane.openChanges + plane.notes)
      driver.tell(survey.failures + plane.failures, now: "nothing was changed on any host")
      let errors = found.findings.filter { $0.severity == .error }
      summarize(
        drift, spec, console, isComplete: failures.isEmpty && errors.isEmpty,
        isHealthy: trouble == nil && plane.isHealthy)
      if !failures.isEmpty { throw ExitStatus(of: failures.map(\.code)).code }
      if !drift.isEmpty { throw ExitStatus.changesDue.code }
      if !errors.isEmpty { throw ExitStatus(of: errors.map(\.code)).code }
      if let trouble { driver.tell(trouble.findings, now: "nothing was changed on any host") }
      if trouble != nil || !plane.isHealthy { throw ExitStatus.failed.code }
    } catch { throw driver.fail(error, now: "nothing was changed on any host") }
  }

  private func show(_ drift: [Drift], of host: HostSpec, _ console: Console) {
    guard !drift.isEmpty else { return }
    if console.format == .text { console.result(console.styled(host.name, .bold) + "  \(host.address)") }
    for item in drift {
      let lines = brief ? [] : item.change.map { $0.isAddition ? [] : ContentDifference($0).lines } ?? []
      guard console.format == .text else {
        console.result(
          JSONLine(
            "drift",
            [
              ("host", .string(item.host)), ("kind", .string(item.kind.rawValue)), ("path", .optional(item.path)),
              ("differences", .strings(item.differences)), ("lines", .strings(lines)),
            ]
          ).text)
        continue
      }
      let what = [item.path, item.differences.joined(separator: "; ")].compactMap(\.self).joined(separator: "  ")
      console.result("  \(item.kind.rawValue.padded(to: 11)) \(what)")
      for line in lines { console.result("                \(coloured(line, console))") }
    }
  }

  private func coloured(_ line: String, _ console: Console) -> String {
    line.hasPrefix("+") ? console.styled(line, .green) : line.hasPrefix("-") ? console.styled(line, .red) : line
  }

  private func summarize(
    _ drift: [Drift], _ spec: ClusterSpec, _ console: Console, isComplete: Bool, isHealthy: Bool
  ) {
    let hosts = Set(drift.map(\.host)).count
    guard console.format == .text else {
      console.result(
        JSONLine(
          "summary",
          [
            ("cluster", .string(spec.name)), ("drift", .integer(drift.count)), ("hosts", .integer(hosts)),
            ("complete", .boolean(isComplete)),
          ]
        ).text)
      return
    }
    let count = spec.hosts.count + spec.controlPlane.count
    let all = count == 1 ? "1 host" : "\(count) hosts"
    let things = drift.count == 1 ? "1 thing differs" : "\(drift.count) things differ"
    console.result(
      drift.isEmpty
        ? !isHealthy
          ? "No drift, but the cluster is not healthy."
          : isComplete
            ? "No drift: \(spec.name) is as the configuration describes it." : "No drift in what could be compared."
        : "Drift: \(things) from the configuration, on \(hosts) of \(all).")
  }
}
