internal import QuorateContracts
internal import QuoratePluginHost
internal import QuoratePluginMessages
internal import QuorateTesting

extension PluginTrial {
  /// What the checks that need a host report if none was given.
  func withoutHost(_ title: String) -> TrialCheck {
    .skipped(
      title, "that needs a host",
      fix: prepared("name a configuration with -f; its first host is used, and nothing is changed there"))
  }

  /// How many bytes the streaming check sends: enough to detect buffering, and not too many for a slow link.
  private static let largeCount = 50_000_000

  /// The timeout of one check of the suite; a large transfer may take 120 seconds.
  private static let longestCheck = Duration.seconds(180)

  /// The suite, without streams.
  @Sendable func transportSuite() async -> TrialCheck {
    await suite("it conforms to the transport contract", TransportConformance.checks.filter { !$0.opensStream }) {
      _ in
      nil
    }
  }

  /// Streams to this machine, if the host reaches it.
  @Sendable func transportStreams() async -> TrialCheck {
    let title = "it opens streams from the host"
    return await suite(title, TransportConformance.checks.filter(\.opensStream)) { [host] error in
      // On this machine there is no network in between.
      guard let host, host.address != "127.0.0.1", (error as? TransportError)?.code == .streamTargetUnreachable else {
        return nil
      }
      return .skipped(title, "\(host.name) cannot connect to this machine at \(host.address)")
    }
  }

  private func suite(
    _ title: String, _ checks: [TransportConformance.Check], excuse: (any Error) -> TrialCheck?
  ) async -> TrialCheck {
    guard let host else { return withoutHost(title) }
    var violations: [String] = []
    for check in checks {
      let remote = remote
      let suite = TransportConformance(endpoint: host.endpoint, loopback: host.address, largeCount: Self.largeCount) {
        RemoteTransport(remote)
      }
      let failure = await Self.failure(within: Self.longestCheck) { try await suite.run(check) }
      await remote.close()
      guard let failure else { continue }
      if let excused = excuse(failure) { return excused }
      // If no connection can be opened, the other checks would only repeat this error.
      if let error = failure as? TransportError, Self.isNoConnection(error.code) {
        return .failed(title, [error.why], fix: error.fix)
      }
      violations.append("\(check.name): \(Self.words(failure))")
    }
    return await Self.suite(title) { violations }
  }

  private static func isNoConnection(_ code: TransportError.Code) -> Bool {
    [.unreachable, .hostKeyRejected, .authenticationFailed, .credentialUnusable, .elevationRefused].contains(code)
  }

  /// Runs a command that stays silent for longer than a busy host needs to send its first output.
  @Sendable func slowHost() async -> TrialCheck {
    let title = "it waits for a slow host"
    guard let host else { return withoutHost(title) }
    let transport = RemoteTransport(remote)
    let failure = await Self.failure(within: .seconds(90)) {
      let opened = try await transport.open(OpenRequest(name: host.name, endpoint: host.endpoint))
      let reply = try await transport.run(
        RunRequest(command: FixedCommand(shell: "sleep 5; echo late"), timeoutSeconds: 60), on: opened.connection)
      guard reply.output == Array("late\n".utf8) else {
        throw NotInTime("a command that took five seconds printed \(String(decoding: reply.output, as: UTF8.self))")
      }
    }
    await transport.shutdown()
    return failure.map { .failed(title, [Self.words($0)], fix: "wait as long as `timeoutSeconds` of the call says") }
      ?? .passed(title)
  }

  /// Runs work that a faulty plugin may block forever, even on a thread. After the timeout the work is abandoned, and
  /// ends when this program exits.
  ///
  /// - Returns: What was thrown; nil: nothing.
  static func failure(
    within time: Duration, _ body: @escaping @Sendable () async throws -> Void
  ) async -> (any Error)? {
    let (results, result) = AsyncStream.makeStream(of: (any Error)?.self)
    let task = Task {
      do {
        try await body()
        result.yield(nil)
      } catch { result.yield(error) }
    }
    let timer = Task {
      guard (try? await Task.sleep(for: time)) != nil else { return }
      result.yield(NotInTime("it did not end within \(time.words)"))
      task.cancel()
    }
    defer { timer.cancel() }
    for await first in results { return first }
    return nil
  }

  private struct NotInTime: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
  }

  /// An error as a sentence.
  static func words(_ error: any Error) -> String {
    switch error {
    case let error as TransportError: error.why
    case let error as PluginError: error.why
    case let error as SnapshotStoreError: "\(error.what): \(error.why)"
    case let fault as MessageFault: fault.why
    default: "\(error)"
    }
  }
}
