import Testing

@testable import QuorateBundle
@testable import QuorateCore
@testable import quorate

/// The file for node_exporter's textfile collector.
@Suite struct HealthMetricsTests {
  private func metrics(_ state: BackupState, cluster: String = "prod") throws -> String {
    let id = try #require(EtcdID(0xA1))
    let observation = ClusterObservation(members: [
      MemberObservation(
        host: "infra0", peerURL: "https://10.0.0.6:2380", clientURL: "https://10.0.0.6:2379", health: .healthy,
        status: EtcdMemberStatus(memberID: id, clusterID: id, leaderID: id, version: "3.4.13", databaseSize: 4096)),
      MemberObservation(
        host: "infra1", peerURL: "https://10.0.0.7:2380", clientURL: "https://10.0.0.7:2379",
        health: .unreachable("nothing answers")),
    ])
    let backups = BackupStatus(
      state: state, limits: BackupLimits(), place: "/b", isExpected: true, now: Instant(secondsSinceEpoch: 5000))
    let members = observation.members.map { ClusterReport.Member(observation: $0) }
    return HealthMetrics(
      report: ClusterReport(name: cluster, members: members, health: ClusterHealth(observation), backups: backups)
    ).text
  }

  private static let backup = BackupState.Backup(
    address: "a.db", takenAt: Instant(secondsSinceEpoch: 4000), bytes: 8192)
  private static let proof = BackupState.Trial(
    address: "a.db", triedAt: Instant(secondsSinceEpoch: 3000), seconds: 41.5)

  @Test func `The cluster, its members and its backups are in it`() throws {
    let text = try metrics(BackupState(last: Self.backup, lastTrial: Self.proof, lastProof: Self.proof))
    for line in [
      #"quorate_cluster_healthy{cluster="prod"} 0"#, #"quorate_cluster_checked_timestamp_seconds{cluster="prod"} 5000"#,
      #"quorate_member_healthy{cluster="prod",host="infra0"} 1"#,
      #"quorate_member_healthy{cluster="prod",host="infra1"} 0"#,
      #"quorate_member_database_size_bytes{cluster="prod",host="infra0"} 4096"#,
      #"quorate_backup_store_reached{cluster="prod"} 1"#,
      #"quorate_backup_last_timestamp_seconds{cluster="prod"} 4000"#,
      #"quorate_backup_last_size_bytes{cluster="prod"} 8192"#,
      #"quorate_backup_proven_timestamp_seconds{cluster="prod"} 3000"#,
      #"quorate_backup_trial_success{cluster="prod"} 1"#,
      #"quorate_backup_restore_duration_seconds{cluster="prod"} 41.5"#,
    ] { #expect(text.contains("\n\(line)\n"), "\(line)\n\(text)") }
    #expect(!text.contains(#"quorate_member_database_size_bytes{cluster="prod",host="infra1"}"#))
  }

  @Test func `A backup that never existed is infinitely old, and one that cannot be looked for has no age`() throws {
    let none = try metrics(BackupState())
    #expect(none.contains("quorate_backup_last_timestamp_seconds{cluster=\"prod\"} 0\n"))
    #expect(none.contains("quorate_backup_proven_timestamp_seconds{cluster=\"prod\"} 0\n"))
    #expect(!none.contains("quorate_backup_trial_success") && !none.contains("quorate_backup_restore"))
    let unknown = try metrics(BackupState(fault: RunFailure(code: "snapshot.unreachable", what: "x", why: "y")))
    #expect(unknown.contains("quorate_backup_store_reached{cluster=\"prod\"} 0\n"))
    #expect(!unknown.contains("quorate_backup_last_timestamp_seconds"))
  }

  @Test func `Snapshots that do not count as backups are counted by their standing`() throws {
    var state = BackupState(last: Self.backup)
    state.unusable = [SnapshotStanding.damaged(why: "cut"), .refuted(why: "no start"), .damaged(why: "empty")].map {
      ListedSnapshot(name: "b.db", address: "/b/b.db", entry: nil, standing: $0)
    }
    #expect(
      try metrics(state).split(separator: "\n").filter { $0.hasPrefix("quorate_backup_unusable_snapshots") } == [
        #"quorate_backup_unusable_snapshots{cluster="prod",standing="damaged"} 2"#,
        #"quorate_backup_unusable_snapshots{cluster="prod",standing="doubtful"} 0"#,
        #"quorate_backup_unusable_snapshots{cluster="prod",standing="refuted"} 1"#,
      ])
  }

  /// The grammar of the text format: each metric has its help and type once, and its values follow.
  @Test(arguments: ["prod", "a\"b\\c\nd", "a\r\nb", "ü{}=,"])
  func `Prometheus can read it, whatever the labels are`(cluster: String) throws {
    let text = try metrics(
      BackupState(last: Self.backup, lastTrial: Self.proof, lastProof: Self.proof), cluster: cluster)
    #expect(text.hasSuffix("\n"))
    var known: Set<String> = []
    // By scalars: a carriage return and a line feed are one character.
    let all = text.dropLast().unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false)
    var lines = all.map { String($0) }[...]
    while let help = lines.popFirst() {
      let match = try #/# HELP ([a-z_]+) [A-Z][^\\]+\./#.wholeMatch(in: help)
      let name = String(try #require(match, "\(help)").1)
      let type = lines.popFirst()
      #expect(type == "# TYPE \(name) gauge")
      #expect(!known.contains(name))
      known.insert(name)
      var count = 0
      while let line = lines.first, !line.hasPrefix("#") {
        let sample = try #/([a-z_]+)\{([a-z]+="(\\[\\"n]|[^\\"])*",?)+\} [0-9]+(\.[0-9]+)?/#.wholeMatch(in: line)
        #expect(sample.map { String($0.1) } == name, "\(line)")
        count += 1
        lines.removeFirst()
      }
      #expect(count > 0, "\(name)")
    }
    #expect(known.count == 16)
  }
}
