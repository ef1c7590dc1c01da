package import QuorateCore

/// The members that can be asked for a snapshot.
package struct SnapshotMembers: Sendable {
  /// Their hosts, the best one first.
  var hosts: [HostSpec]
  /// How far the hosts' clocks are ahead of this machine's, in seconds.
  var clockOffsets: [Double] = []
  /// Writes a snapshot of a host's member to a descriptor.
  var take: @Sendable (String, Int32) async throws(RunFailure) -> TakenSnapshot

  /// The date for a snapshot that is taken now, and a warning if this machine's clock and the hosts' disagree.
  ///
  /// The earlier of the two counts: a date that is too early raises an alert, and one that is too late silences it.
  func date(at now: Instant) -> (date: Instant, warning: Finding?) {
    let offset = clockOffsets.isEmpty ? 0 : Int64(clockOffsets.sorted()[clockOffsets.count / 2].rounded())
    guard abs(offset) > SnapshotStanding.clockTolerance else { return (now, nil) }
    let date = min(now, now.advanced(bySeconds: offset))
    return (
      date,
      Finding(
        .warning, code: "snapshot.clock",
        what: "this machine's clock is \(abs(offset).spanText) \(offset < 0 ? "ahead of" : "behind") the hosts'",
        why: "the snapshot gets the earlier of the two times, \(date.text)",
        fix: "set up time synchronisation (chrony) on the machine whose clock is wrong")
    )
  }
}

extension SnapshotMembers {
  /// Picks them from a survey.
  ///
  /// - Parameter from: The host that the user wants; nil: whichever suits.
  /// - Throws: ``RunFailure`` if none can be asked.
  package init(
    of spec: ClusterSpec, by run: ClusterRun, _ survey: ClusterRun.SurveyResult, from: String? = nil,
    report: BackupReport
  ) throws(RunFailure) {
    let observation = survey.cluster(spec)
    let names =
      from.map { survey.observed[$0] == nil ? [] : [$0] } ?? ClusterHealth(observation).snapshotSources(observation)
    self.init(
      hosts: names.compactMap { name in spec.hosts.first { $0.name == name } },
      clockOffsets: survey.observed.values.compactMap(\.clockOffsetSeconds)
    ) { (host, descriptor) async throws(RunFailure) in try await run.takeSnapshot(of: host, to: descriptor) }
    if var differing = observation.hashesDiffer {
      differing.severity = .warning
      report(.finding(differing))
    }
    guard hosts.isEmpty else { return }
    report(.failures(survey.failures, now: "no snapshot was taken"))
    if let denied = observation.denied {
      throw RunFailure(
        host: denied.host, code: .etcdDenied, what: "no member gives a snapshot", why: denied.denial.why,
        fix: denied.denial.fix)
    }
    if let missing = survey.notFounded(spec) {
      throw RunFailure(code: missing.code, what: missing.what, why: missing.why, fix: missing.fix)
    }
    throw RunFailure(
      host: from, code: survey.failures.first?.code ?? "snapshot.no-member",
      what: from.map { "\($0)'s member cannot be asked for a snapshot" } ?? "no member can be asked for a snapshot",
      why: observation.members.filter { from == nil || $0.host == from }.map {
        "\($0.host): \($0.health.reason ?? $0.silence ?? "it does not say who it is")"
      }.joined(separator: "; "),
      fix: from != nil
        ? "leave out --from, so that any suitable member is asked" : "find out why they do not serve: quorate health")
  }
}
