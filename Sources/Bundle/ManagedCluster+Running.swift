public import QuorateCore

/// What was done to a cluster, and how it is now.
public struct ClusterChange: Sendable {
  /// The plan that was carried out. It has no stages if everything was as it should be.
  public var plan: Plan
  /// How its stages ended; nil: there was nothing to do.
  public var report: RunReport?
  /// How the cluster is now.
  public var health: ClusterHealth
}

extension ManagedCluster {
  /// Carries out a pipeline: one of ``pipelines``, or `bootstrap`, which makes the cluster what ``spec`` says.
  ///
  /// Cancelling the task ends the run after the current step. The same call goes on from there.
  ///
  /// - Parameters:
  ///   - name: The pipeline's name.
  ///   - report: Receives what happens, as it happens, on any thread.
  ///   - approve: Decides about the plan before anything is changed. Without it, every plan is carried out.
  /// - Returns: What was done. The members are healthy then, if the plan looks at that.
  /// - Throws: ``ClusterProblem``, or `CancellationError` if the task was cancelled.
  @discardableResult
  public func carryOut(
    pipeline name: String, report: @escaping @Sendable (RunEvent) -> Void = { _ in },
    approve: @Sendable (Plan) async -> Bool = { _ in true }
  ) async throws -> ClusterChange {
    let known = Goal.withPipelines.map(Pipeline.builtIn) + pipelines
    guard let pipeline = known.first(where: { $0.name == name }) else {
      throw ClusterProblem(
        .unchanged,
        [
          Finding(
            .error, code: "usage.unknown-name", what: "there is no pipeline \(name)",
            fix: "known: \(known.map(\.name).joined(separator: ", "))")
        ])
    }
    return try await carryOut(.bootstrap, StageSelection(pipeline), report: report, approve: approve)
  }

  /// Carries out an operation: new certificates, another leader, space given back.
  ///
  /// Cancelling the task ends the run after the current step. The same call goes on from there.
  ///
  /// - Parameters:
  ///   - request: What to do. A restore needs a snapshot, which only `ClusterRun` takes.
  ///   - report: Receives what happens, as it happens, on any thread.
  ///   - approve: Decides about the plan before anything is changed. Without it, every plan is carried out.
  /// - Returns: What was done. The members are healthy then, if the plan looks at that.
  /// - Throws: ``ClusterProblem``, or `CancellationError` if the task was cancelled.
  @discardableResult
  public func carryOut(
    _ request: PlanRequest, report: @escaping @Sendable (RunEvent) -> Void = { _ in },
    approve: @Sendable (Plan) async -> Bool = { _ in true }
  ) async throws -> ClusterChange {
    try await carryOut(request, nil, report: report, approve: approve)
  }

  /// Makes the plan for an operation, and changes nothing.
  ///
  /// - Throws: ``ClusterProblem`` if a host cannot be reached that the plan needs. What speaks against the plan itself is
  ///   among its findings.
  public func plan(
    _ request: PlanRequest = .bootstrap, report: @escaping @Sendable (RunEvent) -> Void = { _ in }
  ) async throws -> Plan {
    try await withRun(for: request, report) { run in
      let survey = try await run.look(for: request, locking: false)
      return try await run.plan(request, nil, from: survey)
    }
  }

  /// Asks every member how it is, and changes nothing.
  ///
  /// - Throws: ``ClusterProblem`` if a plugin fails. Hosts that cannot be reached count as members that do not serve.
  public func health(report: @escaping @Sendable (RunEvent) -> Void = { _ in }) async throws -> ClusterHealth {
    try await withRun(for: nil, report) { run in
      _ = await run.run.connect()
      return await run.run.health(in: try await run.run.survey()).health
    }
  }

  private func carryOut(
    _ request: PlanRequest, _ selection: StageSelection?, report: @escaping @Sendable (RunEvent) -> Void,
    approve: @Sendable (Plan) async -> Bool
  ) async throws -> ClusterChange {
    try await withRun(for: request, report) { run in
      var state = ClusterProblem.State.unchanged
      do {
        var survey = try await run.look(for: request, locking: true)
        while true {
          let plan = try await run.plan(request, selection, from: survey)
          guard !plan.isRefused else { throw ClusterProblem(state, plan.findings) }
          guard !plan.isEmpty else {
            let health = try await run.judge(plan, of: request, state == .unchanged ? .unchanged : .unhealthy)
            return ClusterChange(plan: plan, report: nil, health: health)
          }
          guard await approve(plan) else {
            throw ClusterProblem(
              state, [Finding(.error, code: "run.not-confirmed", what: "the plan was not approved")])
          }
          let done = try await run.execute(plan, after: nil)
          state = .unfinished
          // A plan that finishes an interrupted run's work, or installs what hosts lack, does nothing else. Another one
          // follows.
          if plan.onlyResumes {
            survey = try await run.run.survey()
            continue
          }
          let health = try await run.judge(plan, of: request, .unhealthy)
          return ClusterChange(plan: plan, report: try await run.execute(plan, after: done), health: health)
        }
      } catch let error as CancellationError {
        throw error
      } catch {
        throw ClusterProblem(error, state)
      }
    }
  }

  /// Gives a run to a function, and closes it whatever happens.
  private func withRun<Value: Sendable>(
    for request: PlanRequest?, _ report: @escaping @Sendable (RunEvent) -> Void,
    _ body: (ManagedRun) async throws -> Value
  ) async throws -> Value {
    ThisMachine.ignoreBrokenPipes()
    do {
      let run = try ManagedRun(of: self, for: request, report: report)
      do {
        let value = try await body(run)
        await run.close()
        return value
      } catch {
        await run.close()
        throw error
      }
    } catch {
      let problem = ClusterProblem(error)
      // A cancelled call fails in many ways. Only what was changed before is worth telling then.
      if error is CancellationError || Task.isCancelled && problem.state == .unchanged { throw CancellationError() }
      throw problem
    }
  }
}
