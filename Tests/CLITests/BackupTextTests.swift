import Testing

@testable import QuorateBundle
@testable import quorate

/// What `quorate status` and `quorate health` say about backups.
@Suite struct BackupTextTests {
  /// At 9 o'clock in the morning, on a machine whose clock shows UTC.
  private func text(
    _ state: BackupState, limits: BackupLimits = BackupLimits(), isExpected: Bool = true,
    at now: String = "2026-11-29T09:00:00Z", hoursAhead: Int64 = 0
  ) throws -> BackupText {
    BackupText(
      BackupStatus(state: state, limits: limits, place: "/b", isExpected: isExpected, now: try #require(Instant(now))),
      secondsAheadOfUTC: hoursAhead * 3600)
  }

  private func backup(_ time: String) throws -> BackupState.Backup {
    BackupState.Backup(address: "/b/a.db", takenAt: try #require(Instant(time)), bytes: 1)
  }

  private func trial(_ time: String, seconds: Double? = nil, failure: String? = nil) throws -> BackupState.Trial {
    BackupState.Trial(
      address: "/b/a.db", triedAt: try #require(Instant(time)), failure: failure, seconds: seconds)
  }

  @Test func `The age, the proof and the time that a restore takes are on one line`() throws {
    let proof = try trial("2026-11-29T02:15:00Z", seconds: 41.2)
    let state = BackupState(last: try backup("2026-11-29T08:20:00Z"), lastTrial: proof, lastProof: proof)
    #expect(try text(state).line == "last backup 40 minutes ago, proven last night, a restore takes 42 s")
  }

  @Test(arguments: [
    ("2026-11-29T08:59:30Z", "just now"), ("2026-11-29T08:59:00Z", "60 seconds ago"),
    ("2026-11-29T07:01:00Z", "119 minutes ago"), ("2026-11-28T21:00:00Z", "12 hours ago"),
    ("2026-11-20T09:00:00Z", "9 days ago"),
    // The clock of the machine that took it is fast.
    ("2026-11-29T09:10:00Z", "just now"),
  ])
  func `The age of a backup is always a number, because it is what would be lost`(time: String, age: String) throws {
    #expect(try text(BackupState(last: backup(time))).line == "last backup \(age), never proven")
  }

  @Test(
    arguments: [
      ("2026-11-28T20:00:00Z", "2026-11-29T09:00:00Z", 0, "last night"),
      ("2026-11-28T19:59:00Z", "2026-11-29T09:00:00Z", 0, "13 hours ago"),
      ("2026-11-29T05:00:00Z", "2026-11-29T07:00:00Z", 0, "2 hours ago"),
      ("2026-11-29T05:00:00Z", "2026-11-29T21:00:00Z", 0, "16 hours ago"),
      ("2026-11-28T22:00:00Z", "2026-11-29T03:00:00Z", 0, "5 hours ago"),
      // 11 in the morning and 9 in the evening, in the reader's time zone.
      ("2026-11-29T02:00:00Z", "2026-11-29T09:00:00Z", 9, "7 hours ago"),
      ("2026-11-29T06:00:00Z", "2026-11-29T18:00:00Z", -9, "last night"),
    ] as [(String, String, Int64, String)])
  func `Last night is the night before this day, in the reader's time zone`(
    time: String, now: String, hoursAhead: Int64, when: String
  ) throws {
    let proof = try trial(time, seconds: 300.5)
    let state = BackupState(last: try backup(now), lastTrial: proof, lastProof: proof)
    let line = try text(state, at: now, hoursAhead: hoursAhead).line
    #expect(line == "last backup just now, proven \(when), a restore takes 6 min")
  }

  @Test func `A failed trial is reported instead of an earlier successful one`() throws {
    let state = BackupState(
      last: try backup("2026-11-29T08:20:00Z"),
      lastTrial: try trial("2026-11-29T06:00:00Z", failure: "keys are missing"),
      lastProof: try trial("2026-11-28T06:00:00Z", seconds: 42))
    let text = try text(state)
    #expect(text.line == "last backup 40 minutes ago, the trial restore failed 3 hours ago")
    #expect(text.status.findings.map(\.why) == ["/b/a.db: keys are missing"] && text.status.isWithinLimits)
  }

  @Test func `If there is no backup, the line says where one was looked for`() throws {
    #expect(try text(BackupState()).line == "no backup in /b")
    #expect(try text(BackupState()).status.findings.isEmpty)
    let failure = RunFailure(code: "snapshot.unreachable", what: "/b does not answer", why: "nothing came")
    #expect(try text(BackupState(fault: failure)).line == "last backup unknown")
    #expect(try text(BackupState(fault: failure)).status.findings.map(\.why) == ["/b does not answer: nothing came"])
  }

  @Test func `Before there is a cluster, no one misses its backups`() throws {
    let limits = BackupLimits(snapshotSeconds: 60)
    #expect(try text(BackupState(), limits: limits).status.isWithinLimits == false)
    let before = try text(BackupState(), limits: limits, isExpected: false)
    #expect(before.status.findings.isEmpty && before.status.isWithinLimits)
  }
}
