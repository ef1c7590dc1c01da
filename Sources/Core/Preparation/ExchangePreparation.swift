/// Fetches what hosts get at their members' turns, and works out what they will be like then.
///
/// A member's files depend on the versions of its programs. So the plugins are asked again, with the answers that the hosts
/// will give when they have the new ones. Nothing is fetched for a plan that is refused, and nothing that somebody else has
/// installed is replaced.
struct ExchangePreparation {
  let assessment: ClusterAssessment
  let supply: any ProgramSupply
  let request: PlanRequest

  /// What a plan is made from if programs are exchanged.
  ///
  /// - Parameters:
  ///   - first: The same with the programs that are there now.
  ///   - survey: The survey that `first` was made from.
  ///   - operation: The operation that makes the plan.
  /// - Returns: Nil if there is nothing to exchange.
  func input(
    insteadOf first: PlanInput, of survey: ClusterSurvey, for operation: any Operation
  ) async throws -> PlanInput? {
    var search = ExchangeCandidates(assessment: assessment, looksForNewer: request.traits.looksForNewerPrograms)
    search.isOnlyForJoining = !request.traits.exchangesPrograms
    let (wanted, changed) = try await search.find(in: first)
    var staying = first
    staying.findings += changed
    guard !wanted.isEmpty else { return changed.isEmpty ? nil : staying }

    let assumed = try await input(with: wanted, of: survey, besides: changed)
    let trial = operation.plan(for: assumed)
    let names = trial.stages.filter { $0.id == .update || $0.id == .joining }.flatMap(\.hosts).map(\.host)
    let due = assumed.hosts.filter { names.contains($0.host.name) && wanted[$0.host.name] != nil }
    guard !trial.isRefused, !due.isEmpty else { return assumed }

    var exchanges = try await fetched(wanted, for: due)
    // If one host cannot get the new etcd, all hosts keep theirs.
    guard wanted.allSatisfy({ $0.value.member == exchanges[$0.key]?.member }) else { return staying }
    var findings = changed
    // A supply's files and commands are for all that it was asked for, so it is asked again for what is left.
    let reduced = due.filter { exchanges[$0.host.name]?.needs.count != wanted[$0.host.name]?.needs.count }
    exchanges = try await fetched(exchanges, for: reduced).filter { !$0.value.isEmpty }
    for host in due {
      guard let planned = exchanges[host.host.name]?.planned else { continue }
      findings += planned.installation.findings
      // If a tool next to a program, or its configuration, is somebody else's, it stays, and the program is replaced anyway.
      for var finding in HostInstalling(host: host, planned: planned).foreignFiles {
        finding.severity = .warning
        findings.append(finding)
      }
    }
    return try await input(with: exchanges, of: survey, besides: findings)
  }

  /// What a plan is made from, with the answers that the hosts will give after the exchanges.
  private func input(
    with exchanges: [String: ProgramExchange], of survey: ClusterSurvey, besides findings: [Finding]
  ) async throws -> PlanInput {
    var later = survey
    for (host, exchange) in exchanges {
      for program in exchange.programs {
        guard let answer = program.answer else { continue }
        for question in program.questions {
          later.observed[host]?.answers.byKey[question] = .command(status: 0, output: Array(answer.utf8))
        }
      }
    }
    var input = try await PlanPreparation(assessment).inputDespiteSilence(of: later, for: request)
    // The warning that an image is missing.
    input.findings.removeAll { finding in
      finding.subject == .host(.lacks) && finding.severity != .error
        && finding.host.flatMap { exchanges[$0] }?.images.isEmpty == false
    }
    input.findings += findings
    input.hasSupply = true
    input.exchanges = exchanges
    return input
  }

  /// The exchanges, with those of some hosts fetched, and reduced to what the supply has for them.
  private func fetched(
    _ exchanges: [String: ProgramExchange], for hosts: [HostInput]
  ) async throws(RunFailure) -> [String: ProgramExchange] {
    let asking = hosts.map { host in
      var host = host
      host.service.needs = exchanges[host.host.name]?.needs ?? []
      return host
    }
    let planned = try await InstallationPreparation(assessment: assessment, supply: supply).installations(on: asking)
    var result = exchanges
    for host in hosts {
      let name = host.host.name
      result[name] = planned[name].flatMap { exchanges[name]?.brought(by: $0, to: host) }
    }
    return result
  }
}
