internal import QuorateBackups
internal import QuorateConfiguration
internal import QuorateCore

extension BackupWatch {
  /// Takes the place that the user names, or the cluster's own.
  ///
  /// - Throws: ``RunFailure`` if there can be no such place. Any other fault of it is reported with the cluster's
  ///   state.
  init(_ named: String?, spec: ClusterSpec, loaded: LoadedConfiguration?) throws(RunFailure) {
    let place = Result { () throws(RunFailure) in try SnapshotPlace(named, spec: spec, loaded: loaded) }
    if case .failure(let error) = place, named != nil, ExitStatus(of: [error.code]) == .usage { throw error }
    self.init(of: spec, in: place)
  }

  /// Says how the cluster's backups are.
  ///
  /// - Parameter isExpected: Whether there is a cluster that could have backups.
  func text(_ found: Found, of series: SnapshotSeries, limits: BackupLimits, isExpected: Bool) async -> BackupText {
    let now = Environment.moment()
    return BackupText(
      state: await state(found, of: series), limits: limits, place: address, isExpected: isExpected, now: now,
      secondsAheadOfUTC: Environment.secondsAheadOfUTC(at: now))
  }
}
