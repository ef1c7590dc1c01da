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
      let start = [seen.host, console.styled(state(of: member), seen.health.isHealthy ? .green : .red)]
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
      ? "quorum unknown"
      : health.hasQuorum
        ? "quorum \(health.healthyVoters) of \(health.voters): \(health.marginText)"
        : "no quorum: \(health.quorum) of \(health.voters) must run and reach each other"
    let time = ThisMachine.moment().text.dropFirst(11).prefix(8)
    let alarms = Set(health.alarms.map(\.kind.rawValue)).sorted().map { console.styled("alarm: \($0)", .red) }
    return ["\(shortened(cluster, to: 60)) at \(time) UTC"] + table(rows) + [quorum] + alarms
  }

  private static func state(of member: ClusterReport.Member) -> String {
    if member.observation.health.isHealthy { return "healthy" }
    if !member.isReached { return "unknown" }
    return member.isPaused ? "paused" : member.observation.status == nil ? "no answer" : "not healthy"
  }

  /// If the table is too wide, it loses its last column, and then the middle of the names.
  private static func table(_ rows: [[String]]) -> [String] {
    let head = ["member", "health", "role", "term", "revision", "raft/s", "db", "in use"]
    var lines: [String] = []
    for room in (6...40).reversed() {
      let rows = rows.map { [shortened($0[0], to: room)] + $0.dropFirst() }
      lines = Table(rows: [head] + rows, optional: 7).lines(within: 79, indent: "").map(\.text)
      if lines.allSatisfy({ $0.width <= 79 }) { break }
    }
    return lines
  }

  /// Names of members usually differ at their ends.
  private static func shortened(_ name: String, to width: Int) -> String {
    name.count <= width ? name : "\(name.prefix((width - 1) / 2))…\(name.suffix(width / 2))"
  }
}
