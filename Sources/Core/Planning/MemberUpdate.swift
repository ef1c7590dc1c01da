/// How a member of an existing cluster is started or updated, on a host that differs.
struct MemberUpdate {
  let input: PlanInput

  /// Whether a member is down and needs nothing but to be started. Alone, each of them might wait for the others.
  func isDown(_ part: HostDifference) -> Bool {
    let service = part.host.service
    // A manifest that is not there is that of a member that was stopped; writing it is part of starting.
    let isManifestGone = service.needsStart && part.manifest.allSatisfy(\.isAddition)
    let isChanged =
      part.changesService || !part.files.isEmpty || !(part.manifest.isEmpty || isManifestGone) || moves(part)
      || exchangesProgram(part)
    return !part.host.isHealthy && !isChanged && (service.needsStart || service.needsActivation)
  }

  /// Whether something is to be done on a host whose member is part of the cluster.
  func isOutOfDate(_ part: HostDifference) -> Bool {
    let versions = EtcdVersions(input: input)
    guard !versions.changesMinorVersion(part.host) || versions.knowsAllVersions else { return false }
    let differs = !(part.service.isEmpty && part.files.isEmpty && part.manifest.isEmpty && part.leftovers.isEmpty)
    let service = part.host.service
    return differs || service.needsStart || service.needsRestart || versions.runsOtherProgram(part.host) || moves(part)
      || exchangesProgram(part)
  }

  /// Whether a program of the host is replaced, or an earlier exchange has not come to its end.
  private func exchangesProgram(_ part: HostDifference) -> Bool {
    input.exchanges[part.host.host.name] != nil || HostExchange(of: part.host, in: input) != nil
  }

  /// What brings a host up to date.
  func steps(_ part: HostDifference) -> HostSteps {
    guard let exchange = HostExchange(of: part.host, in: input) else { return ownSteps(part) }
    let own =
      exchange.changesRuntime && !moves(part)
      ? stepsWithNewRuntime(part, exchange) : exchange.activation + ownSteps(part).steps
    return HostSteps(part, exchange.before + own + exchange.after)
  }

  /// The steps after the programs that run the member were replaced.
  ///
  /// The kubelet is paused until all files are in place, so the new one never sees the old manifest. The member keeps running
  /// meanwhile. Then it is restarted once, even if its manifest is the same: only that proves that the new programs can run it.
  private func stepsWithNewRuntime(_ part: HostDifference, _ exchange: HostExchange) -> [Step] {
    let service = part.host.service
    var steps = (service.watchPause?.begin ?? []).map(Step.execute)
    steps += exchange.activation + part.folders + part.files + part.manifest + part.service
    steps += (service.watchPause?.end ?? []).map(Step.execute)
    steps += service.needsStart ? part.start : service.restartUnchanged.map(Step.execute)
    // A pod's UID depends on the kubelet's version too, so the member's start time tells whether it was restarted.
    steps.append(.awaitHealth(endpoint: part.host.host.metricsEndpoint, seconds: 180, restarted: true, surely: true))
    return steps + part.awaitServed + part.leftovers
  }

  /// The same without the exchange of programs.
  private func ownSteps(_ part: HostDifference) -> HostSteps {
    let service = part.host.service
    let restarts = service.needsRestart || part.manifestRestarts
    let isExchanged = EtcdVersions(input: input).runsOtherProgram(part.host)
    let restart = restarts ? service.restart : isExchanged ? service.restartUnchanged : []
    var health = part.awaitHealth(restarted: restarts || isExchanged, surely: part.surelyRestarts)
    // A restarted kubelet may recreate its pods, and one with another version does (kubernetes/kubernetes 116080):
    // the next member waits for that.
    if !restarts, !isExchanged, part.changesService || service.needsActivation, part.host.isHealthy,
      service.instance != nil
    {
      health = part.awaitHealth(restarted: true)
    }
    if let move = input.moves.data[part.host.host.name] { return movingData(part, move) }
    let address = newAddress(part)
    return HostSteps(
      part,
      part.service + part.folders + part.files + address.before + part.manifest
        + (service.needsStart ? [] : restart.map(Step.execute)) + part.start + [health] + address.after
        + part.awaitServed + part.leftovers)
  }
}
