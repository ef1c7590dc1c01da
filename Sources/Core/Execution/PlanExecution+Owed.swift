/// Keeps the hosts' lists of owed commands.
extension PlanExecution {
  /// Adds entries to a host's list, or removes them.
  ///
  /// - Parameter name: The host; nil: the first one that is connected.
  /// - Returns: Why that failed; nil: it did not.
  func record(_ entries: [String]?, asOwed isOwed: Bool, on name: String?, _ stage: Stage.ID) async -> RunFailure? {
    guard var entries else { return nil }
    var name = name
    // A host that leaves may be gone, so one that stays keeps its entries.
    if let leaving = name, !plan.spec.hosts.contains(where: { $0.name == leaving }) {
      (entries, name) = (entries.map { "\($0) \(leaving)" }, nil)
    }
    let hosts = plan.spec.hosts.filter { sessions[$0.name] != nil && (name == nil || $0.name == name) }
    // Another host may have been the first one when an entry was added.
    for host in isOwed ? Array(hosts.prefix(1)) : hosts {
      let steps = entries.map { OwedCommands.step($0, isOwed: isOwed, on: host) }
      if let failure = await runQuietly(steps, of: host.name, stage) { return failure }
    }
    return nil
  }
}
