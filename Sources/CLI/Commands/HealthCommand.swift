internal import QuorateBackups
internal import ArgumentParser
internal import QuorateCore

/// `quorate health`: is the cluster well, and how much may still fail.
struct HealthCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "health", abstract: "Asks each member whether it is healthy, and checks the cluster as a whole.",
    discussion: """
      Exits with 0 if every member is healthy, they are one cluster with one leader, no alarm is active, and the API \
      servers on the control-plane nodes are ready and reach the members. If all that is so, and the last backup is \
      older than you allow, here or under `backups` in the configuration, it exits with 2.
      """)

  @Flag(
    name: .long,
    help: """
      Have each member hash its data now, one at a time. Its writes wait meanwhile. Without this, large databases are \
      compared by the hashes from their last compaction.
      """)
  var freshHashes = false

  @OptionGroup var configuration: ConfigurationOptions
  @OptionGroup var connection: ConnectionOptions
  @OptionGroup var outputOptions: OutputOptions
  @OptionGroup var backupOptions: BackupOptions

  func run() async throws {
    let console = outputOptions.console
    console.begin("health")
    let (spec, loaded) = try configuration.load(console)
    let driver = try RunDriver(spec: spec, loaded: loaded, console: console, connection: connection)
    do {
      let watch = try BackupWatch(backupOptions.store, spec: spec, loaded: loaded)
      async let looked = watch.look()
      let (survey, look, found, plane) = try await driver.withConnections {
        let survey = try await driver.survey(locking: false, comparingHashes: !freshHashes)
        let aligned = freshHashes ? await driver.run.freshHashes(of: survey.cluster(spec)) : survey.cluster(spec)
        return (
          survey, await driver.run.health(in: survey, aligned), try await driver.run.memberFindings(survey),
          try await driver.run.controlPlane(in: survey)
        )
      }
      let health = look.health
      let backups = await watch.text(
        looked, of: SnapshotSeries(of: spec, in: survey), limits: backupOptions.limits(spec),
        isExpected: survey.notFounded(spec) == nil)
      driver.tell(survey.failures, now: "nothing was changed on any host")
      for member in look.observation.members {
        if console.format == .json {
          console.result(
            JSONLine(
              "member",
              [
                ("host", .string(member.host)), ("healthy", .boolean(member.health.isHealthy)),
                ("why", .optional(member.health.reason)), ("endpoint", .string(member.clientURL)),
              ]
            ).text)
        } else {
          let word =
            member.health.isHealthy
            ? console.styled("healthy", .green)
            : console.styled(
              survey.observed[member.host] == nil ? "unknown" : "not healthy", .red)
          let why = member.complaint.map { ": \($0)" } ?? ""
          console.result("  \(member.host.padded(to: 10)) \(member.clientURL.padded(to: 30)) \(word)\(why)")
        }
      }
      // People read faults at the end, programs the summary.
      let text = ClusterText(console: console)
      let notCompared = freshHashes ? nil : look.observation.notCompared
      if console.format == .text { text.show(health, comparesHashes: notCompared == nil) }
      ControlPlaneText(plane: plane, console: console).show()
      backups.show(console)
      driver.tell(survey.findings(health, after: found, spec) + plane.findings + backups.findings)
      if let notCompared { driver.tell([notCompared]) }
      driver.tell(plane.failures, now: "whether Kubernetes runs there is unknown")
      let failures = survey.failures + plane.relevantFailures
      let isHealthy = health.isHealthy && survey.lostData(spec).isEmpty && plane.isHealthy
      try backupOptions.write(
        HealthMetrics(
          cluster: spec.name, isHealthy: isHealthy && failures.isEmpty, health: health,
          observation: look.observation, backups: backups, controlPlane: plane))
      if console.format == .json {
        text.show(health, isControlPlaneHealthy: plane.isHealthy && plane.relevantFailures.isEmpty)
      }
      if !failures.isEmpty { throw ExitStatus(of: failures.map(\.code)).code }
      if !isHealthy { throw ExitStatus.failed.code }
      if !backups.isWithinLimits { throw ExitStatus.changesDue.code }
    } catch { throw driver.fail(error, now: "nothing was changed on any host") }
  }
}

/// The judgement of a cluster in a line or two.
struct ClusterText {
  let console: Console

  func show(_ health: ClusterHealth, comparesHashes: Bool = false, isControlPlaneHealthy: Bool = true) {
    let leader = health.members.first { $0.id == health.leaderID }?.label
    guard console.format == .text else {
      console.result(
        JSONLine(
          "summary",
          [
            ("healthy", .boolean(health.isHealthy && isControlPlaneHealthy)), ("quorum", .boolean(health.hasQuorum)),
            ("voters", .integer(health.voters)), ("healthyVoters", .integer(health.healthyVoters)),
            ("needed", .integer(health.quorum)), ("margin", .integer(health.margin)), ("leader", .optional(leader)),
            ("clusterIds", .strings(health.clusterIDs.map { "\($0)" })),
            ("alarms", .strings(health.alarms.map { "\($0.kind.rawValue)" })),
          ]
        ).text)
      return
    }
    guard health.voters > 0 else { return }
    let margin =
      health.unknownVoters > 0
      ? "\(health.unknownVoters) unknown"
      : health.margin < 0
        ? "\(-health.margin) more must come back"
        : health.margin == 0 ? "none may fail" : "\(health.margin) more may fail"
    console.result(
      "  quorum \(health.healthyVoters) of \(health.voters), \(health.quorum) needed: \(margin); leader \(leader ?? "unknown")"
        + (comparesHashes ? "; hashes \(health.hashes.text)" : ""))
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
