internal import QuorateBundle

/// `status --watch`: the members, drawn again in place, within 80 columns.
struct MemberBoard {
  private let invocation: Invocation

  init(_ invocation: Invocation) { self.invocation = invocation }

  /// Shows them until Ctrl-C, or until nobody reads the output any more.
  func show() async throws {
    let console = invocation.console
    try await invocation.call { own in
      var quiet = own
      quiet.onEvent = { _ in }
      try await Interruption.cancelling(Signals.listen) { [cluster = quiet] () async throws(ClusterProblem) in
        var before: [String: (index: UInt64, time: Double)] = [:]
        var drawn = 0
        try await cluster.watchMembers { members, health in
          let lines = Self.lines(of: cluster.spec.name, members, health, since: &before, console)
          if !console.redraw(lines, over: drawn) { withUnsafeCurrentTask { $0?.cancel() } }
          drawn = lines.count
        }
      }
    }
  }

  private static func lines(
    of cluster: String, _ members: [ClusterReport.Member], _ health: ClusterHealth,
    since before: inout [String: (index: UInt64, time: Double)], _ console: Console
  ) -> [String] {
    let now = ThisMachine.now()
    let rows = members.map { member -> [String] in
      let seen = member.observation
      let state = seen.health.isHealthy ? "healthy" : member.isReached ? "not healthy" : "unknown"
      let start = [String(seen.host.prefix(16)), console.styled(state, seen.health.isHealthy ? .green : .red)]
      let earlier = before.removeValue(forKey: seen.host)
      guard let status = seen.status else { return start + Array(repeating: "-", count: 6) }
      before[seen.host] = (status.raftAppliedIndex, now)
      let rate = earlier.flatMap {
        status.raftAppliedIndex >= $0.index ? Double(status.raftAppliedIndex - $0.index) / (now - $0.time) : nil
      }
      return start + [
        status.isLeader ? "leader" : status.isLearner ? "learner" : "follower", "\(status.raftTerm)",
        "\(status.revision)",
        rate.map { "\(Int($0.rounded()))" } ?? "-", status.databaseSize.bytesText, status.databaseSizeInUse.bytesText,
      ]
    }
    let quorum =
      health.isQuorumUnknown == true || health.voters == 0
      ? "quorum unknown" : "quorum \(health.healthyVoters) of \(health.voters): \(health.marginText)"
    let alarms = Set(health.alarms.map(\.kind.rawValue)).sorted().map { "; alarm \($0)" }.joined()
    let head = ["member", "health", "role", "term", "revision", "raft/s", "db", "in use"]
    let title = "\(cluster.prefix(20)) at \(ThisMachine.moment().text.dropFirst(11).prefix(8)) UTC: \(quorum)\(alarms)"
    return [String(title.prefix(79))]
      + Table(rows: [head] + rows, optional: 7).lines(within: 79, indent: "").map(\.text)
  }
}
