internal import QuorateBackups
internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateCore
internal import Synchronization

/// A snapshot of what one member has of a cluster without a quorum.
struct SurvivorRescue {
  /// What `--from-member` means if it names no member.
  static let most = "the one that has the most"

  /// The member's host; ``most``: it is looked for.
  let wanted: String
  let spec: ClusterSpec
  let loaded: LoadedConfiguration
  let console: Console
  let connection: ConnectionOptions
  /// Where passwords come from; the restore that follows needs them again.
  let secrets: TerminalSecrets
  /// The cluster's name, if the user gave it.
  let confirmed: String?

  /// Asks, takes it and keeps it.
  ///
  /// - Returns: Its path.
  /// - Throws: The exit status, after the reason was printed.
  func snapshot() async throws -> String {
    let driver = try RunDriver(
      spec: spec, loaded: loaded, console: console, connection: connection, secrets: secrets, for: .prepareRescue)
    guard wanted == Self.most || spec.hosts.contains(where: { $0.name == wanted }) else {
      throw driver.fail(
        RunFailure(
          code: "usage.host", what: "--from-member names \(wanted), which is not a host of \(spec.name)",
          why: "its hosts are \(spec.hosts.map(\.name).joined(separator: ", "))", fix: "correct the name"),
        now: "nothing was changed on any host")
    }
    var unchanged = "nothing was changed on any host"
    do {
      return try await driver.withConnections {
        var survey = try await driver.survey(locking: true)
        let kept = await keptSnapshots()
        if let refusal = survey.refusal(toRescue: spec, from: wanted, snapshot: kept) { throw refusal }
        let host = try choose(await driver.run.survivors(survey), survey, driver)
        var isConfirmed = confirmed == spec.name
        if !isConfirmed {
          isConfirmed = await ask(host)
          // Another member may have been brought back while the question was open.
          survey = try await driver.run.survey()
          if isConfirmed, let refusal = survey.refusal(toRescue: spec, from: host, snapshot: kept) { throw refusal }
        }
        guard isConfirmed else {
          throw RunFailure(
            code: "run.not-confirmed", what: "it was not confirmed",
            why: Confirmation.isPossible ? "only the cluster's name confirms it" : "there is no terminal to ask on",
            fix: "give --cluster \(spec.name)")
        }
        if survey.needsPreparingForRescue(spec, on: host) {
          unchanged = "no data was changed"
          survey = try await prepare(driver, survey)
        }
        let (now, folder) = (Environment.moment(), try SnapshotPlace.ownFolder(of: spec.name))
        SnapshotFile.makeFolders(folder)
        let path = try SnapshotFolder.path(folder + "/", cluster: spec.name, at: now)
        let file = try SnapshotFile(path)
        let record: SnapshotRecord
        let interruption = Interruption(stop: StopSignal(), report: {})
        defer { interruption.end() }
        do {
          unchanged = "no data was changed; the member of \(host) is as it was"
          let progress = ReadingProgress(host: host, console: console)
          let taking = Task {
            try await driver.run.takeSnapshot(
              ofCopyOn: host, survey: survey, to: file.descriptor, waiting: progress.report)
          }
          interruption.cancelsAtOnce { taking.cancel() }
          let taken = try await taking.value
          record = SnapshotRecord(taken, cluster: spec.name, at: now, through: nil, storedBytes: file.size)
        } catch {
          file.discard()
          throw error
        }
        try await DetachedThread.run { () throws(RunFailure) in try file.commit(record) }
        interruption.end()
        driver.reporter.finish()
        console.progress("    \(host.padded(to: 10)) revision \(record.contents.revision), kept in \(path)")
        return path
      }
    } catch let failure as RunFailure where failure.subject == .snapshot(.memberStopped) {
      throw driver.fail(failure, now: "no data was changed")
    } catch let failure as RunFailure where failure.subject == .connection(.cancelled) {
      driver.problems.report(.interrupted(fix: "run the same command again"), now: unchanged)
      throw ExitStatus.interrupted.code
    } catch { throw driver.fail(error, now: unchanged) }
  }

  /// Gives reinstalled hosts their programs and certificates.
  ///
  /// - Returns: What the hosts have then.
  private func prepare(_ driver: RunDriver, _ before: ClusterRun.SurveyResult) async throws -> ClusterRun.SurveyResult {
    let plan = try await driver.plan(.prepareRescue, survey: before)
    driver.reporter.finish()
    if !plan.isEmpty {
      PlanOutput(console: console, showsDifferences: false, showsEachHost: driver.isVerbose, total: "plan").show(plan)
    }
    if let status = driver.report(findingsOf: plan) { throw status }
    driver.reporter.follow(plan)
    let report = await driver.run.execute(plan, stop: StopSignal())
    driver.reporter.finish()
    guard report.outcome == .done else {
      driver.tell(report.failures, now: "no data was changed")
      throw ExitStatus(of: report.failures.map(\.code)).code
    }
    let survey = try await driver.run.survey()
    if let failure = survey.failures.first { throw failure }
    return plan.onlyResumes ? try await prepare(driver, survey) : survey
  }

  /// Finds the path of the snapshot with a checksum, among those in the cluster's folder. It only makes advice more exact.
  private func keptSnapshots() async -> (String) -> String? {
    let entries = try? await SnapshotPlace(folder: try SnapshotPlace.ownFolder(of: spec.name)).contents(of: spec.name)
      .entries
    return { sha256 in entries?.first { $0.record.snapshot.sha256 == sha256 }?.file?.address }
  }

  /// The host to restore from, and what it was compared with.
  private func choose(
    _ survivors: [SurvivorData], _ survey: ClusterRun.SurveyResult, _ driver: RunDriver
  ) throws(RunFailure) -> String {
    let host = wanted == Self.most ? try survivors.best().host : wanted
    driver.reporter.finish()
    if let better = survivors.better(than: host), let own = survivors.first(where: { $0.host == host }) {
      driver.tell([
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
        console.progress("No member has more of the cluster's data than \(host): \(all.joined(separator: ", ")).")
      } catch {
        driver.tell([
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
      driver.tell([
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
        what: "\(free.sizeText) are free next to \(host)'s data, and a copy of it needs \(Int(room).sizeText)",
        why: "the snapshot is taken from a copy: the data itself is not touched",
        fix: "free some space on that disk, then run the same command again")
    }
    return host
  }

  private func ask(_ host: String) async -> Bool {
    console.progress(
      "\(host)'s member is stopped, a copy of its data is started alone, and a snapshot is taken from the copy. The "
        + "cluster then has only this data: what only other members have is set aside.")
    return await Confirmation.ask("Type the cluster's name to continue: ", answer: spec.name)
  }
}

/// Tells that etcd still reads a large database: after 5 seconds, 10, 20, 40 and so on.
private final class ReadingProgress: Sendable {
  private let host: String
  private let console: Console
  private let next = Mutex<Double>(5)

  init(host: String, console: Console) {
    self.host = host
    self.console = console
  }

  @Sendable func report(_ seconds: Double, _: String) {
    let isDue = next.withLock { next in
      guard seconds >= next else { return false }
      while next <= seconds { next *= 2 }
      return true
    }
    guard isDue else { return }
    let text = "etcd reads the copy of the data".padded(to: 44)
    console.progress("    \(host.padded(to: 10)) \(text) \(seconds.secondsText)")
  }
}
