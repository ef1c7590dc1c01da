internal import QuorateConfiguration
public import QuorateCore

extension ManagedCluster {
  /// Makes the cluster what ``spec`` says.
  ///
  /// - Parameter selection: A pipeline, or a part of one, from ``selection(of:only:from:skip:hosts:)``; nil: everything.
  /// - Returns: What was done. The members are healthy then, and the API servers reach them.
  @discardableResult
  public func apply(_ selection: StageSelection? = nil) async throws(ClusterProblem) -> ClusterChange {
    let selection = savedPlan == nil ? selection : savedPlan?.selection
    return try await withClosingCommands(of: selection?.pipeline, for: .bootstrap) { managed in
      guard let savedPlan else { return try await Workflow(managed, .bootstrap, selection).carryOut() }
      return try await Workflow(managed, .bootstrap, selection).carryOut(saved: savedPlan)
    }
  }

  /// Selects a pipeline, or a part of it.
  ///
  /// - Parameters:
  ///   - name: One of ``pipelines``, or a built-in one such as `bootstrap`.
  ///   - only: Only these parts; empty: all.
  ///   - from: This part and those after it.
  ///   - skip: Not these parts.
  ///   - hosts: Only on these hosts; nil: on all.
  public func selection(
    of name: String, only: [String] = [], from: String? = nil, skip: [String] = [], hosts: [String]? = nil
  ) throws(ClusterProblem) -> StageSelection {
    let pipeline = try pipeline(named: name, for: .bootstrap)
    let selection = StageSelection(pipeline, only: only, from: from, skip: skip, hosts: hosts)
    let parts = pipeline.parts.map(\.name)
    if let unknown = selection.unknownPart {
      throw .unknown(unknown, "the pipeline `\(name)` has no part `\(unknown)`", known: parts)
    }
    if selection.skip.contains("survey") || selection.isEmpty {
      let failure = RunFailure(
        code: "usage.nothing-left",
        what: selection.isEmpty ? "no part of the pipeline `\(name)` is left" : "the survey cannot be left out",
        why: selection.isEmpty ? "--only, --from and --skip leave out every one" : "the plan is made from it",
        fix: "choose other parts: \(parts.joined(separator: ", "))")
      throw ClusterProblem([failure], now: ClusterProblem.nothingDone)
    }
    try expect(hostsOrNodes: hosts ?? [])
    return selection
  }

  /// Finds a pipeline, which must have a goal.
  func pipeline(named name: String, for goal: Goal) throws(ClusterProblem) -> Pipeline {
    let known = Goal.withPipelines.map(Pipeline.builtIn) + pipelines
    guard let pipeline = known.first(where: { $0.name == name }) else {
      throw .unknown(name, "there is no pipeline `\(name)`", known: known.map(\.name))
    }
    guard pipeline.goal != goal else { return pipeline }
    let failure = RunFailure(
      code: "usage.other-goal", what: "the pipeline `\(name)` has the goal `\(pipeline.goal.rawValue)`",
      why: "this command's is `\(goal.rawValue)`",
      fix: pipeline.goal == .bootstrap ? "quorate run \(name)" : "give --pipeline \(name) to the command for its goal")
    throw ClusterProblem([failure], now: ClusterProblem.nothingDone)
  }
}
