extension Plan {
  /// Checks, on all hosts at once, that what the plan replaces is as the survey saw it.
  ///
  /// - Parameter sessions: The open connections, by host name.
  /// - Returns: A failure for each host that has changed.
  func changedHosts(_ sessions: [String: HostSession]) async -> [RunFailure] {
    await forEachHost(hosts) { host -> Result<Void, RunFailure> in
      let expected = steps(for: host.name).flatMap { $0.steps.expectations }
      guard !expected.isEmpty else { return .success(()) }
      guard let session = sessions[host.name] else { return .failure(RunFailure.notConnected(host)) }
      do {
        _ = try await session.perform([.expect(expected)], timeoutSeconds: 60)
        return .success(())
      } catch {
        var failure = RunFailure(error, doing: "carry out the plan on", host: host)
        if failure.subject == .host(.unexpected) {
          failure.code = FindingCode.hostChanged.rawValue
          failure.fix = "make a new plan: quorate plan"
        }
        return .failure(failure)
      }
    }.failures()
  }
}
