internal import QuorateCore

/// `onFailure` and `always`. They run when the locks are released and the connections closed.
extension ManagedCluster {
  /// A call that carries out a plan, with its pipeline's commands afterwards.
  func withClosingCommands(
    of pipeline: Pipeline?, for request: PlanRequest, _ body: (ManagedRun) async throws -> ClusterChange
  ) async throws(ClusterProblem) -> ClusterChange {
    let goal = request.goal.rawValue
    let change: ClusterChange
    do { change = try await withRun(for: request, body) } catch {
      // A usage error or a declined plan needs no alert: the user has just seen it.
      if ![.usage, .notApproved].contains(error.cause) {
        let failures = await run(pipeline?.closing, after: goal, problem: error, report: error.report)
        warn(failures.map { Finding(.warning, code: $0.code, what: $0.what, why: $0.why) })
      }
      throw error
    }
    let failures = await run(pipeline?.closing, after: goal, problem: nil, report: change.report)
    guard failures.isEmpty else {
      throw ClusterProblem(failures, now: "the run itself has succeeded", state: .unfinished)
    }
    return change
  }

  /// Runs all of the commands that are due, even if one fails.
  ///
  /// - Parameters:
  ///   - problem: Why the run failed; nil: it did not.
  ///   - alerts: Whether `onFailure` runs for that problem.
  /// - Returns: The failures of those that may not fail.
  func run(
    _ closing: ClosingCommands?, after goal: String, problem: ClusterProblem?, report: RunReport? = nil,
    alerts: Bool = true
  ) async -> [RunFailure] {
    guard let closing, !isDryRun else { return [] }
    var failures: [RunFailure] = []
    for own in (problem == nil || !alerts ? [] : closing.onFailure) + closing.always {
      var command = own.operatorCommand(after: report, of: spec)
      command.variables.merge(variables(after: goal, problem)) { $1 }
      // A run that was cancelled gets them too, so another task runs them.
      let result = await Task { [command] in
        await Interruption.cancelling(interruptions) { await OperatorCommandResult.running(command, in: baseFolder) }
      }.value
      let fault = result.fault(of: command)
      if let fault, !own.mayFail {
        failures.append(RunFailure(code: "operator.command", what: fault.what, why: fault.why + result.lastWords))
        continue
      }
      let output =
        String(decoding: result.output + result.errorOutput, as: UTF8.self) + (fault.map { "(\($0.why))" } ?? "")
      emit(
        .run(.commandOutput(own.stage, host: PipelineCommand.operatorName, command: command.summary, output: output)))
    }
    return failures
  }

  /// What the commands find in their environment. Without an error, those about it are empty.
  private func variables(after goal: String, _ problem: ClusterProblem?) -> [String: String] {
    let error = problem?.findings.first { $0.severity == .error }
    let outcome =
      switch problem?.cause {
      case nil: "done"
      case .interrupted?: "interrupted"
      case .waiting?: "waiting"
      default: "failed"
      }
    let fields: [(String, String)] = [
      ("cluster", spec.name), ("goal", goal), ("outcome", outcome), ("error", error?.what ?? ""),
      ("code", error?.code ?? ""), ("host", error?.host ?? ""), ("why", error?.why ?? ""), ("now", problem?.now ?? ""),
      ("fix", error?.fix ?? ""),
    ].map { ($0, String($1.prefix(4096).filter { $0 != "\0" })) }
    var variables: [String: String] = [:]
    for (index, (name, value)) in fields.enumerated() {
      variables["QUORATE_" + (index > 3 ? "ERROR_" : "") + name.uppercased()] = value
    }
    let text =
      "\(spec.name): \(goal) \(outcome)" + (error.map { ": \($0.host.map { $0 + ": " } ?? "")\($0.what)" } ?? "")
    variables["QUORATE_JSON"] = JSONText.object(([("text", text)] + fields).map { ($0, .string($1)) }).line
    return variables
  }
}
