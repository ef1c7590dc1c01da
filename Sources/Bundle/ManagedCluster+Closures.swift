public import QuorateCore
internal import Synchronization

/// Calls that take their own closures, and end with `CancellationError` if their task is cancelled.
extension ManagedCluster {
  /// Carries out a pipeline, as ``apply(_:)`` does.
  ///
  /// - Parameters:
  ///   - name: One of ``pipelines``, or `bootstrap`, which makes the cluster what ``spec`` says.
  ///   - report: Receives what happens, as it happens, on any thread.
  ///   - approve: Decides about the plan. If the cluster has an ``approve`` too, both must agree.
  /// - Throws: ``ClusterProblem``, or `CancellationError` if the task was cancelled.
  @discardableResult
  public func carryOut(
    pipeline name: String, report: @escaping @Sendable (RunEvent) -> Void = { _ in },
    approve: @Sendable (Plan) async -> Bool = { !$0.risks.losesData }
  ) async throws -> ClusterChange {
    try await with(report, approve) { try await $0.apply(try selection(of: name)) }
  }

  /// Carries out a request, as ``perform(_:)`` does.
  ///
  /// - Parameters:
  ///   - request: What to do.
  ///   - report: Receives what happens, as it happens, on any thread.
  ///   - approve: Decides about the plan. Without it, every plan is carried out that loses no data.
  /// - Throws: ``ClusterProblem``, or `CancellationError` if the task was cancelled.
  @discardableResult
  public func carryOut(
    _ request: PlanRequest, report: @escaping @Sendable (RunEvent) -> Void = { _ in },
    approve: @Sendable (Plan) async -> Bool = { !$0.risks.losesData }
  ) async throws -> ClusterChange {
    try await with(report, approve) { try await $0.perform(request) }
  }

  /// Makes the plan for a request, as ``preview(_:_:)`` does, and changes nothing.
  ///
  /// - Throws: ``ClusterProblem`` if a host cannot be reached that the plan needs. What speaks against the plan itself is
  ///   among its findings.
  public func plan(
    _ request: PlanRequest = .bootstrap, report: @escaping @Sendable (RunEvent) -> Void = { _ in }
  ) async throws -> Plan {
    let preview = try await with(report) { try await $0.preview(request) }
    let missing = preview.failures.filter { failure in
      failure.isOfLostHost && !leavingHosts.contains { $0.name == failure.host }
    }
    guard missing.isEmpty || request.allowsUnreachableHosts else { throw ClusterProblem(missing) }
    return preview.plan
  }

  /// The members' part of ``report(comparing:store:limits:)``.
  ///
  /// - Throws: ``ClusterProblem`` if a plugin fails. Hosts that cannot be reached count as members that do not serve.
  public func health(report: @escaping @Sendable (RunEvent) -> Void = { _ in }) async throws -> ClusterHealth {
    try await with(report) { try await $0.report().health }
  }

  private func with<Value>(
    _ report: @escaping @Sendable (RunEvent) -> Void, _ approve: @Sendable (Plan) async -> Bool = { _ in false },
    _ body: (ManagedCluster) async throws -> Value
  ) async throws -> Value {
    // The closure may not escape, and tasks hold a cluster for a moment after they have ended. So they get a box.
    try await withoutActuallyEscaping(approve) { approve in
      let box = Approver(approve)
      defer { box.closure.withLock { $0 = nil } }
      var cluster = self
      cluster.onEvent = { event in
        onEvent(event)
        event.runEvent.map(report)
      }
      cluster.approve = { proposal in
        guard let plan = proposal.plan, await box.closure.withLock(\.self)?(plan) == true else { return false }
        return try await self.approve?(proposal) ?? true
      }
      do { return try await body(cluster) } catch let problem as ClusterProblem where problem.cause == .interrupted {
        throw CancellationError()
      }
    }
  }

  private final class Approver: Sendable {
    let closure: Mutex<(@Sendable (Plan) async -> Bool)?>

    init(_ closure: @escaping @Sendable (Plan) async -> Bool) { self.closure = Mutex(closure) }
  }
}
