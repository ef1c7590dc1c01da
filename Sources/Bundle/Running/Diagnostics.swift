internal import QuorateConfiguration

/// Findings and failures that are reported together.
package struct Diagnostics: Sendable {
  package var findings: [Finding]
  package var failures: [RunFailure]
  /// The state that things are in; empty: it is said elsewhere.
  package var now: String
  /// Where in the configuration failures are.
  package var positions: [RunFailure: SourcePosition] = [:]

  package init(findings: [Finding] = [], failures: [RunFailure] = [], now: String = "") {
    (self.findings, self.failures, self.now) = (findings, failures, now)
  }

  /// The findings, and the failures as findings.
  var all: [Finding] {
    findings
      + failures.map {
        Finding(.error, code: $0.code, host: $0.host, position: positions[$0], what: $0.what, why: $0.why, fix: $0.fix)
      }
  }
}

extension [Finding] {
  package var hasErrors: Bool { contains { $0.severity == .error } }

  /// Each with its place, what is wrong, why, and how to fix it.
  var text: String {
    map { finding in
      let place = finding.position.map { "\($0): " } ?? ""
      let host = finding.host.map { "\($0): " } ?? ""
      return "\(place)\(finding.severity.rawValue): \(host)\(finding.what)"
        + (finding.why.isEmpty ? "" : "\n  why: \(finding.why)")
        + (finding.fix.isEmpty ? "" : "\n  fix: \(finding.fix)")
    }.joined(separator: "\n")
  }
}

extension ManagedCluster {
  /// Gives findings and failures the place of their setting or their host in the configuration.
  package func placed(_ diagnostics: Diagnostics) -> Diagnostics {
    var placed = diagnostics
    placed.findings = self.placed(diagnostics.findings)
    for failure in diagnostics.failures where placed.positions[failure] == nil {
      let setting = failure.setting.flatMap { loaded?.positions.place(ofSetting: $0.path, of: $0.kind) }
      placed.positions[failure] = setting ?? place(of: failure.host)
    }
    return placed
  }

  func placed(_ findings: [Finding]) -> [Finding] {
    findings.map { finding in
      var finding = finding
      finding.position = finding.position ?? place(of: finding.host)
      return finding
    }
  }

  private func place(of host: String?) -> SourcePosition? {
    loaded?.spec?.hosts.firstIndex { $0.name == host }.flatMap { loaded?.positions.place(ofHost: $0) }
  }

  /// Makes a problem of what was thrown. One that is a problem already keeps its own state.
  package func problem(_ error: any Error, now: String, state: ClusterProblem.State = .unchanged) -> ClusterProblem {
    var problem: ClusterProblem
    switch error {
    case let own as ClusterProblem: problem = own
    case is CancellationError: problem = .interrupted(state, now: now)
    case let failure as RunFailure:
      problem =
        failure.subject == .connection(.cancelled)
        ? .interrupted(state, now: now) : ClusterProblem([failure], now: now, state: state)
    case let error as PluginError:
      let failure = RunFailure(
        code: "plugin.failed", what: "the plugin \(error.plugin) cannot continue", why: error.why, fix: error.fix)
      var diagnostics = Diagnostics(failures: [failure], now: now)
      if error.setting != nil { diagnostics.positions[failure] = place(of: error) }
      problem = ClusterProblem(state, diagnostics, cause: .failed)
    default:
      let failure = RunFailure(code: "run.internal", what: "the run cannot continue", why: "\(error)")
      problem = ClusterProblem([failure], now: now, state: state)
    }
    // A cancelled call fails in many ways. Only what was changed before is worth telling then.
    if Task.isCancelled, problem.state == .unchanged, problem.cause != .interrupted {
      return .interrupted(.unchanged, now: now)
    }
    problem.diagnostics = problem.diagnostics.map(placed)
    problem.findings = placed(problem.findings)
    return problem
  }

  /// The place of a plugin's setting.
  func place(of error: PluginError) -> SourcePosition? {
    guard let kind = spec.choices.first(where: { $0.choice.plugin == error.plugin })?.kind else { return nil }
    return loaded?.positions.place(ofSetting: error.setting, of: kind)
  }
}
