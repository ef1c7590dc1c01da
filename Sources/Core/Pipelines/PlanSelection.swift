extension Plan {
  /// This plan as a selection has it: some of its stages, on some of its hosts, with the user's commands in between.
  ///
  /// The order stays the goal's. A stage whose preconditions the selection leaves out while the plan has work for them is
  /// an error among the findings, as is a part of founding.
  public func selecting(_ selection: StageSelection) -> Plan { selecting(selection, owed: OwedCommands()) }

  /// The same, with the commands that earlier runs of the pipeline still owe.
  func selecting(_ selection: StageSelection, owed: OwedCommands) -> Plan {
    var plan = self
    plan.selection = selection
    // Whatever is selected, an interrupted run's work is finished first, and hosts get what they lack: before that, the rest
    // cannot be planned. Another plan follows.
    guard !onlyResumes else { return plan }
    var chooser = StageChooser(plan: self, selection: selection, owed: owed)
    chooser.choose()
    plan.stages = chooser.stages
    plan.findings += chooser.findings
    guard !Goal.withHooks.contains(goal) else { return plan }
    plan.leftOut = chooser.leftOut
    plan.looksAtHealth = chooser.looksAtHealth
    return plan
  }
}

/// Takes a plan's stages, part by part of a pipeline.
private struct StageChooser {
  let plan: Plan
  let selection: StageSelection
  let owed: OwedCommands
  var stages: [Stage] = []
  var leftOut: [LeftOutStage] = []
  var findings: [Finding] = []
  var looksAtHealth = false
  /// The commands so far: everything after a command waits for it.
  private var barrier: [Stage.ID] = []

  init(plan: Plan, selection: StageSelection, owed: OwedCommands) {
    (self.plan, self.selection, self.owed) = (plan, selection, owed)
  }

  mutating func choose() {
    let own = selection.pipeline
    let pipeline = Goal.withHooks.contains(plan.goal) ? own.covering(plan.stages.map(\.id)) : own.carryingControlPlane
    for part in pipeline.parts {
      let reason = selection.reason(toLeaveOut: part)
      switch part {
      case .survey: break
      case .health: looksAtHealth = reason == nil
      case .run(let command): if reason == nil { add(command) }
      case .stage(let selected):
        if reason == nil { addOwedTurns(of: selected) }
        guard let stage = plan.stages.first(where: { $0.id == selected.id }) else {
          if reason == nil, !owed.hosts(with: entry(.after, selected)).isEmpty { addAfter(selected) }
          continue
        }
        if let reason { leaveOut(stage, stage.hosts.map(\.host), reason) } else { add(stage, selected) }
      }
    }
    let named = pipeline.parts.map(\.name)
    for stage in plan.stages where !named.contains(stage.id.rawValue) {
      leaveOut(stage, stage.hosts.map(\.host), "the pipeline \(pipeline.name)")
    }
    checkPreconditions()
  }

  private mutating func leaveOut(_ stage: Stage, _ hosts: [String], _ why: String) {
    guard !hosts.isEmpty else { return }
    leftOut.append(LeftOutStage(id: stage.id, hosts: hosts, why: why))
  }

  private mutating func add(_ stage: Stage, _ selected: SelectedStage) {
    let all = stage.hosts.map(\.host)
    let byPipeline = all.filter { selected.hosts?.contains($0) ?? true }
    let hosts = byPipeline.filter { selection.hosts?.contains($0) ?? true }
    leaveOut(stage, all.filter { !byPipeline.contains($0) }, "the pipeline \(selection.pipeline.name)")
    leaveOut(
      stage, byPipeline.filter { !hosts.contains($0) }, "--hosts \((selection.hosts ?? []).joined(separator: ","))")
    guard !hosts.isEmpty else { return }
    for command in selected.before { add(command) }
    var chosen = stage
    chosen.after += barrier
    chosen.issuer = selected.issuer
    chosen.transport = selected.transport
    chosen.certificates.removeAll { !hosts.contains($0.host) }
    chosen.keeping.removeAll { !hosts.contains($0.host) }
    chosen.hosts = stage.hosts.filter { hosts.contains($0.host) }.map { turn in
      let after = steps(selected.afterEach, at: turn.host)
      var chosen = turn
      chosen.steps = steps(selected.beforeEach, at: turn.host) + turn.steps + after
      if !after.isEmpty { chosen.owes = [entry(.afterEach, selected)] }
      return chosen
    }
    if !selected.after.isEmpty { chosen.owes = entry(.after, selected) }
    stages.append(chosen)
    addAfter(selected)
  }

  private func entry(_ hook: OwedCommands.Hook, _ selected: SelectedStage) -> String {
    OwedCommands.entry(hook, of: selected.id, in: selection.pipeline)
  }

  /// Commands at a member's turn. Control-plane nodes get none.
  private func steps(_ commands: [PipelineCommand], at name: String) -> [Step] {
    guard let host = plan.hosts.first(where: { $0.name == name && !plan.spec.controlPlane.contains($0) }) else {
      return []
    }
    return commands.compactMap { $0.step(at: host, of: plan.spec) }
  }

  private mutating func addAfter(_ selected: SelectedStage) {
    let count = stages.count
    for command in selected.after { add(command) }
    if stages.count > count { stages[stages.count - 1].settles = entry(.after, selected) }
  }

  /// Adds `afterEach` for the hosts that are owed it, unless the stage begins with their turn. Otherwise a second member
  /// could be drained while the first one still is.
  private mutating func addOwedTurns(of selected: SelectedStage) {
    let entry = entry(.afterEach, selected)
    let working = plan.stages.filter { $0.id == selected.id }
      .flatMap { $0.hosts.prefix($0.rollout == .together ? .max : 1) }.map(\.host)
    let owing = owed.hosts(with: entry).subtracting(working)
    for name in owing.subtracting(plan.hosts.map(\.name)).sorted() {
      findings.append(
        Finding(
          .warning, code: "pipeline.owed",
          what: "`afterEach` of the stage \(selected.id.rawValue) has not run for \(HostWords.printable(name))",
          why: "that host has left the cluster and the configuration since",
          fix: "do it by hand, then delete its line from the file `owed` in the first host's /etc/kubernetes/quorate"))
    }
    for name in plan.hosts.map(\.name) where owing.contains(name) && selection.hosts?.contains(name) != false {
      if !stages.contains(where: { $0.id == .owed }) {
        var gate = GateRule()
        gate.disturbs = false
        stages.append(Stage(id: .owed, after: stages.map(\.id), rollout: .oneAtATime(gate: gate), hosts: []))
        barrier = [.owed]
      }
      guard let index = stages.firstIndex(where: { $0.id == .owed }) else { continue }
      // A host has one turn in a stage.
      var turn = stages[index].hosts.first { $0.host == name } ?? HostSteps(host: name, steps: [])
      turn.steps += steps(selected.afterEach, at: name)
      turn.owes = (turn.owes ?? []) + [entry]
      stages[index].hosts = stages[index].hosts.filter { $0.host != name } + [turn]
    }
  }

  private mutating func add(_ command: PipelineCommand) {
    let hosts = command.hosts(of: plan.spec).filter { selection.hosts?.contains($0) ?? true }
    let places = command.place == .here ? [PipelineCommand.operatorName] : hosts
    guard !places.isEmpty else { return }
    stages.append(
      Stage(
        id: command.stage, after: stages.map(\.id), rollout: .together,
        hosts: places.map { place in
          HostSteps(host: place, steps: command.step(in: place, of: plan.spec).map { [$0] } ?? [])
        },
        command: command))
    stages[stages.count - 1].followsHealth = looksAtHealth
    barrier = [command.stage]
  }

  /// A stage needs the stages before it, if the plan has work for them, on all of their hosts.
  private mutating func checkPreconditions() {
    for stage in stages where stage.command == nil {
      for need in stage.after {
        for missing in leftOut where missing.id == need { refuse(stage.id.rawValue, missing) }
      }
      if stage.id == .founding, let missing = leftOut.first(where: { $0.id == .founding }) {
        findings.append(
          Finding(
            .error, code: "pipeline.precondition", what: "`founding` starts all members together",
            why: "\(missing.why) leaves out \(missing.hosts.joined(separator: ", "))", fix: "carry it out on all hosts")
        )
      }
      makesAuthorityWhereItRests(stage)
    }
    if looksAtHealth, let missing = leftOut.first(where: { $0.id == .founding }) { refuse("health", missing) }
  }

  private mutating func refuse(_ stage: String, _ missing: LeftOutStage) {
    findings.append(
      Finding(
        .error, code: "pipeline.precondition", what: "`\(stage)` needs `\(missing.id.rawValue)` first",
        why: "there is work for it on \(missing.hosts.joined(separator: ", ")), which \(missing.why) leaves out",
        fix: "carry out `\(missing.id.rawValue)` as well, or leave out `\(stage)` too"))
  }

  /// A new CA whose key rests on the first host is made there or nowhere.
  private mutating func makesAuthorityWhereItRests(_ stage: Stage) {
    guard stage.id == .files, case .new = plan.authority, plan.spec.authority.keyAt == .firstHost,
      let first = plan.spec.hosts.first?.name, !stage.hosts.contains(where: { $0.host == first })
    else { return }
    findings.append(
      Finding(
        .error, code: "pipeline.precondition", what: "`files` creates the CA, but \(first) is left out",
        why: "the CA's key is kept on the first host (`ca.keyAt: first-host`)", fix: "include \(first) as well"))
  }
}

extension Pipeline {
  /// With the stage `control-plane` in its place, if the pipeline changes members and does not name it: a member must not
  /// leave while API servers depend on it.
  fileprivate var carryingControlPlane: Pipeline {
    let ids = parts.map { part -> Stage.ID? in if case .stage(let selected) = part { selected.id } else { nil } }
    guard !ids.contains(.controlPlane) else { return self }
    let before = ids.firstIndex { $0 == .leaving || $0 == .update }
    guard let index = before ?? ids.lastIndex(where: { $0?.changesMembers == true }).map({ $0 + 1 }) else {
      return self
    }
    var pipeline = self
    pipeline.parts.insert(.stage(SelectedStage(.controlPlane)), at: index)
    return pipeline
  }
}

extension Pipeline {
  /// With all stages of a plan. One that it does not name comes directly before the next named one. The rest follows the
  /// last named one, or else comes at the end, before `health`.
  fileprivate func covering(_ planned: [Stage.ID]) -> Pipeline {
    var rest = planned[...]
    var all: [Part] = []
    let named = parts.compactMap { part -> SelectedStage? in if case .stage(let own) = part { own } else { nil } }
    func take(_ count: Int = .max) {
      all += rest.prefix(count).map { id in .stage(named.first { $0.id == id } ?? SelectedStage(id)) }
      rest = rest.dropFirst(count)
    }
    for part in parts {
      guard case .stage(let stage) = part else {
        if part == .health { take() }
        all.append(part)
        continue
      }
      // The plan's order counts, even if it is not the goal's.
      if let index = rest.firstIndex(of: stage.id) {
        take(index - rest.startIndex + 1)
      } else if !planned.contains(stage.id) {
        let later = goal.stages.drop { $0 != stage.id }
        take(rest.prefix { !later.contains($0) }.count)
        // It may be owed commands.
        all.append(part)
      }
      if stage.id == named.last?.id { take() }
    }
    take()
    return Pipeline(name: name, goal: goal, parts: all)
  }
}
