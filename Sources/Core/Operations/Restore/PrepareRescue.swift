/// The first part of `quorate restore --from-member` on reinstalled hosts: they get programs and certificates, without
/// which the data of a member cannot be read. No member is started, and no data is touched.
struct PrepareRescue: Operation {
  static let goal = RestoreRequest.goal

  var traits: OperationTraits {
    OperationTraits(makesMissingPairs: true, installsPrograms: true, renewalWindowSeconds: 0)
  }

  /// The restore itself checks whose data it is, when the snapshot is taken.
  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    finding.subject == .foreignData ? .irrelevant : finding.relevanceToRestore
  }

  func settle(_ identity: inout ClusterIdentity, by records: HostRecords) { identity.exists(by: records) }

  func plan(for cluster: PlanInput) -> Plan {
    let installing = InstallationStage(input: cluster)
    let findings = findings(of: cluster) + installing.findings
    if let stage = installing.stage {
      return cluster.plan(for: Self.goal, [stage], findings: installing.relevant(findings))
    }
    let resuming = InterruptedWork(input: cluster).stages(awaitingServed: false)
    var right: [String] = []
    let bare = cluster.hosts.filter { !$0.isHealthy }.map {
      HostComparison(input: cluster).difference(of: $0, right: &right)
    }
    let stages = resuming.isEmpty ? bare.filter { !$0.orders.isEmpty }.readying : resuming
    var plan = cluster.plan(for: Self.goal, stages, findings: findings + cluster.missingKey(for: stages))
    plan.looksAtHealth = false
    return plan
  }
}

extension PlanRequest {
  /// Programs and certificates for the hosts that lack them, before the data of a member is rescued.
  package static var prepareRescue: PlanRequest { .other(OperationRequest(PrepareRescue())) }
}

extension ClusterSurvey {
  /// Whether a host lacks the certificates with which a copy of its data is started and read.
  package func needsPreparingForRescue(_ spec: ClusterSpec, on name: String) -> Bool {
    guard let layout = spec.hosts.first(where: { $0.name == name })?.layout, let seen = observed[name] else {
      return false
    }
    let roles = [CertificateRole.server, .healthcheckClient]
    return ([layout.authorityCertificate] + roles.map(layout.certificate) + roles.map(layout.key)).contains {
      seen.answers.file($0).kind == .absent
    }
  }
}
