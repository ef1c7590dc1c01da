/// How to undo the steps of a host where they failed, if its stage can.
extension PlanExecution {
  /// How long a member may take to serve again in the unit that it was adopted from.
  private static let formerUnitTimeout = Duration.seconds(60)

  /// Whether a stage gives members another version of etcd, or of the programs that run them.
  func changesVersion(_ stage: Stage) -> Bool { plan.goal == .upgrade || stage.rules.contains(.bringsPrograms) }

  /// Undoes what a host's steps did before they failed, if the stage says how. A member that they did not reach is not
  /// restarted, and one that became healthy keeps what it got.
  ///
  /// - Parameter before: What the members answered before the host was touched.
  /// - Returns: The failure, and the state that the host is left in.
  func takenBack(
    _ host: String, _ stage: Stage, _ failure: RunFailure, _ progress: TurnProgress, before: ClusterObservation
  ) async -> RunFailure {
    guard let undoing = stage.undoing.first(where: { $0.host == host }), !progress.sawHealthy,
      ![.host(.changed), .host(.lostLock), .host(.spared), .connection(.cancelled), .gate].contains(failure.subject)
    else { return failure }
    let steps = undoing.steps(after: progress)
    // The rollback of a restart ends with the wait for the member, or with its start.
    guard steps.last == undoing.steps.last else {
      var failure = failure
      let other = steps.isEmpty ? nil : await runQuietly(steps, of: host, stage.id)
      failure.why += "; the member was not restarted"
      if let other { failure.why += ", but its old files could not be put back: \(other.what): \(other.why)" }
      return failure
    }
    if let moved = await movedOn(host, before: before), !(await goesBack(moved, host, stage.id)) {
      return failure.leftBehind(by: moved)
    }
    let start = settings.wallClock()
    settings.report(.takingBack(stage.id, host: host, why: failure.why))
    settings.report(.hostStarted(stage.id, host: host))
    var other = await runQuietly(steps, of: host, stage.id)
    if other == nil, !steps.contains(where: \.awaitsHealth) { other = await silence(of: host) }
    if let other {
      settings.report(.hostFailed(stage.id, host: host, why: other.why))
      if let moved = await movedOn(host, before: before) { return failure.leftBehind(by: moved) }
      var failure = failure
      failure.why += "; and it could not be rolled back: \(other.what): \(other.why)"
      if plan.goal == .upgrade, plan.spec.hosts.count > 1, await clusterVersion(besides: host) == nil {
        failure.why += "; no other member reports the cluster's version, so the old etcd may be too old for it by now"
      }
      return failure
    }
    settings.report(.hostFinished(stage.id, host: host, steps: steps.count, seconds: settings.wallClock() - start))
    var taken = failure.takenBack(host, before: before, now: await observe())
    if !changesVersion(stage) {
      taken.code = failure.code
      taken.fix = "correct the configuration, or whatever else caused it, and run the same command again"
    }
    return taken
  }

  /// Waits for a member that its host cannot wait for: in its former unit it may have no metrics listener.
  ///
  /// - Returns: Why it does not serve; nil: it does.
  private func silence(of host: String) async -> RunFailure? {
    let deadline = settings.clock.now + Self.formerUnitTimeout
    while let why = await observe()[host]?.health.reason {
      guard await settings.clock.pause(.seconds(1), before: deadline) else {
        return RunFailure(host: host, code: .hostAwait, what: "the member does not serve", why: why)
      }
    }
    return nil
  }
}

extension RunFailure {
  /// The failure of a host that has its earlier files again, and whose member is healthy.
  ///
  /// The host decides which etcd these files start: if its program was replaced in place, the old one is gone.
  ///
  /// - Parameters:
  ///   - before: What the members answered before the host was touched.
  ///   - now: What they answer since.
  func takenBack(_ host: String, before: ClusterObservation, now: ClusterObservation) -> RunFailure {
    var failure = self
    failure.code = "upgrade.taken-back"
    failure.fix = "fix the cause and run the same command again"
    guard let old = before[host]?.version, let new = now[host]?.version else {
      failure.why += "; its old files are back, but it does not say which etcd it runs"
      failure.fix += "; `quorate status` shows what the members run"
      return failure
    }
    guard new != old else {
      failure.why += "; it was rolled back, and runs as before"
      failure.fix += "; or roll back the members that are done: quorate apply with the previous version"
      return failure
    }
    failure.why += "; its old files are back, but it runs etcd \(new), not \(old)"
    let line = Version(old)?.minorText ?? old
    let isWayOpen = now.members.contains { $0.version.flatMap { Version($0) }?.minorText == line }
    failure.fix +=
      isWayOpen
      ? "; or go back: if the host's program was replaced, install etcd \(old) again, then quorate apply with the "
        + "previous version"
      : "; no member runs etcd \(line) any more, so the only way back is the snapshot that was taken first: quorate "
        + "restore FILE"
    return failure
  }
}
