extension ClusterRun {
  /// The survey after a run that was killed. Its last steps may have ended while the hosts were first looked at, and its last
  /// change of members may not have reached every member yet.
  package func surveyAfterEndedRun(comparingHashes: Bool) async throws -> SurveyResult {
    let settings = settings
    return try await Self.lookUntilMembersAgree(settings.clock) {
      let survey = try await survey(comparingHashes: comparingHashes)
      return (survey, survey.cluster(settings.spec, besides: settings.otherHosts))
    }
  }

  /// Retries a look while the members list different members, for at most ten seconds.
  static func lookUntilMembersAgree<Look: Sendable>(
    _ clock: RunClock, _ look: @Sendable () async throws -> (Look, ClusterObservation)
  ) async rethrows -> Look {
    let deadline = clock.now + .seconds(10)
    while true {
      let (seen, members) = try await look()
      let facts = ClusterFacts(members)
      guard !facts.listsAgree, facts.clusterIDs.count == 1, await clock.pause(.seconds(1), before: deadline) else {
        return seen
      }
    }
  }
}
