internal import QuorateBackups
internal import QuorateCore

extension Console {
  /// Prints what happens to snapshots.
  var backupReport: BackupReport {
    { event in
      let problems = ProblemReport(console: self)
      switch event {
      case .step(let text): self.progress("\(self.styled("==>", .bold)) \(text)")
      case .note(let text): self.progress(text)
      case .finding(let finding): problems.report(finding)
      case .failures(let failures, let now): for failure in failures { problems.report(failure, now: now) }
      }
    }
  }
}
