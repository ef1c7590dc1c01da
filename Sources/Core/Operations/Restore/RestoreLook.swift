/// What a restore needs to know about hosts, in addition to the survey.
extension RestoreRequest {
  /// By how much to raise the revision if the request leaves it to the hosts: all of them must be able to. If a
  /// restore has started, that is already decided.
  func raising(on input: PlanInput, by assessment: ClusterAssessment) async -> RestoreRequest {
    guard raisesRevision == true, bumpRevision == nil else { return self }
    var request = self
    let begun = input.hosts.lazy.compactMap { $0.observed.restore($0.host.layout) }.first
    guard begun == nil else {
      request.bumpRevision = begun?.bumpRevision
      return request
    }
    let (toolkit, clock) = (assessment.settings.toolkit, assessment.settings.wallClock)
    let inputs = Dictionary(input.hosts.map { ($0.host.name, $0) }) { $1 }
    let answers = await forEachHost(input.hosts.map(\.host)) {
      [sessions = assessment.sessions] host -> Result<String?, RunFailure> in
      guard let session = sessions[host.name], let own = inputs[host.name] else {
        return .failure(RunFailure.notConnected(host))
      }
      let look = Survey([.command(id: "tool", RestoreScript.looking("tool", host.layout, own.toolArguments))])
      do {
        let answer = try await look.observe(session, toolkit: toolkit, wallClock: clock).answers.command("tool")
        let said = answer?.output.trimmed ?? ""
        guard answer?.status == 0, !said.isEmpty else {
          throw RunFailure(
            host: host.name, code: "restore.tool", what: "cannot ask etcd's tool",
            why: said.isEmpty ? "it did not answer within a minute" : said)
        }
        return .success(said == "raises" ? nil : "\(said) on \(host.name)")
      } catch { return .failure(RunFailure(error, doing: "ask etcd's tool on", host: host)) }
    }
    request.unknownTools = Dictionary(answers.failures().map { ($0.host ?? "", $0.why) }) { $1 }
    request.cannotRaise = answers.compactMap { if case .success(let tool) = $0 { tool } else { nil } }
    if request.cannotRaise == [], answers.failures().isEmpty { request.bumpRevision = RestoreRequest.usualBump }
    return request
  }
}

extension PlanInput {
  /// Takes the control plane's nodes into a restore. An unreachable node does not block the restore, and one
  /// with another etcd is left alone.
  mutating func includeControlPlane() {
    for node in controlPlane?.nodes ?? [] where node.link != .elsewhere {
      readers.append(ControlPlaneReaders(node: node.host, answers: node.observed.answers))
      otherHosts.append(node.host)
    }
    findings += (controlPlane?.failures ?? []).map { failure in
      Finding(
        .warning, code: "control-plane.unreachable", host: failure.host,
        what: "the control plane on \(failure.host ?? "a node") is not restarted",
        why: "\(failure.what): \(failure.why)",
        fix: "when the restore is done, restart kube-apiserver, kube-controller-manager and kube-scheduler there")
    }
  }
}

extension HostInput {
  /// The arguments with which `restore.sh` finds the program that restores: the member's image if it runs in a container,
  /// and its minor version. The `etcd` in the search path need not be the member's.
  var toolArguments: [String] {
    let minor = etcdVersion?.minorText ?? ""
    return service.images.isEmpty ? ["", programDecidesVersion ? minor : ""] : [image, minor]
  }
}
