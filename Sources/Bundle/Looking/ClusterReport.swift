internal import QuorateBackups
public import QuorateCore
internal import QuoratePKI

/// How a cluster is, after one look. `quorate status`, `quorate health` and the metrics all show this value.
public struct ClusterReport: Sendable {
  /// Whether a report compares the members' data.
  public enum Comparison: Sendable {
    /// It does not.
    case none
    /// As far as no client has to wait: large databases by the hashes from their last compaction.
    case cheap
    /// Each member hashes its data now, one at a time. Its writes wait meanwhile.
    case fresh
  }

  /// A member, and its host.
  public struct Member: Sendable {
    /// What it answered.
    public var observation: MemberObservation
    /// Whether its host was reached. If not, it is unknown how the member is.
    public var isReached = true
    /// Whether it was stopped on purpose.
    public var isPaused = false
    /// Whether it leads.
    public var isLeader = false
    /// The days left on each certificate that could be read.
    public var certificateDays: [(name: String, days: Int64)] = []
    /// The certificates that were requested and are not in place.
    public var pendingCertificates: [(role: CertificateRole, request: PendingRequest)] = []
  }

  /// The cluster's name.
  public var name: String
  /// The members, in the configuration's order.
  public var members: [Member]
  /// Quorum, leader, alarms and hashes.
  public var health: ClusterHealth
  /// The last backup and the last proof.
  public var backups: BackupStatus
  /// What is wrong or worth knowing: about members, API servers and backups.
  public var findings: [Finding] = []
  /// Why hosts could not be looked at.
  public var failures: [RunFailure] = []
  /// Whether the members' data was compared.
  public var hasComparedData = false
  /// Whether a host that had data has none now.
  var hasLostData = false
  package var controlPlane: ControlPlane?

  /// Why control-plane nodes that use the cluster could not be looked at.
  public var nodeFailures: [RunFailure] { controlPlane?.relevantFailures ?? [] }

  /// Whether the API servers are known to be ready, and to reach the members.
  public var isControlPlaneHealthy: Bool { controlPlane?.isHealthy != false && nodeFailures.isEmpty }

  /// Whether everything could be looked at, and nothing is wrong, apart from the backups.
  public var isHealthy: Bool { health.isHealthy && !hasLostData && failures.isEmpty && isControlPlaneHealthy }
}

extension ManagedCluster {
  /// Looks at members, certificates, API servers and backups, and changes nothing. A host that cannot be reached is part
  /// of the report, not an error.
  ///
  /// - Parameters:
  ///   - comparison: Whether the members' data is compared.
  ///   - store: Where the snapshots are: a folder, or `s3://BUCKET/FOLDER`; nil: where the configuration says.
  ///   - limits: How old backups may be. What it sets overrides the configuration.
  public func report(
    comparing comparison: ClusterReport.Comparison = .cheap, store: String? = nil, limits: BackupLimits = BackupLimits()
  ) async throws(ClusterProblem) -> ClusterReport {
    try await withRun { managed in
      let watch = try backupWatch(store: store, managed.running)
      async let backups = watch.look()
      let survey = try await managed.survey(comparingHashes: comparison == .cheap)
      let seen = survey.cluster(spec)
      let look = await managed.run.health(in: survey, comparison == .fresh ? managed.run.freshHashes(of: seen) : seen)
      let found = try await managed.run.memberFindings(survey)
      let plane = try await managed.run.controlPlane(in: survey)
      let status = BackupStatus(
        state: await watch.state(backups, of: SnapshotSeries(of: spec, in: survey)), limits: limits.overriding(spec),
        place: watch.address, isExpected: survey.notFounded(spec) == nil, now: ThisMachine.moment())
      let notCompared = comparison == .cheap ? look.observation.notCompared : nil
      return ClusterReport(
        name: spec.name, members: look.observation.members.map { member($0, look.health, survey, at: status.now) },
        health: look.health, backups: status,
        findings: placed(
          survey.besidesOtherWork(survey.findings(look.health, after: found, spec) + plane.findings, plane)
            + status.findings
            + [notCompared].compactMap(\.self)),
        failures: survey.failures, hasComparedData: comparison != .none && notCompared == nil,
        hasLostData: !survey.lostData(spec).isEmpty, controlPlane: plane)
    }
  }

  /// Looks at the members again and again over the same connections, until the task is cancelled. A host that does not
  /// answer is tried again each time.
  ///
  /// - Parameter show: Receives the members, and their health.
  public func watchMembers(
    every interval: Duration = .seconds(2), _ show: ([ClusterReport.Member], ClusterHealth) -> Void
  ) async throws(ClusterProblem) {
    var cluster = self
    cluster.connectTimeout = connectTimeout ?? 2
    try await cluster.withRun { managed in
      var missing = spec.hosts
      while !Task.isCancelled {
        let next = ContinuousClock.now + interval
        _ = await managed.run.connect(to: missing)
        var survey = try await within(.seconds(8)) { () async -> Result<ManagedRun.Survey, PluginError> in
          do throws(PluginError) { return .success(try await managed.run.survey()) } catch { return .failure(error) }
        }.get()
        guard !Task.isCancelled else { break }
        await managed.run.leaveOut(survey.failures, of: &survey)
        missing = spec.hosts.filter { survey.observed[$0.name] == nil }
        let seen = survey.cluster(spec)
        var unasked = MemberTrouble()
        unasked.isUnasked = true
        let health = ClusterHealth(seen, trouble: Dictionary(uniqueKeysWithValues: missing.map { ($0.name, unasked) }))
        // Asking the service managers why members are down would take too long, so the record of a pause must do.
        let paused = spec.hosts.filter {
          survey.observed[$0.name]?.answers.file($0.layout.pauseRecord).kind == .regular
        }
        let members = seen.members.map { own in
          var member = self.member(own, health, survey, at: ThisMachine.moment())
          member.isPaused = own.status == nil && paused.contains { $0.name == own.host }
          return member
        }
        show(members, health)
        // A cancellation ends the loop.
        try? await Task.sleep(until: next)
      }
    }
  }

  private func member(
    _ seen: MemberObservation, _ health: ClusterHealth, _ survey: ManagedRun.Survey, at now: Instant
  ) -> ClusterReport.Member {
    var member = ClusterReport.Member(
      observation: seen, isReached: survey.observed[seen.host] != nil,
      isPaused: health.findings.contains { $0.host == seen.host && $0.subject == .member(.paused) },
      isLeader: seen.memberID != nil && seen.memberID == health.leaderID)
    guard let observed = survey.observed[seen.host],
      let layout = spec.hosts.first(where: { $0.name == seen.host })?.layout
    else { return member }
    let paths =
      CertificateRole.allCases.map { ($0.rawValue, layout.certificate($0)) } + [("ca", layout.authorityCertificate)]
    member.certificateDays = paths.compactMap { name, path in
      observed.answers.file(path).content.flatMap { try? OpenSSLToolkit().parse(certificate: $0) }.map {
        (name, now.days(until: $0.notAfter))
      }
    }
    let pending = observed.pending(layout)
    member.pendingCertificates = CertificateRole.allCases.compactMap { role in pending[role].map { (role, $0) } }
    return member
  }
}
