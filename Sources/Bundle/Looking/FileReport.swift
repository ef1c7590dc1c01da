public import QuorateCore

/// Every expected file on every host, checked for content, owner and mode.
public struct FileReport: Sendable {
  /// The files of one host.
  public struct Host: Sendable {
    /// The host.
    public var host: HostSpec
    /// The paths that are as they should be.
    public var right: [String]
    /// What is wrong with the others, by path.
    public var faults: [String: String]
  }

  /// The members' hosts, then the control-plane nodes.
  public var hosts: [Host]
  /// The plan that would mend the files. If it is refused, its findings say what could not be checked.
  public var plan: Plan
  /// The members' faults.
  public var memberFaults: [Finding]
  /// Whether members and API servers are healthy.
  public var isHealthy: Bool
  package var controlPlane: ControlPlane

  /// Whether every file is right, and the cluster is healthy.
  public var isRight: Bool {
    !plan.isRefused && hosts.allSatisfy(\.faults.isEmpty) && isHealthy && controlPlane.drift.isEmpty
      && controlPlane.relevantFailures.isEmpty
  }
}

extension ManagedCluster {
  /// Checks every expected file, and changes nothing.
  public func verifyFiles() async throws(ClusterProblem) -> FileReport {
    try await withRun { managed in
      let survey = try await managed.run.lookingAtControlPlane(try await managed.survey())
      let plan = try await managed.run.plan(.bootstrap, survey: survey)
      let judged = plan.isRefused ? nil : await managed.health(survey)
      let plane = try await managed.run.controlPlane(in: survey)
      let hosts = plan.spec.hosts.map {
        FileReport.Host(host: $0, right: plan.alreadyRight[$0.name] ?? [], faults: faults(on: $0, in: plan))
      }
      let nodes = plane.nodes.map { node in
        let drift = plane.drift(on: node).compactMap { own in
          own.path.map { ($0, own.differences.joined(separator: "; ")) }
        }
        let faults = Dictionary(drift) { $1 }
        return FileReport.Host(host: node.host, right: node.checkedPaths.filter { faults[$0] == nil }, faults: faults)
      }
      let isServing = judged?.isServing != false
      return FileReport(
        hosts: hosts + nodes, plan: plan, memberFaults: isServing ? [] : judged?.health.findings ?? [],
        isHealthy: isServing && plane.isHealthy, controlPlane: plane)
    }
  }

  private func faults(on host: HostSpec, in plan: Plan) -> [String: String] {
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
        case .remove(let path, _, let reasons), .setAttributes(let path, _, _, _, let reasons):
          faults[path] = reasons.joined(separator: "; ")
        case .resumeStaged(let folder), .discardStaged(let folder):
          faults[folder] = "left by an interrupted run; quorate apply\(reference?.arguments ?? "") finishes it"
        default: break
        }
      }
    }
    return faults
  }
}
