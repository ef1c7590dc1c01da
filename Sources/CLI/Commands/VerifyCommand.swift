internal import ArgumentParser
internal import QuorateCore

/// `quorate verify`: the tree of expected files, each checked.
struct VerifyCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify", abstract: "Checks every expected file on every host: content, owner, mode.",
    discussion: "Exits with 0 when every file is right and the members are healthy.")

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions

  func run() async throws {
    let console = outputOptions.console
    console.begin("verify")
    let (spec, loaded) = try configuration.load(console)
    let driver = try RunDriver(spec: spec, loaded: loaded, console: console, connection: connection)
    do {
      let (plan, trouble, plane) = try await driver.withConnections {
        let survey = try await driver.run.lookingAtControlPlane(try await driver.survey(locking: false))
        let plan = try await driver.run.plan(.bootstrap, survey: survey)
        return (
          plan, plan.isRefused ? nil : await driver.trouble(survey), try await driver.run.controlPlane(in: survey)
        )
      }
      var wrong = show(plan, console)
      var files = plan.alreadyRight.values.reduce(0) { $0 + $1.count }
      for node in plane.nodes {
        let drift = plane.drift(on: node).compactMap { own in
          own.path.map { ($0, own.differences.joined(separator: "; ")) }
        }
        let faults = Dictionary(drift) { $1 }
        let right = node.checkedPaths.filter { faults[$0] == nil }
        show(node.host, right: right, faults: faults, console)
        (wrong, files) = (wrong + faults.count, files + right.count)
      }
      ControlPlaneText(plane: plane, console: console).show()
      let isHealthy = trouble == nil && plane.isHealthy
      if let status = driver.report(findingsOf: plan) { throw status }
      if console.format == .json {
        console.result(JSONLine("summary", [("right", .boolean(wrong == 0)), ("wrong", .integer(wrong))]).text)
      } else {
        let all = wrong + files
        console.result(
          wrong == 0
            ? "All \(all) files are as they should be\(isHealthy ? "" : ", but the cluster is not healthy")."
            : wrong == 1
              ? "1 of \(all) files is not as it should be." : "\(wrong) of \(all) files are not as they should be.")
      }
      if let trouble { driver.tell(trouble.findings, now: "nothing was changed on any host") }
      driver.tell(plane.faults + plane.warnings)
      if !plane.relevantFailures.isEmpty { throw ExitStatus(of: plane.failures.map(\.code)).code }
      if wrong > 0 || !isHealthy || !plane.drift.isEmpty { throw ExitStatus.failed.code }
    } catch { throw driver.fail(error, now: "nothing was changed on any host") }
  }

  /// Prints the tree of each host; the number of files that are not right.
  private func show(_ plan: Plan, _ console: Console) -> Int {
    var wrong = 0
    for host in plan.spec.hosts {
      var faults: [String: String] = [:]
      for (stage, steps) in plan.steps(for: host.name) where stage.id != .hardening {
        let awaited = stage.certificates.filter { $0.host == host.name && $0.pending != nil }.flatMap { order in
          [host.layout.pendingKey(order.role), host.layout.pendingRequest(order.role)]
        }
        for step in steps {
          switch step {
          case .write(let change):
            faults[change.file.path] = ((change.isAddition ? ["missing"] : []) + change.reasons).joined(separator: "; ")
          // Waiting files are in the right place until their certificate is there.
          case .remove(let path, _, _) where awaited.contains(path): break
          case .remove(let path, _, let reasons): faults[path] = reasons.joined(separator: "; ")
          case .setAttributes(let path, _, _, _, let reasons): faults[path] = reasons.joined(separator: "; ")
          case .resumeStaged(let folder), .discardStaged(let folder):
            faults[folder] = "left by an interrupted run; quorate apply\(configuration.arguments) finishes it"
          default: break
          }
        }
      }
      wrong += faults.count
      show(host, right: plan.alreadyRight[host.name] ?? [], faults: faults, console)
    }
    return wrong
  }

  /// Prints one host's tree.
  private func show(_ host: HostSpec, right: [String], faults: [String: String], _ console: Console) {
    let paths = (right + faults.keys).sorted()
    if console.format == .json {
      for path in paths {
        console.result(
          JSONLine(
            "file",
            [
              ("host", .string(host.name)), ("path", .string(path)), ("right", .boolean(faults[path] == nil)),
              ("fault", .optional(faults[path])),
            ]
          ).text)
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
