internal import Glibc
internal import QuorateBundle

/// How a cluster's backups are, as `quorate status` and `quorate health` tell it.
struct BackupText: Sendable {
  let status: BackupStatus
  /// How far this machine's time zone is ahead of UTC.
  let secondsAheadOfUTC: Int64

  init(_ status: BackupStatus, secondsAheadOfUTC: Int64? = nil) {
    var (seconds, parts) = (time_t(status.now.secondsSinceEpoch), tm())
    self.status = status
    self.secondsAheadOfUTC = secondsAheadOfUTC ?? (localtime_r(&seconds, &parts) == nil ? 0 : Int64(parts.tm_gmtoff))
  }

  private var state: BackupState { status.state }
  private var now: Instant { status.now }

  /// Prints them.
  func show(_ console: Console) {
    guard console.format == .json else {
      if status.isRelevant { console.result("  " + line, hanging: 4) }
      return
    }
    console.object(
      "backup",
      [
        ("file", .optional(state.last?.address)), ("takenAt", .optional(state.last?.takenAt.text)),
        ("ageSeconds", state.last.map { .integer(Int(age(of: $0.takenAt))) } ?? .null),
        ("provenAt", .optional(state.lastProof?.triedAt.text)),
        ("restoreSeconds", (state.lastProof?.seconds).map { .number($0) } ?? .null),
        ("trialFailure", .optional(state.lastTrial?.failure)), ("fault", .optional(state.fault?.why)),
        ("unusable", .strings(state.unusable.map(\.address))), ("withinLimits", .boolean(status.isWithinLimits)),
      ])
  }

  /// `last backup 40 minutes ago, proven last night, a restore takes 42 s`
  var line: String {
    if state.fault != nil { return "last backup unknown" }
    guard let last = state.last else { return "no \(state.unusable.isEmpty ? "" : "usable ")backup in \(status.place)" }
    return "last backup \(ago(last.takenAt)), \(proof)"
  }

  private var proof: String {
    if let trial = state.lastTrial, trial.failure != nil { return "the trial restore failed \(ago(trial.triedAt))" }
    guard let proof = state.lastProof else { return "never proven" }
    let when = wasLastNight(proof.triedAt) ? "last night" : ago(proof.triedAt)
    return "proven \(when)" + (proof.seconds.map { ", a restore takes \(Self.length($0))" } ?? "")
  }

  /// How many seconds ago a moment was. The clock of the machine that took the snapshot may be a little fast.
  private func age(of moment: Instant) -> Int64 { max(0, now.secondsSinceEpoch - moment.secondsSinceEpoch) }

  func ago(_ moment: Instant) -> String {
    let age = age(of: moment)
    return age < 60 ? "just now" : "\(age.spanText) ago"
  }

  /// Whether a moment was between 20:00 and 6:00, and this is the day after, at least three hours later.
  private func wasLastNight(_ moment: Instant) -> Bool {
    let hour: Int64 = 3600
    let today = now.secondsSinceEpoch + secondsAheadOfUTC
    let midnight = today - today % (24 * hour)
    let then = moment.secondsSinceEpoch + secondsAheadOfUTC
    return (midnight + 6 * hour..<midnight + 20 * hour).contains(today)
      && (midnight - 4 * hour..<midnight + 6 * hour).contains(then) && today - then >= 3 * hour
  }

  /// Seconds, or minutes if there are many; rounded up, because someone will be waiting.
  private static func length(_ seconds: Double) -> String {
    seconds <= 120 ? "\(max(1, Int(seconds.rounded(.up)))) s" : "\(Int((seconds / 60).rounded(.up))) min"
  }
}
