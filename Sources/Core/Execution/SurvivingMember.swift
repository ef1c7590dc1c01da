extension SnapshotTaking {
  /// Takes a snapshot of one member's data when the cluster has lost its quorum. The member is stopped. A copy of its
  /// data is started as a cluster of one (`--force-new-cluster`) on the host's loopback address and provides the
  /// snapshot. Then the member is started again. Its own data is not touched.
  ///
  /// - Parameters:
  ///   - session: The member's host, with the lock held.
  ///   - input: How the member is stopped and started there.
  ///   - descriptor: Where the snapshot is written.
  ///   - waiting: Called every few seconds while etcd reads the copy, with the seconds so far and etcd's latest message.
  /// - Throws: ``RunFailure``, with the code `snapshot.member-stopped` if the member could not be started again.
  func take(
    fromCopyOn session: HostSession, _ input: HostInput, to descriptor: Int32,
    waiting: @Sendable (Double, String) -> Void
  ) async throws -> TakenSnapshot {
    let host = session.host.name
    let survivor = SurvivingMember(session: session, input: input, holder: settings.holder)
    var isStopped = true
    do {
      do { try await survivor.start() } catch let error as HostProgramError {
        isStopped = error.index >= survivor.preparation.count
        throw error
      }
      let start = settings.wallClock()
      while let said = try await survivor.isStillReading() { waiting(settings.wallClock() - start, said) }
      let taken = try await take(survivor.onLoopback, to: descriptor)
      try await survivor.end()
      return taken
    } catch {
      let failure = RunFailure(error, doing: "take a snapshot of a copy of the data on", host: session.host)
      // This also runs if the user cancelled: a separate task is not cancelled with this one.
      let ending = await Task { () -> RunFailure? in
        do { try await survivor.end() } catch {
          return RunFailure(error, doing: "start the member again on", host: session.host)
        }
        return nil
      }.value
      guard isStopped, let ending else { throw failure }
      throw RunFailure(
        host: host, code: .snapshotMemberStopped, what: "\(host)'s member is stopped, and does not start again",
        why: failure.why == ending.why ? ending.why : "\(failure.why); then \(ending.why)",
        fix: "start it: quorate apply")
    }
  }
}

/// A copy of a member's data that runs as a cluster of one.
private struct SurvivingMember {
  let session: HostSession
  let input: HostInput
  let holder: String
  let id = String(HostSession.nonce().prefix(8))

  private var layout: HostLayout { session.host.layout }
  private var holding: HostOperation { .holding(file: layout.lockFile, holder: holder) }

  /// The host, addressed so that only the host itself reaches the copy.
  var onLoopback: HostSession {
    var host = session.host
    host.address = .loopbackV4
    return HostSession(host: host, transport: session.transport, opened: session.opened)
  }

  /// The steps before the member is stopped.
  var preparation: [HostOperation] {
    let script = RestoreScript.bytes
    let stage = layout.stagingFolder(of: .preparing)
    return [
      holding, .stage(stage),
      .put(
        index: 0, path: layout.restoreScript, mode: 0o700, owner: input.service.owner, content: .bytes(script),
        count: script.count), .commit(stage: stage, keep: false),
    ]
  }

  func start() async throws {
    let image = input.service.images.isEmpty ? "" : input.image
    _ = try await session.perform(
      preparation + input.service.stop.map { .execute($0) } + [
        execute(
          "survive",
          [
            image, session.host.name, "\(session.host.ports.client)", "\(session.host.ports.peer)",
            "\(session.host.ports.metrics)", layout.certificate(.server), layout.key(.server),
            layout.authorityCertificate, layout.lockFile + ".holder",
          ], seconds: 1800)
      ], timeoutSeconds: 2400)
  }

  /// etcd's latest message if the copy does not serve after some seconds; nil if it serves.
  func isStillReading() async throws -> String? {
    let answer = try await session.perform(
      [holding, execute("serves", ["\(session.host.ports.metrics)"], seconds: 90)], timeoutSeconds: 120)
    guard case .command(_, let output)? = answer.replies.last else { return "" }
    let said = String(decoding: output, as: UTF8.self).trimmed
    return said == "yes" ? nil : said
  }

  /// Stops the copy and starts the member, unless it is paused or its host was reinstalled. Safe to repeat until it works.
  func end() async throws {
    let start = input.observed.record(layout) == nil || input.pausedSince != nil ? [] : input.service.start
    _ = try await session.perform(
      [holding, execute("end", [], seconds: 120)] + start.map { .execute($0) }
        + [.remove(layout.restoreScript)], timeoutSeconds: 300)
  }

  private func execute(_ verb: String, _ arguments: [String], seconds: Int) -> HostOperation {
    .execute(
      HostCommand(
        ["sh", layout.restoreScript, verb, layout.dataFolder, id] + arguments, timeoutSeconds: seconds,
        summary: verb))
  }
}
