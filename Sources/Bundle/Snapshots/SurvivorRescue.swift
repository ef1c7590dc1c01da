internal import QuorateBackups
internal import QuorateCore
internal import Synchronization

/// A snapshot of what one member has of a cluster without a quorum.
struct SurvivorRescue: Sendable {
  private let managed: ManagedRun
  /// The member's host; nil: the one that has the most.
  private let wanted: String?

  init(_ managed: ManagedRun, wanted: String?) { (self.managed, self.wanted) = (managed, wanted) }

  private var spec: ClusterSpec { managed.spec }
  private var cluster: ManagedCluster { managed.cluster }

  /// Asks for approval, takes the snapshot and keeps it.
  ///
  /// - Returns: Its path.
  func snapshot() async throws -> String {
    var survey = try await managed.survey(for: .prepareRescue, locking: true)
    let kept = await keptSnapshots()
    if let refusal = survey.refusal(toRescue: spec, from: wanted ?? "", snapshot: kept) { throw refusal }
    let host = try choose(await managed.run.survivors(survey), survey)
    try await cluster.requireApproval(of: .rescue(host: host), now: ClusterProblem.nothingChanged)
    // Another member may have been brought back while the question was open.
    survey = try await managed.run.survey()
    if let refusal = survey.refusal(toRescue: spec, from: host, snapshot: kept) { throw refusal }
    let now = "no data was changed"
    if survey.needsPreparingForRescue(spec, on: host) {
      // Reinstalled hosts get their programs and certificates.
      do {
        _ = try await Workflow(managed, .prepareRescue).carryOut(from: survey)
        survey = try await managed.run.survey()
        if let failure = survey.failures.first { throw failure }
      } catch {
        var problem = cluster.problem(error, now: now, state: .unfinished)
        for index in problem.diagnostics.indices { problem.diagnostics[index].now = now }
        throw problem
      }
    }
    do { return try await take(from: host, survey) } catch {
      let isStopped = (error as? RunFailure)?.subject == .snapshot(.memberStopped)
      throw cluster.problem(
        error, now: isStopped ? now : "\(now); the member of \(host) is as it was",
        state: isStopped ? .unfinished : .unchanged)
    }
  }

  private func take(from host: String, _ survey: ManagedRun.Survey) async throws -> String {
    let (name, folder) = (spec.name, try ThisMachine.snapshotFolder(of: spec.name))
    SnapshotFile.makeFolders(folder)
    let (file, date) = try await SnapshotFile.dated(ThisMachine.moment()) { date throws(RunFailure) in
      try SnapshotFolder.path(folder + "/", cluster: name, at: date)
    }
    let interruption = Interruption(cluster.interruptions)
    defer { interruption.end() }
    let taken: TakenSnapshot
    do {
      taken = try await interruption.run(cancelledAfter: 1) {
        // Says after 5 seconds, 10, 20 and so on that etcd still reads a large database.
        let next = Mutex<Double>(5)
        return try await managed.run.takeSnapshot(ofCopyOn: host, survey: survey, to: file.descriptor) { seconds, _ in
          next.withLock { next in
            guard seconds >= next else { return }
            while next <= seconds { next *= 2 }
            cluster.emit(.note("etcd reads the copy of the data (\(Int(seconds)) s)", host: host))
          }
        }
      }
    } catch {
      file.discard()
      throw error
    }
    let record = SnapshotRecord(taken, cluster: name, at: date, through: nil, storedBytes: file.size)
    try await DetachedThread.run { () throws(RunFailure) in try file.commit(record) }
    cluster.emit(.note("revision \(record.contents.revision), kept in \(file.path)", host: host))
    return file.path
  }

  /// Finds the path of the snapshot with a checksum, among those in the cluster's folder. It only makes advice more exact.
  private func keptSnapshots() async -> (String) -> String? {
    let entries = try? await SnapshotPlace(folder: try ThisMachine.snapshotFolder(of: spec.name)).contents(
      of: spec.name
    )
    .entries
    return { sha256 in entries?.first { $0.record.snapshot.sha256 == sha256 }?.file?.address }
  }

  /// The host to restore from, and what it was compared with.
  private func choose(_ survivors: [SurvivorData], _ survey: ManagedRun.Survey) throws(RunFailure) -> String {
    let host = if let wanted { wanted } else { try survivors.best().host }
    if let better = survivors.better(than: host), let own = survivors.first(where: { $0.host == host }) {
      cluster.warn([
        Finding(
          .warning, code: "restore.less", host: host,
          what: "\(better.host) has more of the cluster's data than \(host)",
          why: "their logs were compared: \(better.text), \(own.text)",
          fix: "restore from \(better.host): --from-member \(better.host)")
      ])
    } else if survivors.count > 1 {
      do throws(RunFailure) {
        _ = try survivors.best()
        let all = survivors.sorted { ($0.committedIndex ?? 0) > ($1.committedIndex ?? 0) }.map(\.text)
        cluster.emit(.note("No member has more of the cluster's data than \(host): \(all.joined(separator: ", "))."))
      } catch {
        cluster.warn([
          Finding(
            .warning, code: error.code, what: error.what, why: error.why, fix: "check that \(host) is the right one")
        ])
      }
    }
    let needed = spec.hosts.count / 2 + 1
    // The member of a reinstalled host cannot be started.
    let startable = spec.hosts.count { host in
      survivors.contains { $0.host == host.name } && survey.observed[host.name]?.record(host.layout) != nil
    }
    if startable >= needed {
      cluster.warn([
        Finding(
          .warning, code: "restore.data-left", what: "\(startable) of \(spec.hosts.count) hosts have their data",
          why: "\(needed) members that start are a quorum again, and nothing is lost then",
          fix: "try that first: quorate apply")
      ])
    }
    // The copy's log takes 64 MB twice, in addition to what is copied (etcd `server/storage/wal`,
    // `SegmentSizeBytes`).
    let room = (survivors.first { $0.host == host }?.bytes ?? 0) + (128 << 20)
    if let free = survey.observed[host]?.freeBytes, Int64(free) < room {
      throw RunFailure(
        host: host, code: "restore.room",
        what: "\(Int64(free).bytesText) are free next to \(host)'s data, and a copy of it needs \(room.bytesText)",
        why: "the snapshot is taken from a copy: the data itself is not touched",
        fix: "free some space on that disk, then run the same command again")
    }
    return host
  }
}
