/// The gate's question, for other tools that stop hosts.
extension ClusterRun {
  /// Why a host's member must not stop now; empty: it may.
  package func objections(toStopping host: String, in survey: SurveyResult) async throws(RunFailure) -> [Finding] {
    if let notFounded = survey.notFounded(settings.spec) { return [notFounded] }
    let observation = survey.cluster(settings.spec)
    var reasons = HealthGate(target: host).judge(observation).reasons.map { reason in
      if case .downtime = reason { "the other members are too few for a quorum" } else { reason.description }
    }
    if observation.hashesDiffer != nil { reasons.append("the members' data differs, so it would not start again") }
    let plane = try await controlPlane(in: survey)
    let stranded = plane.nodes.filter { $0.status?.dependsOn(host, among: plane.members) == true }.map(\.host.name)
    if !stranded.isEmpty {
      reasons.append("it is the only member that the kube-apiserver on \(stranded.joined(separator: ", ")) reaches")
    }
    var failures = plane.relevantFailures
    // A host that does not answer matters only if its member is needed.
    if !reasons.isEmpty { failures += survey.failures.filter { $0.host != host } }
    for case (let other, .success(let lock)) in await lockStates() where lock.isHeld || !lock.working.isEmpty {
      failures.append(
        RunFailure(
          host: other.name, code: .runLocked, what: "a run of Quorate is changing the cluster",
          why: "it is at work on \(other.name), and may stop a member at any moment", fix: "ask again later"))
      break
    }
    let closed = Finding(
      .error, code: .gateClosed, host: host, what: "\(host) must not stop now", why: reasons.joined(separator: "; "),
      fix: "see `quorate health`")
    return (reasons.isEmpty ? [] : [closed]) + failures.map(Finding.init)
  }
}
