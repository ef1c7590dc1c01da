/// A member that is stopped while its database is defragmented.
///
/// A running member keeps its clients' connections and lets their requests wait, and Kubernetes sends requests to all
/// members in turn (etcd#16278). One that is stopped gets none.
struct OfflineDefragmentation {
  /// What a host said when it was asked for the program that defragments.
  enum Tool: Sendable, Codable, Hashable {
    case found
    case missing(why: String)
  }

  let input: PlanInput
  let request: Defragment

  /// Whether a member is to be stopped. Unless the user asks for it, that must help its clients: during an alarm they
  /// cannot write anyway, and without a quorum of others they would only wait longer.
  func isWanted(for member: MemberObservation) -> Bool {
    if let isOffline = request.isOffline { return isOffline }
    let facts = ClusterFacts(input.observation)
    let others = facts.voters.count { $0.id != member.memberID && facts.serves($0) }
    return !member.isQuickToDefragment && facts.alarms.isEmpty
      && others >= ClusterFacts.quorum(of: facts.voters.count)
  }

  /// Asks the hosts whose members are to be stopped for the program.
  func tools(by assessment: ClusterAssessment) async -> [String: Tool] {
    var probes: [String: [Probe]] = [:]
    for host in input.hosts where request.hosts.isEmpty || request.hosts.contains(host.host.name) {
      guard let member = input.observation[host.host.name], isWanted(for: member) else { continue }
      probes[member.host] = [.command(id: "tool", RestoreScript.looking("tool", host.host.layout, host.toolArguments))]
    }
    var tools: [String: Tool] = [:]
    for (host, seen) in await assessment.look(probes) {
      switch seen.map({ $0.answers.command("tool") }) {
      case .success(let answer) where answer?.status == 0: tools[host.name] = .found
      case .success(let answer): tools[host.name] = answer.map { .missing(why: $0.output.trimmed) }
      case .failure(let failure): tools[host.name] = .missing(why: failure.why)
      }
    }
    return tools
  }

  /// Why a host's member cannot be defragmented this way, and what to do about it; nil if it can.
  func obstacle(on host: HostInput) -> (why: String, fix: String)? {
    let service = host.service
    guard !service.stop.isEmpty else {
      return ("its service manager cannot stop it", "defragment when few clients write")
    }
    guard !service.needsActivation, !service.needsStart, !service.needsRestart,
      !service.findings.contains(where: \.isOfMember),
      host.observed.record(host.host.layout) != nil, !EtcdVersions(input: input).runsOtherProgram(host)
    else { return ("it would not start again exactly as it runs now", "run quorate apply first") }
    let fix = "install the etcdutl of the member's version there (etcdctl for etcd 3.4)"
    switch request.tools[host.host.name] {
    case .found: return nil
    case .missing(let why) where !why.isEmpty: return (why, fix)
    case .missing, nil: return ("its host did not say whether it has etcdutl", fix)
    }
  }

  /// Stops the member, defragments, and starts it. If that fails, the member is started with the database it had.
  func steps(on host: HostInput, bytesInUse: Int64) -> HostSteps {
    // A slow disk reads and writes 4 MiB a second.
    let seconds = 180 + Int(bytesInUse >> 22)
    let defragment = RestoreScript.command(
      "defragment", host.host.layout, host.toolArguments, timeoutSeconds: seconds,
      summary: "defragment the stopped member's database")
    func starting(restarted: Bool) -> [Step] {
      host.service.start.map(Step.execute)
        + [.awaitHealth(endpoint: host.host.metricsEndpoint, seconds: seconds, restarted: restarted)]
    }
    var steps = HostSteps(
      host: host.host.name, steps: (host.service.stop + [defragment]).map(Step.execute) + starting(restarted: true))
    steps.undo = starting(restarted: false)
    return steps
  }
}
