public import QuorateContracts

/// The conformance suite of ``ServiceManager``: what every service manager must do. It tries the service manager with
/// the members of ``MemberFixture`` and with answers that range from empty to nonsense. No host is needed.
public struct ServiceManagerConformance: Sendable {
  private let manager: any ServiceManager
  private let answers: @Sendable (MemberContext) -> ProbeAnswers
  private let nonsense: Int

  /// Creates a suite.
  ///
  /// - Parameters:
  ///   - manager: The service manager.
  ///   - nonsense: How many nonsense answers to try for each member. For an external plugin, a call takes milliseconds;
  ///     20 are enough there.
  ///   - answers: The answers of a suitable host.
  public init(
    _ manager: any ServiceManager, nonsense: Int = 200,
    answers: @escaping @Sendable (MemberContext) -> ProbeAnswers = { _ in ProbeAnswers() }
  ) {
    self.manager = manager
    self.nonsense = nonsense
    self.answers = answers
  }

  /// What the service manager does wrong, one sentence each.
  public func violations() async throws -> [String] {
    var found: [String] = []
    for (name, member) in MemberFixture.all() {
      var violations: [String] = []
      let probes = try await manager.probes(for: member)
      if try await manager.probes(for: member) != probes { violations.append("asks for other probes the second time") }
      violations += PluginConformance.violations(inProbes: probes)
      let usual = answers(member)
      for (situation, odd) in [("a fit host", usual)] + PluginConformance.answers(to: probes, nonsense: nonsense) {
        let reply = try await manager.service(for: member, answers: odd)
        let unasked = PluginConformance.violations(unasked: reply.files, probes: probes, of: member.host)
        let invented = situation == PluginConformance.bareHost ? PluginConformance.violations(inNeedsOfBare: reply) : []
        for violation in try await check(reply, member, odd) + unasked + invented {
          violations.append("\(situation): \(violation)")
        }
      }
      found += violations.map { "\(name): \($0)" }
    }
    return found
  }

  private func check(
    _ reply: ServiceReply, _ member: MemberContext, _ answers: ProbeAnswers
  ) async throws -> [String] {
    var found: [String] = []
    if try await manager.service(for: member, answers: answers) != reply {
      found.append("gives another reply the second time")
    }
    let isRefused = reply.findings.contains { $0.severity == .error }
    for file in reply.files {
      // Nothing is written to a refused host, so the place of its files does not matter.
      if !isRefused { found += PluginConformance.violations(inFile: file, of: member.host) }
      if case .slot(let name) = file.content { found.append("\(file.path) waits for \(name)") }
    }
    if Set(reply.files.map(\.path)).count != reply.files.count { found.append("writes a file twice") }
    for command in reply.activation + reply.start + reply.restart + reply.restartUnchanged + reply.stop
      + reply.retirement + (reply.watchPause.map { $0.begin + $0.end } ?? [])
      + [reply.instance].compactMap(\.self)
    {
      found += PluginConformance.violations(inCommand: command)
    }
    for command in (reply.diagnosis?.logs ?? []) + [reply.diagnosis?.failure].compactMap(\.self) {
      found += PluginConformance.violations(inCommand: command)
    }
    if reply.needsActivation && reply.activation.isEmpty { found.append("needs an activation that it does not have") }
    if reply.needsStart && reply.start.isEmpty { found.append("needs a start that it does not have") }
    if reply.needsRestart && reply.restart.isEmpty { found.append("needs a restart that it does not have") }
    // Restoring a snapshot or removing a member begins with stopping it, whatever its host answered.
    if reply.stop.isEmpty && !isRefused { found.append("cannot stop the member") }
    if reply.start.isEmpty && !reply.stop.isEmpty { found.append("cannot start a member that it stopped") }
    for owner in [reply.owner, reply.memberOwner].compactMap(\.self) where owner.user.isEmpty || owner.group.isEmpty {
      found.append("names no owner")
    }
    if reply.makesMemberOwner && (reply.memberOwner == nil || !reply.needsActivation) {
      found.append("makes an owner that it does not name, or without an activation")
    }
    found += PluginConformance.violations(inImages: reply.images)
    found += PluginConformance.violations(inNeeds: reply.needs)
    found += PluginConformance.violations(inFindings: reply.findings, of: member.host)
    return found
  }
}
