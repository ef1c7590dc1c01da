public import QuorateCore

/// A report that says how good or bad its cluster is, so that a ``Fleet`` can rank it.
public protocol JudgedReport: Sendable {
  /// What it amounts to.
  var verdict: ClusterVerdict { get }
  /// Its failures and findings. Of those with one severity, the one that best explains the verdict comes first.
  var reasons: [Finding] { get }
  /// Ranks reports with the same verdict: the higher one comes first.
  var urgency: Int { get }
}

extension ClusterReport: JudgedReport {
  /// Due if only the backups exceed their limits.
  public var verdict: ClusterVerdict {
    ClusterVerdict(failures + nodeFailures) ?? (!isHealthy ? .broken : backups.isWithinLimits ? .good : .due)
  }

  /// The hosts that could not be looked at, and the findings.
  public var reasons: [Finding] {
    let late = backups.isWithinLimits ? [] : backups.findings
    return Diagnostics(failures: failures + nodeFailures).all + late + findings.filter { !late.contains($0) }
  }

  /// Highest without a quorum. Otherwise, the fewer members may still fail, the higher.
  public var urgency: Int { health.hasQuorum ? -health.margin : health.isQuorumUnknown == true ? .max - 1 : .max }
}

extension DriftReport: JudgedReport {
  /// Due if something differs.
  public var verdict: ClusterVerdict {
    if let incomplete = ClusterVerdict(failures) { return incomplete }
    if !drift.isEmpty { return .due }
    if !isComplete { return .incomplete(ClusterProblem.Cause(of: errors.map(\.subject))) }
    return isHealthy ? .good : .broken
  }

  /// The hosts that could not be looked at, the members' faults, and the findings.
  public var reasons: [Finding] { Diagnostics(failures: failures).all + memberFaults + findings }

  /// How many things differ.
  public var urgency: Int { drift.count }
}

extension CertificateReport: JudgedReport {
  /// Broken if a certificate is critical. A host that is not reached may hide something worse than a warning.
  public var verdict: ClusterVerdict {
    check.level == .critical ? .broken : ClusterVerdict(failures) ?? (check.level == .warning ? .due : .good)
  }

  /// The findings, and the hosts that could not be looked at.
  public var reasons: [Finding] { Diagnostics(findings: findings, failures: failures).all }

  /// The sooner the first certificate expires, the higher.
  public var urgency: Int { check.firstToEnd?.daysLeft.map { -Int($0) } ?? .max }
}
