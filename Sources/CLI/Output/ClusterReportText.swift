internal import QuorateBundle

/// A report of how a cluster is, as `quorate status` and `quorate health` print it.
struct ClusterReportText {
  let report: ClusterReport
  let invocation: Invocation
  /// Whether it has versions, sizes and certificates, as `quorate status` has.
  let isDetailed: Bool

  private var console: Console { invocation.console }
  private var health: ClusterHealth { report.health }

  /// Prints it, and writes the metrics if the user wants a file with them.
  ///
  /// - Throws: The exit status, unless all is well.
  func show(metricsTo textfile: String?) throws {
    invocation.tell([], report.failures, now: ClusterProblem.nothingChanged)
    if console.format == .json { showObjects() } else { showMembers() }
    if let plane = report.controlPlane { ControlPlaneText(plane: plane, console: console).show() }
    if isDetailed, console.format == .text { showFirstToExpire() }
    BackupText(report.backups).show(console)
    // People read faults at the end, programs the summary.
    invocation.tell(report.findings)
    invocation.tell([], report.controlPlane?.failures ?? [], now: "whether Kubernetes runs there is unknown")
    if let textfile { try PrometheusText.write(HealthMetrics(report: report).text, to: textfile) }
    if console.format == .json { console.result(report.summary.text) }
    try ExitStatus.check(report)
  }

  private func showMembers() {
    if isDetailed {
      console.result(
        console.styled(report.name, .bold) + "  cluster \(health.clusterIDs.first.map { "\($0)" } ?? "unknown")")
      let head = ["member", "endpoint", "health", "role", "version", "db", "certs"]
      Table(rows: [head] + report.members.map(details), optional: 1).show(console)
      for member in report.members {
        for (role, request) in member.pendingCertificates {
          console.result(
            "  \(member.observation.host.padded(to: 10)) certificate \(role.rawValue): \(request.text), since "
              + request.since.text, hanging: 13)
        }
      }
    } else {
      let rows = report.members.map { member in
        let seen = member.observation
        return [seen.host, seen.clientURL, state(of: member) + (seen.complaint.map { ": \($0)" } ?? "")]
      }
      Table(rows: rows).show(console)
    }
    if health.isQuorumUnknown == true { return console.result("  quorum unknown") }
    guard health.voters > 0 else { return }
    console.result(
      "  quorum \(health.healthyVoters) of \(health.voters), \(health.quorum) needed: \(health.marginText); leader "
        + (report.leader ?? "unknown") + (report.hasComparedData ? "; hashes \(health.hashes.text)" : ""), hanging: 4)
  }

  private func details(_ member: ClusterReport.Member) -> [String] {
    let seen = member.observation
    return [
      seen.host, String(seen.clientURL.trimmingPrefix("https://")), state(of: member), role(of: member),
      seen.version ?? "-", seen.status.map { Int($0.databaseSize).sizeText } ?? "-",
      member.certificateDays.map(\.days).min()?.daysText ?? "-",
    ]
  }

  private func state(of member: ClusterReport.Member) -> String {
    guard !member.observation.health.isHealthy else { return console.styled("healthy", .green) }
    return console.styled(member.isPaused && isDetailed ? "paused" : member.isReached ? "not healthy" : "unknown", .red)
  }

  private func role(of member: ClusterReport.Member) -> String {
    member.isLeader ? "leader" : member.observation.status.map { $0.isLearner ? "learner" : "follower" } ?? "-"
  }

  private func showFirstToExpire() {
    guard let first = report.firstToExpire else { return }
    console.result("  first certificate to expire: \(first.name) on \(first.host), \(first.days.daysText)", hanging: 4)
  }

  private func showObjects() {
    for member in report.members {
      let seen = member.observation
      var fields: [(String, JSONLine.Value)] = [
        ("host", .string(seen.host)), ("healthy", .boolean(seen.health.isHealthy)),
        ("why", .optional(seen.health.reason)), ("endpoint", .string(seen.clientURL)),
      ]
      if isDetailed {
        fields += [
          ("role", .string(role(of: member))), ("id", .optional(seen.memberID.map { "\($0)" })),
          ("version", .optional(seen.version)), ("dbSize", seen.status.map { .integer(Int($0.databaseSize)) } ?? .null),
          ("certificateDays", .object(member.certificateDays.map { ($0.name, .integer(Int($0.days))) })),
        ]
      }
      console.object("member", fields)
    }
    for member in report.members where isDetailed {
      for (role, request) in member.pendingCertificates {
        console.object(
          "pending",
          [
            ("host", .string(member.observation.host)), ("role", .string(role.rawValue)),
            ("issuer", .string(request.issuer)), ("awaiting", .string(request.awaiting)),
            ("issued", .boolean(!request.chain.isEmpty)), ("since", .string(request.since.text)),
          ])
      }
    }
  }
}

extension ClusterReport {
  /// The leader's name.
  var leader: String? { health.members.first { $0.id == health.leaderID }?.label }

  /// The certificate that expires first, on a member's host or a control-plane node.
  var firstToExpire: (host: String, name: String, days: Int64)? {
    var all = members.flatMap { member in
      member.certificateDays.map { (host: member.observation.host, name: $0.name, days: $0.days) }
    }
    for node in controlPlane?.nodes ?? [] where node.link != .elsewhere {
      guard let end = node.certificateEnd else { continue }
      all.append((node.host.name, CertificateRole.apiserverEtcdClient.rawValue, backups.now.days(until: end)))
    }
    return all.min { $0.days < $1.days }
  }

  /// The last object of `--output json`.
  var summary: JSONLine {
    JSONLine(
      "summary",
      [
        ("healthy", .boolean(health.isHealthy && isControlPlaneHealthy)),
        ("quorum", health.isQuorumUnknown == true ? .null : .boolean(health.hasQuorum)),
        ("voters", .integer(health.voters)), ("healthyVoters", .integer(health.healthyVoters)),
        ("needed", .integer(health.quorum)), ("margin", .integer(health.margin)), ("leader", .optional(leader)),
        ("clusterIds", .strings(health.clusterIDs.map { "\($0)" })),
        ("alarms", .strings(health.alarms.map(\.kind.rawValue))),
      ])
  }
}

extension ClusterHealth {
  /// How many members may still fail, for a reader.
  var marginText: String {
    unknownVoters > 0
      ? "\(unknownVoters) unknown"
      : margin < 0 ? "\(-margin) more must come back" : margin == 0 ? "none may fail" : "\(margin) more may fail"
  }
}

extension HashComparison {
  /// The comparison for a reader.
  var text: String {
    switch self {
    case .equal(_, let revision): "equal at revision \(revision)"
    case .different(let revision, _): "different at revision \(revision)"
    case .notComparable(let why): "not comparable (\(why))"
    }
  }
}
