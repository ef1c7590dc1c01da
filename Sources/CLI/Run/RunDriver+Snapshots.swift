internal import QuorateBackups
internal import QuorateCore

extension RunDriver {
  /// Connects, takes a snapshot, and closes the connections.
  ///
  /// - Parameter from: The host that the user wants; nil: whichever suits.
  func save(by saving: SnapshotSaving, from: String? = nil) async throws -> SavedSnapshot {
    try await withConnections {
      try await saving.save(
        from: try SnapshotMembers(of: spec, by: run, try await survey(locking: false), from: from, report: backupReport)
      )
    }
  }

  /// Prints what happens to snapshots, and each host's failure with its place in the configuration.
  fileprivate var backupReport: BackupReport {
    { event in
      if case .failures(let failures, let now) = event { tell(failures, now: now) } else { console.backupReport(event) }
    }
  }
}

extension SnapshotSaving {
  /// Saves with a command's clock and output.
  init(_ driver: RunDriver, to destination: String, through: [String]? = nil) throws(RunFailure) {
    try self.init(
      of: driver.spec.name, to: destination, through: through, now: Environment.moment, report: driver.backupReport)
    reportsEachFailure = driver.console.format == .json
  }
}
