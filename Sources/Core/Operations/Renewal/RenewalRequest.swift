/// What `quorate certs renew` is asked for.
public struct RenewalRequest: Sendable, Codable, Hashable {
  /// A certificate is due when less than so many seconds are left of it; nil: as `apply` has it
  /// (``CertificateJudgement/renewalWindow(validitySeconds:)``).
  public var withinSeconds: Int64?
  /// The hosts and control-plane nodes, by name; nil: all.
  public var hosts: [String]?
  /// Which certificates; nil: all of them.
  public var roles: [CertificateRole]?
  /// Whether they are replaced however much is left of them.
  public var isUnconditional: Bool

  /// Makes a request.
  public init(
    withinSeconds: Int64? = nil, hosts: [String]? = nil, roles: [CertificateRole]? = nil,
    isUnconditional: Bool = false
  ) {
    self.withinSeconds = withinSeconds
    self.hosts = hosts
    self.roles = roles
    self.isUnconditional = isUnconditional
  }

  /// What must be so once it was carried out: nothing is due of what was asked for, by the usual measure.
  var settled: RenewalRequest { RenewalRequest(hosts: hosts, roles: roles) }

  func includes(_ host: String) -> Bool { hosts?.contains(host) ?? true }

  func includes(_ role: CertificateRole) -> Bool { roles?.contains(role) ?? true }
}

/// `quorate certs renew`.
extension RenewalRequest: Operation {
  static let goal = Goal.renew

  static func nothingToDo(in cluster: String, isPart: Bool) -> String {
    isPart ? "Nothing else to do." : "No certificate is due. To renew anyway: quorate certs renew all"
  }

  var traits: OperationTraits {
    OperationTraits(
      needsCertificates: true, includesControlPlane: true, allowsUnreachableHosts: true, goesOnWithoutSilentHosts: true,
      goesHostByHost: true, renewalWindowSeconds: withinSeconds)
  }

  var afterwards: PlanRequest? { .renew(settled) }

  /// The host's other faults do not matter here, but anything that prevents a survey does.
  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    switch finding.subject {
    // How full the data's disk is does not matter for its certificates.
    case .host(.room) where finding.severity != .error: return .irrelevant
    case .authority, .cluster, .host(.otherOwner), .host(.otherPrograms), .host(.rights), .host(.clock), .host(.room),
      .hosts, .kubernetes, .member(.otherServiceManager):
      return .counts
    default:
      guard let host = finding.host, !cluster.hosts.contains(where: { $0.host.name == host }) else {
        return .irrelevant
      }
      return .counts
    }
  }

  func plan(for cluster: PlanInput) -> Plan { RenewalPlanner(input: cluster, request: self).plan() }
}
