internal import ArgumentParser
internal import QuorateBundle

/// `quorate verify`: the tree of expected files, each checked.
struct VerifyCommand: ClusterCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify", abstract: "Checks every expected file on every host: content, owner, mode.",
    discussion: "Exits with 0 when every file is right and the members are healthy.")

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let invocation = try begin("verify", connection)
    let console = invocation.console
    let report = try await invocation.call { try await $0.verifyFiles() }
    let (plan, plane) = (report.plan, report.controlPlane)
    for host in report.hosts { show(host.host, right: host.right, faults: host.faults, console) }
    ControlPlaneText(plane: plane, console: console).show()
    invocation.tell(plan.refusal() ?? Diagnostics(findings: plan.findings))
    if plan.isRefused { throw ExitStatus(ofErrorsIn: plan.findings).code }
    let wrong = report.hosts.reduce(0) { $0 + $1.faults.count }
    let all = report.hosts.reduce(wrong) { $0 + $1.right.count }
    if console.format == .json {
      console.object("summary", [("right", .boolean(wrong == 0)), ("wrong", .integer(wrong))])
    } else {
      console.result(
        wrong == 0
          ? "All \(all) files are as they should be\(report.isHealthy ? "" : ", but the cluster is not healthy")."
          : wrong == 1
            ? "1 of \(all) files is not as it should be." : "\(wrong) of \(all) files are not as they should be.")
    }
    invocation.tell(report.memberFaults, now: ClusterProblem.nothingChanged)
    invocation.tell(plane.faults + plane.warnings)
    try ExitStatus.check(plane.relevantFailures)
    if !report.isRight { throw ExitStatus.failed.code }
  }

  /// Prints one host's tree.
  private func show(_ host: HostSpec, right: [String], faults: [String: String], _ console: Console) {
    let paths = (right + faults.keys).sorted()
    if console.format == .json {
      for path in paths {
        console.object(
          "file",
          [
            ("host", .string(host.name)), ("path", .string(path)), ("right", .boolean(faults[path] == nil)),
            ("fault", .optional(faults[path])),
          ])
      }
      return
    }
    guard !paths.isEmpty else { return }
    console.result(console.styled(host.name, .bold) + "  \(host.address)")
    for line in PathTree(paths).lines(mark: { faults[$0].map { console.styled($0, .red) } ?? "" }) {
      console.result(line)
    }
  }
}
