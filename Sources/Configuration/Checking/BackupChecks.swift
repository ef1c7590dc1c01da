internal import QuoratePlan

/// How old backups may be.
extension SpecAssembly {
  mutating func backupLimits(of backups: SettingsValue) -> BackupLimits? {
    let snapshotSeconds = age("maxAge", in: backups)
    let proofSeconds = age("maxProofAge", in: backups)
    let limits = BackupLimits(snapshotSeconds: snapshotSeconds, proofSeconds: proofSeconds)
    return limits.isSet ? limits : nil
  }

  mutating func age(_ key: String, in backups: SettingsValue, at parent: String = "spec.backups") -> Int64? {
    guard let seconds = backups[key].integer.map({ Int64($0) }) else { return nil }
    guard seconds <= 0 else { return seconds }
    let path = "\(parent).\(key)"
    findings.error(
      "backup-age", at: place(path), "`\(path)` is `\(GoDuration.text(seconds: seconds))`, which must be more than 0",
      why: "every backup would be too old", fix: "write a length of time: `7h`")
    return nil
  }
}
