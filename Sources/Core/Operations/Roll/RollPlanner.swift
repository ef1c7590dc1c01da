/// The turns of a roll, and what forbids it.
struct RollPlanner {
  let input: PlanInput
  let roll: Roll

  private var request: RollRequest { roll.request }
  private var hosts: [HostInput] { input.hosts.filter { request.hosts?.contains($0.host.name) ?? true } }

  func plan() -> Plan {
    var findings = roll.findings(of: input) + (input.isFounded ? [] : [input.notFounded]) + unusableCommand
    if var differing = input.observation.hashesDiffer {
      differing.what = "a member would not come back from a restart: \(differing.what)"
      findings.append(differing)
    }
    guard !findings.contains(where: { $0.severity == .error }) else {
      return input.plan(for: Roll.goal, [], findings: findings)
    }
    let turns = hosts.sorted { rank($0) < rank($1) }.map(turn).filter { !$0.steps.isEmpty }
    let forgetting = hosts.map { host in
      let layout = host.host.layout
      let command = HostCommand(
        ["rm", "-f", "--", layout.rollRecord, layout.rollLog], summary: "forget the roll's progress")
      return HostSteps(host: host.host.name, steps: [.execute(command)])
    }
    var stages: [Stage] = []
    if request.startsOver {
      stages.append(Stage(id: .startingOver, after: [], rollout: .together, hosts: forgetting))
    }
    if !turns.isEmpty {
      stages.append(Stage(id: .rolling, after: stages.map(\.id), rollout: .oneAtATime(gate: input.gate), hosts: turns))
    }
    stages.append(Stage(id: .rolled, after: stages.map(\.id), rollout: .together, hosts: forgetting))
    var plan = input.plan(
      for: Roll.goal, stages, findings: findings + unrebootable + closedGate(for: turns) + hosts.compactMap(note))
    // A paused member is down on purpose.
    plan.looksAtHealth = input.hosts.allSatisfy { $0.pausedSince == nil }
    return plan
  }

  /// A member that is down goes first, as its turn costs no quorum. Then one that was begun, and the leader last.
  private func rank(_ host: HostInput) -> Int {
    !host.isHealthy ? 0 : progress(host).ranAt != nil ? 1 : leads(host) ? 3 : 2
  }

  private func leads(_ host: HostInput) -> Bool { input.observation[host.host.name]?.status?.isLeader == true }

  private func progress(_ host: HostInput) -> RollProgress {
    RollProgress(of: request, on: host, boot: roll.boots[host.host.name])
  }

  private func turn(_ host: HostInput) -> HostSteps {
    let progress = progress(host)
    var steps: [Step] = []
    if progress.ranAt == nil {
      // The command may restart the member. Before a reboot, leadership is transferred anyway.
      if leads(host), !request.reboots, input.hosts.count(where: \.isHealthy) > 1 {
        steps.append(.etcd(.moveLeader(to: nil)))
      }
      steps.append(command(on: host.host))
    }
    if request.reboots, !progress.isRebooted { steps.append(.reboot) }
    if host.pausedSince != nil {
      // The command or the reboot may have started it.
      if !steps.isEmpty { steps += host.service.stop.map(Step.execute) }
    } else if !steps.isEmpty || !host.isHealthy {
      // A healthy member serves linearizable reads, so it has caught up.
      steps.append(.awaitHealth(endpoint: host.host.metricsEndpoint, seconds: 600, restarted: false))
    }
    return HostSteps(host: host.host.name, steps: steps)
  }

  private func command(on host: HostSpec) -> Step {
    let arguments = RollProgress.recording(request, on: host)
    guard !request.command.isEmpty else { return .execute(HostCommand(arguments, summary: "record the host's turn")) }
    var command = PipelineCommand(
      name: "roll", place: .every, arguments: arguments, timeoutSeconds: request.timeoutSeconds
    ).command(on: host, of: input.spec)
    command.summary = request.command.map(ShellWord.quoted).joined(separator: " ")
    return .run(command)
  }

  private func note(_ host: HostInput) -> Finding? {
    let name = host.host.name
    if let time = progress(host).ranAt {
      return Finding(
        .note, code: "roll.continued", host: name, what: "an unfinished roll had its turn on \(name) at \(time)",
        why: "what is done there is not done again", fix: "to start over, add --again")
    }
    return host.pausedSince.map { .paused(name, since: $0, .note) }
  }

  private var unusableCommand: [Finding] {
    let why: String
    if request.command.isEmpty, !request.reboots {
      why = "there is neither a command nor a reboot"
    } else if request.command.contains(where: { $0.contains(where: \.isNewline) }) {
      why = "an argument has a line break"
    } else {
      return []
    }
    return [
      Finding(
        .error, code: "usage.roll", what: "this cannot be run on the hosts", why: why,
        fix: "write one line after `--`; for several commands: -- sh -c 'FIRST && SECOND'")
    ]
  }

  /// Hosts whose reboot would take down more than their own member.
  private var unrebootable: [Finding] {
    guard request.reboots else { return [] }
    return hosts.compactMap { host in
      let (name, boot) = (host.host.name, progress(host).boot)
      let twin = input.hosts.first { $0.host.name != name && progress($0).boot == boot }
      let why: String
      if boot == nil {
        why = "it does not say its boot id (\(BootID.path)), so a reboot could not be seen"
      } else if boot == roll.ownBoot || host.host.root != nil {
        why = "it is this machine, or a container or folder on a machine"
      } else if let twin {
        why = "it is the same machine as \(twin.host.name)"
      } else {
        return nil
      }
      return Finding(
        .error, code: "roll.no-reboot", host: name, what: "the host cannot be rebooted from here", why: why,
        fix: "leave out --reboot, or choose other hosts with --hosts")
    }
  }

  /// The gate's verdict on the first member that serves, unless an earlier turn may open it.
  private func closedGate(for turns: [HostSteps]) -> [Finding] {
    let own = turns.compactMap { turn in hosts.first { $0.host.name == turn.host } }
    guard let first = own.first(where: { $0.pausedSince == nil }), first.isHealthy else { return [] }
    let verdict = HealthGate(target: first.host.name, acceptsDowntime: input.acceptsDowntime).judge(input.observation)
    guard !verdict.isOpen, let turn = turns.first(where: { $0.host == first.host.name }) else { return [] }
    var failure = RunFailure(verdict, keeping: turn, in: .rolling)
    if let paused = input.hosts.first(where: { $0.pausedSince != nil })?.host.name {
      failure.fix = "run quorate member resume \(paused) first; or roll only its host: --hosts \(paused)"
    }
    return [Finding(failure)]
  }
}
