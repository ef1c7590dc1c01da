extension PlanExecution {
  /// Streams the snapshot to a host.
  func receive(_ upload: SnapshotUpload, on host: String, _ stage: Stage.ID) async throws(RunFailure) {
    guard let source = settings.snapshotSource else {
      throw RunFailure(
        host: host, stage: stage, code: .snapshotFile, what: "there is no snapshot to restore",
        why: "a saved plan does not contain it", fix: "make a new plan, with the file: quorate restore FILE")
    }
    guard let session = sessions[host] else { throw RunFailure.notConnected(host, stage: stage) }
    let start = settings.wallClock()
    let stream = try await source.open()
    var failure: RunFailure?
    do {
      _ = try await session.perform(
        [
          .holding(file: session.host.layout.lockFile, holder: settings.holder),
          .receive(
            path: upload.path, content: .descriptor(stream.descriptor), count: Int(upload.bytes), sha256: upload.sha256),
        ], timeoutSeconds: 86_400)
    } catch {
      failure = RunFailure(error, doing: "copy the snapshot to", host: session.host, stage: stage)
      failure?.fix = "once the cause is fixed, run the same command again"
    }
    let cause = await stream.close()
    // Whatever feeds the host fails too when the host stops reading. Only the user's own program knows better than that.
    if let failure, cause?.subject != .snapshot(.program) { throw failure }
    if let cause { throw cause }
    settings.report(.snapshotSent(host: host, bytes: upload.bytes, seconds: settings.wallClock() - start))
  }
}
