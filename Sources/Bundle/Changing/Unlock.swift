public import QuorateCore

extension ManagedCluster {
  /// Releases the hosts' locks if their holder is gone.
  ///
  /// - Parameters:
  ///   - force: Whether they are taken from a run that is alive. That run can change nothing more.
  ///   - seen: Receives each host's lock as it was found.
  /// - Returns: The locks that were ended.
  @discardableResult
  public func unlock(
    force: Bool = false, seen: (HostSpec, LockState) -> Void = { _, _ in }
  ) async throws(ClusterProblem) -> [LockState] {
    try await withRun { managed in
      var failures = await managed.run.connect()
      var taken: [(host: HostSpec, state: LockState)] = []
      for (host, result) in await managed.run.lockStates() where !failures.contains(where: { $0.host == host.name }) {
        switch result {
        case .failure(let failure): failures.append(failure)
        case .success(let state):
          seen(host, state)
          if !state.isFree { taken.append((host, state)) }
        }
      }
      if !force, let alive = taken.first(where: \.state.isAlive) {
        let holder = alive.state.holder?.description ?? "a run that left no name"
        let locked = RunFailure(
          host: alive.host.name, code: .runLocked, what: "a run that is still alive holds the lock: \(holder)",
          why: "without its lock it would stop half way",
          fix: "wait, or stop it where it runs; to take the lock away from it: quorate unlock --force \(spec.name)")
        throw ClusterProblem(failures + [locked])
      }
      for (host, state) in taken {
        if let failure = await managed.run.endLock(on: host, as: state) { failures.append(failure) }
      }
      let hosts = failures.compactMap(\.host).joined(separator: ", ")
      try managed.check(
        failures, now: taken.isEmpty ? ClusterProblem.nothingChanged : "the lock is as it was on \(hosts)")
      return taken.map(\.state)
    }
  }
}
