internal import QuorateContracts
internal import QuoratePluginHost
internal import QuorateTesting

extension PluginTrial {
  /// Measures its slowest answer to the requests of a first run against its deadline.
  @Sendable func slowAnswer() async -> TrialCheck {
    let remote = remote
    let check: TrialCheck
    do { check = judged(slowest: try await slowestAnswer(remote)) } catch let error as PluginError {
      check = .failed(Self.slowAnswerTitle, [error.why], fix: error.fix)
    } catch { check = .failed(Self.slowAnswerTitle, [Self.words(error)], fix: "") }
    await remote.close()
    return check
  }

  /// The result for a plugin whose slowest answer took this long.
  func judged(slowest: Duration) -> TrialCheck {
    let took = "\(slowest.words) of \(deadline.words)"
    // Another machine, or a busy one, takes twice as long.
    return slowest < deadline / 2
      ? .passed(Self.slowAnswerTitle, [took])
      : .failed(
        Self.slowAnswerTitle, ["it took \(took)"],
        fix: "answer faster, several requests at a time, or say more under `limits: {answer: …}` in the manifest")
  }

  private static let slowAnswerTitle = "it answers within its deadline"

  private func slowestAnswer(_ remote: RemotePlugin) async throws -> Duration {
    var slowest = Duration.zero
    func ask(_ body: () async throws -> Void) async throws {
      slowest = max(slowest, try await ContinuousClock().measure { try await body() })
    }
    switch kind {
    case .certIssuer:
      let issuer = asIssuer(remote)
      // Starts it; startup has its own timeout.
      let authority = try await authority(of: issuer)
      try await ask { _ = try await self.authority(of: issuer) }
      // The requests for three members.
      let requests = try await requests(min(12, requestCount ?? 12), from: authority)
      try await ask { _ = try await issuer.issue(IssueBatch(authority: authority, requests: requests)) }
    case .serviceManager:
      let manager = asServiceManager(remote)
      for (index, (_, member)) in MemberFixture.all().enumerated() {
        if index == 0 { _ = try await manager.probes(for: member) }
        try await ask { _ = try await manager.probes(for: member) }
        try await ask { _ = try await manager.service(for: member, answers: ProbeAnswers()) }
      }
    case .manifestWriter:
      let writer = asManifestWriter(remote)
      for (index, (_, member)) in MemberFixture.all().enumerated() {
        if index == 0 { _ = try await writer.probes(for: member) }
        try await ask { _ = try await writer.probes(for: member) }
        try await ask { _ = try await writer.manifest(for: member, answers: ProbeAnswers()) }
      }
    case .snapshotStore:
      let store = RemoteSnapshotStore(remote)
      // Starts it.
      let name = try await Self.started(store)
      try await ask { _ = try await store.put(PutRequest(name: name, content: .bytes([1]))) }
      try await ask { _ = try await store.list() }
      try await ask { _ = try await store.get(GetRequest(name: name, output: .collected(limit: 1))) }
      try await ask { try await store.delete(name) }
    case .transport: break
    }
    return slowest
  }
}

extension Duration {
  /// `12 ms`, `1.2 s`, `300 s`.
  var words: String {
    let (seconds, attoseconds) = components
    if seconds == 0 { return "\(attoseconds / 1_000_000_000_000_000) ms" }
    let tenths = attoseconds / 100_000_000_000_000_000
    return tenths == 0 ? "\(seconds) s" : "\(seconds).\(tenths) s"
  }
}
