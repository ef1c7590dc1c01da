/// What returns a host to its earlier state if its steps fail.
struct MemberUndoing {
  let input: PlanInput

  /// A step that takes something back, and the index of the turn's step that makes it necessary.
  private typealias Entry = (step: Step, cause: Int)

  /// The steps that undo a host's turn: they put the earlier programs and files back, and start again what was started. Nil:
  /// there is nothing to put back, or the member moves, and its old files would no longer lead to its data or its peers.
  func steps(for turn: HostSteps) -> HostSteps? {
    guard let host = input.hosts.first(where: { $0.host.name == turn.host }), input.moves.data[turn.host] == nil,
      !input.moves.addresses.subtracting(input.moves.named).contains(turn.host)
    else { return nil }
    let exchange = HostExchange(of: host, in: input)
    let steps = turn.ownSteps
    // The first step that changes something is the one after those that only say what is installed.
    let first = steps.firstIndex { if case .install = $0 { false } else { true } } ?? 0
    var entries: [Entry] = (exchange?.undoing ?? []).map { ($0, first) }
    if let former = FormerUnit(host) {
      entries += givingBack(host, to: former, steps)
    } else {
      entries += files(of: host, steps, besides: exchange?.places ?? [])
      guard !entries.isEmpty else { return nil }
      entries += restarting(host, steps, exchange)
    }
    var undoing = HostSteps(host: turn.host, steps: entries.map(\.step))
    undoing.takesBack = entries.map(\.cause)
    return undoing
  }

  /// Writes back the files that the turn replaces. The records stay, like the certificates: they are true either way.
  private func files(of host: HostInput, _ steps: [Step], besides places: [String]) -> [Entry] {
    let staying = places + [host.host.layout.installedRecord, host.host.layout.memberRecord]
    return steps.enumerated().compactMap { index, step in
      guard case .write(let change) = step, case .bytes = change.file.content, !staying.contains(change.file.path),
        change.seen.kind == .regular, let before = change.seen.content
      else { return nil }
      var file = change.file
      (file.content, file.mode) = (.bytes(before), change.seen.mode)
      let written = ObservedFile(kind: .regular, mode: change.file.mode, fingerprint: ObservedFile.planned)
      return (.write(FileChange(file: file, seen: written, reasons: ["as it was"])), index)
    }
  }

  /// Repeats the turn's commands, and waits for the member.
  private func restarting(_ host: HostInput, _ steps: [Step], _ exchange: HostExchange?) -> [Entry] {
    let service = host.service
    let health = Step.awaitHealth(endpoint: host.host.metricsEndpoint, seconds: 180, restarted: false)
    if let exchange, exchange.changesRuntime {
      // The service manager's commands are for the new kubelet. The earlier one finds its pod, or starts it.
      let all = exchange.activation + (service.watchPause?.end ?? []).map(Step.execute) + [health]
      return all.map { ($0, exchange.before.count) }
    }
    let ofExchange = exchange.map { $0.before + $0.activation } ?? []
    let commands = steps.enumerated().compactMap { index, step -> Entry? in
      guard case .execute(let command) = step, !ofExchange.contains(step) else { return nil }
      // An activation may check for the new files. The wait for the member tells whether the old ones work.
      return (service.activation.contains(command) ? .execute(command.ignoringFailure) : step, index)
    }
    // A kubelet restarts the member for its manifest alone.
    let restart = (service.restart + service.restartUnchanged + service.start).map(Step.execute)
    let restarted = steps.firstIndex { step in
      restart.contains(step) || step.awaitsHealth || step.writes(host.host.layout.staticPodManifest)
    }
    return commands + [(health, restarted ?? 0)]
  }

  /// Ends Quorate's service, and lets the unit run the member again. Its own files were never touched.
  private func givingBack(_ host: HostInput, to former: FormerUnit, _ steps: [Step]) -> [Entry] {
    let ended = steps.firstIndex { step in former.ending.contains { .execute($0) == step } } ?? 0
    return host.service.stop.map { (.execute($0), ended) } + host.service.retirement.map { (.execute($0), 0) }
      + [(.execute(former.revival), ended)]
  }
}

extension HostCommand {
  fileprivate var ignoringFailure: HostCommand {
    HostCommand(
      ["sh", "-c", #""$@" || true"#, "quorate"] + arguments, timeoutSeconds: timeoutSeconds, summary: summary)
  }
}
