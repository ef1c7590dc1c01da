/// Asks hosts that lack something what they are, and a supply what to put there. Nothing is changed on them.
struct InstallationPreparation {
  let assessment: ClusterAssessment
  let supply: any ProgramSupply

  /// Completes what a plan is made from.
  func complete(_ cluster: inout PlanInput, for operation: any Operation) async throws(RunFailure) {
    let lacking = cluster.hosts.filter(\.lacksPrograms)
    guard !lacking.isEmpty else {
      cluster.findings += unknownNeeds(cluster)
      return
    }
    // It is not an error that hosts lack what can be installed. Any other error refuses the plan, so nothing is fetched for it.
    let others = cluster.findings.filter { finding in
      finding.subject != .host(.lacks) || !lacking.contains { $0.host.name == finding.host }
    }
    guard !others.contains(where: { $0.severity == .error && operation.relevance(of: $0, in: cluster) == .counts })
    else {
      cluster.findings = others
      return
    }
    cluster.installations = try await installations(on: lacking)
  }

  /// A warning that nothing can be installed, if the service manager does not say what hosts need.
  private func unknownNeeds(_ cluster: PlanInput) -> [Finding] {
    guard cluster.hosts.contains(where: { !$0.isHealthy }), cluster.hosts.allSatisfy(\.service.needs.isEmpty) else {
      return []
    }
    return [
      Finding(
        .warning, code: "install.no-needs", what: "nothing is installed on the hosts",
        why: "the service manager \(cluster.spec.serviceManager.plugin) does not say what they need",
        fix: "install what its errors name yourself")
    ]
  }

  /// What a supply puts on hosts. The hosts are asked all at once, and the supply about one after the other: what it has fetched
  /// for the first one is there for the others.
  func installations(on hosts: [HostInput]) async throws(RunFailure) -> [String: PlannedInstallation] {
    let sessions = assessment.sessions
    if let host = hosts.first(where: { sessions[$0.host.name] == nil }) { throw RunFailure.notConnected(host.host) }
    let lacking = hosts.filter { !$0.missing.isEmpty }
    let answers = try await lacking.compactMap { sessions[$0.host.name] }.askingAll(SystemAnswer.ask)
    var planned: [String: PlannedInstallation] = [:]
    for host in hosts { planned[host.host.name] = PlannedInstallation(installation: HostInstallation()) }
    for (host, answer) in zip(lacking, answers) {
      let system = system(of: host, answer)
      planned[host.host.name]?.installation = try await supply.installation(of: host.missing, on: system)
    }
    var questions: [String: FilesOnHost.Question] = [:]
    for host in hosts {
      let files = planned[host.host.name]?.installation.files.map(\.path) ?? []
      let folders = Set((files + [host.host.layout.installedRecord]).flatMap(\.foldersAbove))
      questions[host.host.name] = FilesOnHost.Question(files: files, others: folders.sorted())
    }
    for (name, there) in try await FilesOnHost.look(at: questions, sessions) { planned[name]?.there = there }
    return planned
  }

  private func system(of host: HostInput, _ answer: SystemAnswer) -> HostSystem {
    let member = assessment.context(of: host.host, token: nil, phase: .founding)
    var system = HostSystem(
      host: host.host.name, machine: answer.machine, distribution: answer.distribution, release: answer.release,
      relatives: answer.relatives, kubernetesVersion: member.kubernetesVersion, etcdVersion: member.etcdVersion,
      sandboxImage: host.service.images.first ?? "")
    system.runtimeEndpoint = host.service.runtimeEndpoint
    return system
  }
}

extension Finding {
  /// The finding for a command that takes `--install` itself. Service managers propose `quorate apply --install`, but that
  /// does not know a host that is about to be added, and would found an empty cluster instead of restoring one.
  var installingByThisCommand: Finding {
    var finding = self
    finding.fix.replace(HostNeed.installAdvice, with: "add --install")
    return finding
  }
}

extension HostInput {
  fileprivate var missing: [HostNeed] { service.needs.filter { !$0.isMet } }

  /// Whether the host lacks something that can be installed, or an earlier installation was interrupted. A host whose member runs
  /// is left alone, and so is one whose exchange must be finished or undone first.
  fileprivate var lacksPrograms: Bool {
    let ports = [host.ports.client, host.ports.peer]
    guard !isHealthy, !isExchangingRuntime, !observed.listeners.contains(where: { ports.contains($0.port) }) else {
      return false
    }
    return !missing.isEmpty || observed.installed(host.layout)?.pending != nil
  }
}
