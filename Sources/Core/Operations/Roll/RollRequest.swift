/// `quorate roll`: a command of the user's, and perhaps a reboot, on one host at a time.
public struct RollRequest: Sendable, Codable, Hashable {
  /// The program and its arguments; empty: the hosts are only rebooted. No shell reads them.
  public var command: [String]
  /// Whether each host is rebooted after the command.
  public var reboots: Bool
  /// The hosts, by name; nil: all.
  public var hosts: [String]?
  /// How long the command may take on one host, in seconds.
  public var timeoutSeconds = 1800
  /// Whether hosts get their turn although an unfinished roll of the same command is done with them.
  public var startsOver = false

  /// Makes a request.
  public init(command: [String], reboots: Bool = false, hosts: [String]? = nil) {
    (self.command, self.reboots, self.hosts) = (command, reboots, hosts)
  }
}

extension PlanRequest {
  /// A command on each host, one at a time, the leader last. After a failure, the same request continues.
  public static func roll(_ request: RollRequest) -> PlanRequest { .other(OperationRequest(Roll(request: request))) }
}

/// The verb, with what it has found out about the hosts.
struct Roll: Operation {
  var request: RollRequest
  /// The hosts' boot ids, by name; only for a reboot.
  var boots: [String: String] = [:]
  /// That of the operator's machine.
  var ownBoot: String?

  static let goal = Goal.roll

  static func standing(of plan: Plan, after report: RunReport) -> OperationStanding? {
    OperationStanding(
      text:
        "the same command\(plan.stages.first?.id == .startingOver ? " without --again" : "") continues with the hosts that are left",
      isOver: false)
  }

  var traits: OperationTraits { OperationTraits(comparesHashes: true, hosts: request.hosts ?? [], isSettled: false) }

  /// A host's faults may be what the command is to mend. The gate asks whether the others serve.
  func relevance(of finding: Finding, in cluster: PlanInput) -> Relevance {
    switch finding.subject {
    case .cluster, .kubernetes, .connection, .restore, .etcd(.split), .etcd(.listsDiffer), .etcd(.alarm),
      .host(.otherOwner), .host(.rights), .member(.otherServiceManager):
      .counts
    // Why the hosts could not be surveyed.
    default: cluster.hosts.isEmpty && finding.severity == .error ? .counts : .irrelevant
    }
  }

  func completed(by assessment: ClusterAssessment, _ cluster: inout PlanInput) async throws -> any Operation {
    guard request.reboots else { return self }
    var roll = Roll(request: request, ownBoot: BootID.ofThisMachine)
    for (host, seen) in await assessment.look(Dictionary(cluster.hosts.map { ($0.host.name, [BootID.probe]) }) { $1 }) {
      roll.boots[host.name] = BootID.read(try seen.get().answers)
    }
    return roll
  }

  func plan(for cluster: PlanInput) -> Plan { RollPlanner(input: cluster, roll: self).plan() }
}
