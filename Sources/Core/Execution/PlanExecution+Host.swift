/// One host's part of a stage: one program there, and what its answer means.
extension PlanExecution {
  /// One host's steps: programs there, and between them the steps from here: calls to etcd, and the user's commands.
  func runSteps(
    of host: HostSteps, _ stage: Stage.ID, _ slots: SlotValues
  ) async -> Result<HostResult, RunFailure> {
    var progress = TurnProgress()
    return await runSteps(of: host, stage, slots, &progress)
  }

  /// The same, and notes how far they got.
  func runSteps(
    of host: HostSteps, _ stage: Stage.ID, _ slots: SlotValues, _ progress: inout TurnProgress
  ) async -> Result<HostResult, RunFailure> {
    let start = settings.wallClock()
    settings.report(.hostStarted(stage, host: host.host))
    var own = HostResult()
    var known = slots
    // If the steps call etcd, what comes before the first call leaves nothing in the cluster to roll back.
    var needsUndo = false
    let callsEtcd = host.steps.contains { if case .etcd = $0 { true } else { false } }
    var isUntouched = true
    var isAfterCommand = false
    for (index, segment) in host.segments.enumerated() {
      // A new host can record it only once its own steps are done.
      if index == 0 || segment.isCommand, let failure = await record(host.owes, asOwed: true, on: host.host, stage) {
        settings.report(.hostFailed(stage, host: host.host, why: failure.why))
        return .failure(failure)
      }
      if isAfterCommand, segment.mayStopMember {
        isAfterCommand = false
        if var failure = await closedSince(host, in: stage) {
          settings.report(.hostFailed(stage, host: host.host, why: failure.why))
          if needsUndo { await undo(host, stage, &failure) }
          return .failure(failure)
        }
      }
      if segment.isCommand { isAfterCommand = true }
      if case .call = segment { needsUndo = true } else if !callsEtcd, segment.mayStopMember { needsUndo = true }
      // What a command wrote at this host's turn is more to the later ones there than what it wrote at another's.
      let written = own.outputs.map { StageOutcomes.variable(output: $0.value, of: $0.key) }
      switch await runSegment(segment.knowing(written), of: host.host, stage, known, &progress) {
      case .success(let result):
        known.merge(result.slots)
        own.slots.merge(result.slots)
        own.output += result.output
        own.outputs.merge(result.outputs) { $1 }
        if case .command = segment {} else { isUntouched = false }
      case .failure(var failure):
        if case .command = segment, isUntouched, failure.host != nil, failure.subject == .other {
          failure.code = FindingCode.operatorNotBegun.rawValue
        }
        settings.report(.hostFailed(stage, host: host.host, why: failure.why))
        // If only the user's commands are left, the work is done and stays.
        if needsUndo, !host.segments[index...].allSatisfy(\.isCommand) { await undo(host, stage, &failure) }
        return .failure(failure)
      }
    }
    if let failure = await record(host.owes, asOwed: false, on: host.host, stage) { return .failure(failure) }
    settings.report(
      .hostFinished(stage, host: host.host, steps: host.steps.count, seconds: settings.wallClock() - start))
    return .success(own)
  }

  /// Undoes a host's changes in etcd if the next step failed. A stop by the user is not a failure; and if the lock is
  /// lost, another run may be continuing with them.
  private func undo(_ host: HostSteps, _ stage: Stage.ID, _ failure: inout RunFailure) async {
    guard !host.undo.isEmpty, !stop.isRequested, !Task.isCancelled, failure.subject != .host(.lostLock) else { return }
    if let other = await runQuietly(host.undo, of: host.host, stage) {
      failure.why += "; undoing it failed too: \(other.what): \(other.why)"
      failure.fix = "once both are fixed, run the same command again: it continues from there"
      return
    }
    failure.why +=
      plan.removes(memberOf: host.host)
      ? "; it was undone: the cluster continues without \(host.host)"
      : "; it was undone: the cluster is as it was before"
  }

  /// Runs steps outside a host's turn.
  ///
  /// - Returns: Why they failed; nil: they did not.
  func runQuietly(_ steps: [Step], of host: String, _ stage: Stage.ID) async -> RunFailure? {
    var progress = TurnProgress()
    for segment in HostSteps(host: host, steps: steps).segments {
      if case .failure(let failure) = await runSegment(segment, of: host, stage, SlotValues(), &progress) {
        return failure
      }
    }
    return nil
  }

  private func runSegment(
    _ segment: HostSteps.Segment, of host: String, _ stage: Stage.ID, _ slots: SlotValues,
    _ progress: inout TurnProgress
  ) async -> Result<HostResult, RunFailure> {
    let steps: [Step]
    switch segment {
    case .program(let own): steps = own
    case .reboot(let command):
      guard let session = sessions[host] else { return .failure(RunFailure.notConnected(host, stage: stage)) }
      do { try await reboot(command, on: session) } catch var failure {
        failure.stage = stage
        return .failure(failure)
      }
      return .success(HostResult())
    case .command(let command): return await runCommand(command, at: host, stage)
    case .upload(let upload):
      do { try await receive(upload, on: host, stage) } catch { return .failure(error) }
      return .success(HostResult())
    case .call(let change):
      let start = settings.wallClock()
      do {
        let result = HostResult(slots: try await changeEtcd(change, of: host, stage))
        settings.report(
          .etcdChanged(stage, host: host, what: change.summary, seconds: settings.wallClock() - start))
        return .success(result)
      } catch { return .failure(error) }
    }
    guard let session = overrides[stage]?.sessions[host] ?? sessions[host] else {
      return .failure(RunFailure.notConnected(host, stage: stage))
    }
    do {
      // The user's commands after a host's own steps have a program of their own.
      let isOwn = steps.contains { !$0.isCommand }
      let files = try await suppliedFiles(for: steps, stage, besides: slots)
      let watching = files.watch { settings.report(.programsSent(host: host, sent: $0, total: $1)) }
      defer {
        watching?.cancel()
        files.close()
      }
      var known = slots
      known.merge(files.slots)
      let program = try StepCompiler(
        steps, stage: stage, host: session.host, holder: settings.holder, slots: known,
        despiteAlarms: plan.clearsAlarms(by: stage), keepsStaged: isOwn && holds(.replacesPairsInUse, in: stage),
        failure: plan.diagnoses?[host]?.failure)
      do {
        let replies = try await progress.noting(steps, program) {
          holds(.firstGoesAhead, in: stage)
            ? try await found(program, steps, on: session)
            : try await perform(program, steps, on: session, sending: files.total)
        }
        let own = output(of: steps, on: host, stage, program, replies)
        try await seeServed(program.operations, replies, stage, session)
        return .success(own)
      } catch let error as HostProgramError {
        let step = error.index < program.stepOfOperation.count ? program.stepOfOperation[error.index] : nil
        var failure = RunFailure(error, doing: "work on", host: session.host, stage: stage)
        if let step {
          failure.what = "cannot \(steps[step].summary) on \(host)"
          if case .run(let command) = steps[step] { failure.what = "`\(command.summary)` failed on \(host)" }
        }
        if failure.subject == .host(.unexpected) { failure.code = FindingCode.hostChanged.rawValue }
        failure.fix = Self.fix(error)
        if error.waitFailure != nil {
          failure.what = "the member on \(host) did not become healthy"
          await explain(&failure, after: error, session, in: stage)
        }
        return .failure(failure)
      }
    } catch { return .failure(RunFailure(error, doing: "work on", host: session.host, stage: stage)) }
  }

  /// The programs that steps put on a host; none if the stage brings none.
  private func suppliedFiles(
    for steps: [Step], _ stage: Stage.ID, besides slots: SlotValues
  ) async throws(RunFailure) -> SuppliedFiles {
    try await SuppliedFiles(
      for: holds(.bringsPrograms, in: stage) ? steps : [], besides: slots, from: settings.programSupply)
  }

  /// If a host has no openssl to check which certificates its member shows, checks from this machine, and then removes
  /// their staged copies.
  private func seeServed(
    _ operations: [HostOperation], _ replies: [HostReply], _ stage: Stage.ID, _ session: HostSession
  ) async throws {
    let unseen = zip(operations, replies).compactMap { operation, reply -> (NetworkEndpoint, String)? in
      guard case .served(let endpoint, let certificate, _) = operation, case .unavailable = reply else { return nil }
      return (endpoint, certificate)
    }
    guard !unseen.isEmpty else { return }
    let access = MemberAccess(makeClient: settings.etcdClients)
    for (endpoint, certificate) in unseen {
      try await access.see(certificate, at: endpoint, of: session, toolkit: settings.toolkit)
    }
    let discarded = operations.filter { if case .discard(_, onlyIfSeen: true) = $0 { true } else { false } }
    _ = try await session.perform(
      [.holding(file: session.host.layout.lockFile, holder: settings.holder)]
        + discarded.map { operation -> HostOperation in
          guard case .discard(let folder, _) = operation else { return operation }
          return .discard(stage: folder, onlyIfSeen: false)
        }, timeoutSeconds: 60)
  }

  /// Reports and keeps the output of the user's commands.
  private func output(
    of steps: [Step], on host: String, _ stage: Stage.ID, _ program: StepCompiler, _ replies: [HostReply]
  ) -> HostResult {
    var result = HostResult()
    for (reply, step) in zip(replies, program.stepOfOperation) {
      guard let step, case .run(let command) = steps[step], case .command(_, let output) = reply else { continue }
      let written = String(decoding: output.suffix(OperatorCommandResult.outputLimit), as: UTF8.self)
      settings.report(.commandOutput(stage, host: host, command: command.summary, output: written))
      result.output += written
      if let name = command.hook, !written.isEmpty { result.outputs[name] = written }
    }
    return result
  }

  private static func fix(_ error: HostProgramError) -> String {
    switch error.operation {
    case "expect": "somebody else changed the host; run the same command again to plan from what is there now"
    case "holding": "run the same command again"
    case "await": "once the cause is fixed, run the same command again to continue"
    case "trusts": "find out what listens there, and see etcd's log; run the same command again to continue"
    case "served": "find out what listens there; the new pair is in place, and its copies are kept until it is in use"
    default: "once the cause is fixed, run the same command again to continue"
    }
  }
}

extension Plan {
  /// Whether a stage may be carried out during an alarm.
  fileprivate func clearsAlarms(by id: Stage.ID) -> Bool {
    guard case .oneAtATime(let gate)? = stages.first(where: { $0.id == id })?.rollout else { return false }
    return gate.clearsAlarms
  }
}

extension [Step] {
  /// How long one program with these steps may take: the limits of the steps, and two minutes for files.
  var programSeconds: Double {
    reduce(120) { sum, step in
      switch step {
      case .execute(let command), .run(let command): sum + Double(command.timeoutSeconds)
      case .awaitHealth(_, let seconds, _, _, _): sum + Double(seconds)
      case .awaitServed, .awaitTrust: sum + Double(StepCompiler.servedSeconds)
      default: sum
      }
    }
  }
}

extension HostSteps {
  /// A part of a host's steps that is carried out at once.
  enum Segment: Hashable {
    /// By one program on the host.
    case program([Step])
    /// By a call to etcd.
    case call(EtcdChange)
    /// By a snapshot that is sent there.
    case upload(SnapshotUpload)
    /// By a command of the user's on the operator's machine.
    case command(OperatorCommand)
    /// By a reboot, which this command begins.
    case reboot(HostCommand)

    /// Whether it is a command of the user's.
    var isCommand: Bool {
      switch self {
      case .program(let steps): steps.allSatisfy(\.isCommand)
      case .command: true
      case .call, .upload, .reboot: false
      }
    }

    /// Whether the member of the host may stop answering because of it. A command of the user's is not asked for.
    var mayStopMember: Bool {
      switch self {
      case .program(let steps): steps.contains { $0.mayStopMember && !$0.isCommand }
      case .call(let change): Step.etcd(change).mayStopMember
      case .reboot: true
      case .command, .upload: false
      }
    }

    /// The part with more variables in the environment of the user's commands.
    func knowing(_ variables: [StageOutcomes.Variable]) -> Segment {
      switch self {
      case .program(let steps): .program(steps.map { $0.knowing(variables) })
      case .command(let command):
        if case .runHere(let command) = Step.runHere(command).knowing(variables) { .command(command) } else { self }
      case .call, .upload, .reboot: self
      }
    }
  }

  /// The steps, split at what is done from here, and before and after the user's commands: each knows what earlier
  /// ones wrote, and the gate is asked again before the host's own steps.
  var segments: [Segment] {
    var segments: [Segment] = []
    for step in steps {
      if case .etcd(let change) = step {
        segments.append(.call(change))
      } else if case .receive(let upload) = step {
        segments.append(.upload(upload))
      } else if case .runHere(let command) = step {
        segments.append(.command(command))
      } else if case .execute(let command) = step, step == .reboot {
        segments.append(.reboot(command))
      } else if case .run(let command) = step, command.hook != nil {
        segments.append(.program([step]))
      } else if case .program(let before)? = segments.last, step.isCommand || !before.allSatisfy(\.isCommand) {
        segments[segments.count - 1] = .program(before + [step])
      } else {
        segments.append(.program([step]))
      }
    }
    return segments
  }
}
