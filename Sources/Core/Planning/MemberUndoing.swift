/// What returns a host to its earlier state if its steps fail.
struct MemberUndoing {
  let input: PlanInput

  /// The steps that undo a host's steps: they put the earlier programs and files back, and start again what was started. Nil:
  /// there is nothing to put back.
  func steps(for host: HostSteps) -> HostSteps? {
    guard let own = input.hosts.first(where: { $0.host.name == host.host }) else { return nil }
    let exchange = HostExchange(of: own, in: input)
    var back = exchange?.undoing ?? []
    for case .write(let change) in host.steps where change.file.path != own.host.layout.installedRecord {
      guard case .bytes = change.file.content, exchange?.places.contains(change.file.path) != true else { continue }
      if let before = change.seen.content, change.seen.kind == .regular {
        var file = change.file
        file.content = .bytes(before)
        file.mode = change.seen.mode
        back.append(
          .write(
            FileChange(
              file: file,
              seen: ObservedFile(kind: .regular, mode: change.file.mode, fingerprint: ObservedFile.planned),
              reasons: ["as it was"])))
      }
    }
    guard !back.isEmpty else { return nil }
    var commands = host.steps.filter { step in
      if case .execute = step { exchange?.before.contains(step) != true } else { false }
    }
    if let exchange, exchange.changesRuntime {
      // The service manager's commands are for the new kubelet. The earlier one finds its pod, or starts it.
      commands = exchange.activation + (own.service.watchPause?.end ?? []).map(Step.execute)
    }
    return HostSteps(
      host: host.host,
      steps: back + commands + [.awaitHealth(endpoint: own.host.metricsEndpoint, seconds: 180, restarted: false)])
  }
}
