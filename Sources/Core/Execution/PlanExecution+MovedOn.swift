/// The version that members speak among each other. An etcd that is older does not start on their data.
extension PlanExecution {
  /// What the cluster speaks since all members have answered with another version than one of them ran before.
  struct MovedOn: Sendable, Hashable {
    /// What the member ran.
    var before: Version
    /// What the members speak now; its third number says nothing.
    var now: Version
    /// The line of the configuration that names the new version.
    var setting: String
    /// Whether etcd has a way back from there that does not stop the cluster: since 3.6.
    var canGoBack: Bool { now >= UpgradePath.firstWithWayBack }
  }

  /// Whether the cluster has moved on to a minor version in which a member's etcd of before would not start.
  ///
  /// The leader raises the cluster's version within seconds of the last member's first answer, whether that member is healthy
  /// or not (etcd `server/etcdserver/version/monitor.go`). Every member's metrics say which one it is.
  ///
  /// - Parameters:
  ///   - host: The member's host.
  ///   - before: What the members answered before it was touched.
  func movedOn(_ host: String, before: ClusterObservation) async -> MovedOn? {
    guard let old = before[host]?.version.flatMap({ Version($0) }) else { return nil }
    let setting =
      plan.spec.etcdVersion.map { "etcd: {version: \($0)}" }
      ?? plan.spec.kubernetesVersion.map { "kubernetesVersion: v\($0)" } ?? "etcd: {version: …}"
    guard let now = await clusterVersion(besides: host), (now.major, now.minor) > (old.major, old.minor) else {
      return nil
    }
    return MovedOn(before: old, now: now, setting: setting)
  }

  /// The cluster's version, according to the first other member that reports it; nil: unknown.
  func clusterVersion(besides host: String) async -> Version? {
    for other in plan.spec.hosts where other.name != host {
      if let version = await clusterVersion(on: other) { return version }
    }
    return nil
  }

  /// How long the cluster's version may take to follow its members'. The leader checks every four seconds.
  private static let versionTimeout = Duration.seconds(60)

  /// Waits until the cluster and every member's storage have the minor version that all members run, and a downgrade to
  /// it has ended. Until then, etcd refuses the next change of version.
  ///
  /// - Parameter before: What the members answered before the last one's turn.
  func awaitClusterVersion(since before: ClusterObservation) async {
    let deadline = settings.clock.now + Self.versionTimeout
    while let why = await versionLag(since: before) {
      guard !stop.isRequested, await settings.clock.pause(.milliseconds(500), before: deadline)
      else {
        return warnings.add(
          Finding(
            .warning, code: "upgrade.unsettled", what: "the cluster has not switched to its members' version yet",
            why: why, fix: "before the next upgrade or downgrade, check quorate health, and the leader's log"))
      }
    }
  }

  /// What has not followed the members' minor version yet; nil: everything has, or they do not all run the same one.
  private func versionLag(since before: ClusterObservation) async -> String? {
    let facts = ClusterFacts(await observe())
    guard let minor = facts.commonMinorVersion else { return nil }
    if let lag = facts.storageLag { return lag }
    // On the way down, the cluster's version went first.
    let oldest = before.members.compactMap { $0.version.flatMap { Version($0) } }.min()
    guard let oldest, let now = Version(minor), oldest < now else { return nil }
    for host in plan.spec.hosts {
      guard let used = await clusterVersion(on: host) else {
        return "\(host.name) does not report the cluster's version"
      }
      if used.minorText != minor { return "\(host.name) runs etcd \(minor), and still uses \(used.minorText)" }
    }
    return nil
  }

  /// The cluster's version, according to the metrics of a host's member; nil: unknown.
  private func clusterVersion(on host: HostSpec) async -> Version? {
    guard let session = sessions[host.name] else { return nil }
    let survey = Survey(EtcdSurvey.probes(for: host, withClientEndpoint: false, withMetrics: true))
    let seen = try? await survey.observe(session, toolkit: settings.toolkit, wallClock: settings.wallClock)
    return seen.flatMap { EtcdSurvey.observation(of: host, answers: $0.answers).metrics?.clusterVersion }
      .flatMap { Version($0) }
  }
}

extension ClusterObservation {
  /// Whether the cluster speaks another minor version once the member whose turn comes last has been updated: until then it
  /// alone runs the one of before. Another release of the same minor version changes nothing that is spoken.
  var movesOnWithLastMember: Bool {
    let running = members.compactMap { $0.version.flatMap { Version($0) }?.minorText }
    return running.count < 2 || Set(running).count > 1
  }
}

extension RunFailure {
  /// The failure of a member that cannot get its earlier etcd back, because the cluster has moved on without it.
  func leftBehind(by moved: PlanExecution.MovedOn) -> RunFailure {
    var failure = self
    failure.code = "upgrade.moved-on"
    failure.why +=
      "; it is not rolled back: every member has answered with etcd \(moved.now.minorText), so the cluster uses that, "
      + "and etcd \(moved.before.minorText) would no longer start"
    failure.fix =
      "the other members serve. Fix the cause, write `\(moved.setting)` into the configuration, and run quorate apply. "
      + "To go back instead: "
      + (moved.canGoBack ? "`quorate upgrade --to \(moved.before)` once every member answers, or " : "")
      + "restore the snapshot that was taken first (quorate restore FILE)"
    return failure
  }
}
