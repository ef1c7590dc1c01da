internal import ArgumentParser
internal import QuorateBundle

/// `quorate diff`: what on the hosts differs from the configuration.
struct DiffCommand: ClusterCommand {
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
    let invocation = try begin("diff", connection)
    let (console, spec) = (invocation.console, invocation.cluster.spec)
    let report = try await invocation.call { try await $0.drift() }
    let (drift, plane) = (report.drift, report.controlPlane)
    for host in spec.hosts + spec.controlPlane { show(drift.filter { $0.host == host.name }, of: host, console) }
    ControlPlaneText(plane: plane, console: console).show()
    invocation.tell(report.findings)
    invocation.tell(
      [], report.failures + plane.failures.filter { !report.failures.contains($0) }, now: ClusterProblem.nothingChanged)
    summarize(report, spec, console)
    if drift.isEmpty, report.isComplete { invocation.tell(report.memberFaults, now: ClusterProblem.nothingChanged) }
    try ExitStatus.check(report)
  }

  private func show(_ drift: [Drift], of host: HostSpec, _ console: Console) {
    guard !drift.isEmpty else { return }
    if console.format == .text { console.result(console.styled(host.name, .bold) + "  \(host.address)") }
    for item in drift {
      let lines = brief ? [] : item.change.map { $0.isAddition ? [] : ContentDifference($0).lines } ?? []
      guard console.format == .text else {
        console.object(
          "drift",
          [
            ("host", .string(item.host)), ("kind", .string(item.kind.rawValue)), ("path", .optional(item.path)),
            ("differences", .strings(item.differences)), ("lines", .strings(lines)),
          ])
        continue
      }
      let what = [item.path, item.differences.joined(separator: "; ")].compactMap(\.self).joined(separator: "  ")
      console.result("  \(item.kind.rawValue.padded(to: 11)) \(what)", hanging: 14)
      for line in lines { console.result("                \(coloured(line, console))") }
    }
  }

  private func coloured(_ line: String, _ console: Console) -> String {
    line.hasPrefix("+") ? console.styled(line, .green) : line.hasPrefix("-") ? console.styled(line, .red) : line
  }

  private func summarize(_ report: DriftReport, _ spec: ClusterSpec, _ console: Console) {
    guard console.format == .text else { return console.result(report.summary(cluster: spec.name).text) }
    let drift = report.drift
    let hosts = Set(drift.map(\.host)).count
    let count = spec.hosts.count + spec.controlPlane.count
    let all = count == 1 ? "1 host" : "\(count) hosts"
    let things = drift.count == 1 ? "1 thing differs" : "\(drift.count) things differ"
    console.result(
      drift.isEmpty
        ? !report.isHealthy
          ? "No drift, but the cluster is not healthy."
          : report.isComplete
            ? "No drift: \(spec.name) is as the configuration describes it." : "No drift in what could be compared."
        : "Drift: \(things) from the configuration, on \(hosts) of \(all).")
  }
}

extension DriftReport {
  /// The summary of `--output json`.
  func summary(cluster: String) -> JSONLine {
    JSONLine(
      "summary",
      [
        ("cluster", .string(cluster)), ("drift", .integer(drift.count)),
        ("hosts", .integer(Set(drift.map(\.host)).count)), ("complete", .boolean(isComplete)),
      ])
  }
}
