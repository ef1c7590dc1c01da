/// `quorate apply`: a healthy cluster as the configuration describes it, from whatever is there.
struct Apply: Operation {
  static let goal = Goal.bootstrap

  static let stages: [StageKind] = [
    .resuming, .service, .files, .founding, .hardening, .starting, .snapshot, .removing, .joining, .controlPlane,
    .leaving, .update, .reconnecting, .renewal,
  ]

  static func nothingToDo(in cluster: String, isPart: Bool) -> String {
    isPart ? "No changes in what was selected." : "No changes: \(cluster) is as the configuration describes it."
  }

  var traits: OperationTraits {
    var traits = OperationTraits()
    traits.pointsControlPlane = true
    traits.changesMembers = true
    traits.endsHealthy = true
    traits.installsPrograms = true
    traits.exchangesPrograms = true
    return traits
  }

  /// Finds the failing members to start again: all but those with damaged data, which no start repairs.
  func completed(by run: ClusterRun, _ cluster: inout PlanInput) async throws -> any Operation {
    let assessment = await run.assessment
    for host in cluster.hosts where host.isFailing {
      guard let session = assessment.sessions[host.host.name], let diagnosis = host.service.diagnosis,
        !(await assessment.cause(on: session, diagnosis, withReasons: true).isDataDamaged)
      else { continue }
      cluster.retrying.insert(host.host.name)
    }
    return self
  }

  func plan(for cluster: PlanInput) -> Plan { ApplyPlanner(input: cluster).plan() }
}

extension StageKind {
  static let founding = StageKind(
    .founding, "Create the cluster, all members together", done: "healthy", .startsEmptyMembers, .firstGoesAhead,
    .asksMembersForIDs)
  static let hardening = StageKind(
    .hardening, "Harden, one member at a time", done: "hardened, healthy", .changesOnlyNextStart)
}
