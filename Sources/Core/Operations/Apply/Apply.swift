/// `quorate apply`: a healthy cluster as the configuration describes it, from whatever is there.
struct Apply: Operation {
  static let goal = Goal.bootstrap

  static func nothingToDo(in cluster: String, isPart: Bool) -> String {
    isPart ? "No changes in what was selected." : "No changes: \(cluster) is as the configuration describes it."
  }

  var traits: OperationTraits {
    OperationTraits(
      pointsControlPlane: true, changesMembers: true, installsPrograms: true, exchangesPrograms: true, endsHealthy: true
    )
  }

  /// Finds the failing members to start again: all but those with damaged data, which no start repairs.
  func completed(by assessment: ClusterAssessment, _ cluster: inout PlanInput) async throws -> any Operation {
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
