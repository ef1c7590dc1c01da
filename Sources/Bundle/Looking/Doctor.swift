internal import Glibc
internal import QuorateBackups
public import QuorateDiagnosis
public import QuorateCore

/// `quorate doctor`. These calls change nothing, and also work on hosts that no configuration describes
/// (``init(name:logins:transport:finder:)``).
extension ManagedCluster {
  /// Whether a diagnosis reads a snapshot, to see what fills the database.
  public enum SnapshotReading: Sendable {
    /// It does not.
    case never
    /// If that can matter, and takes only seconds.
    case ifQuick
    /// However long it takes.
    case always
    /// It reads this one, and takes none.
    case of(SnapshotReference)
  }

  /// Watches the members and their hosts, and names what slows or stops them.
  ///
  /// - Parameters:
  ///   - duration: For how long.
  ///   - reading: Whether a snapshot is read. A new one is in a private folder of this machine meanwhile.
  public func diagnose(
    for duration: Duration = .seconds(5), reading: SnapshotReading = .ifQuick
  ) async throws(ClusterProblem) -> Diagnosis {
    // A snapshot that cannot be read is named before the watch.
    let given: SnapshotUsage? = if case .of(let snapshot) = reading { try await snapshotUsage(snapshot) } else { nil }
    let deadline = ContinuousClock.now + duration + .seconds(8)
    return try await withTargets { managed, targets in
      emit(
        .step(
          "Watch \(targets.count == 1 ? "1 host" : "\(targets.count) hosts") for \(duration.components.seconds) s"))
      var watch = await ClusterWatch.watch(targets, for: duration, by: managed.run, now: ThisMachine.moment)
      if let given {
        watch.usage = given
        return Diagnosis(watch)
      }
      let source = watch.snapshotSource
      if case .ifQuick = reading {
        if !watch.isWorthASnapshot { return Diagnosis(watch) }
        if let bytes = source?.bytes, bytes > 1 << 30 {
          watch.withoutUsage =
            "it has \(bytes.bytesText), which takes too long to read here; see quorate snapshot usage"
          return Diagnosis(watch)
        }
      }
      (watch.usage, watch.withoutUsage) = try await usage(
        reading, from: source?.member, by: managed.run, until: deadline)
      return Diagnosis(watch)
    }
  }

  /// Tests the disks of the hosts on which no member runs, one at a time. Each takes up to eight seconds.
  public func testDisks() async throws(ClusterProblem) -> (tests: [DiskTest], failures: [RunFailure]) {
    try await withTargets(needsMember: false) { await DiskTest.run(on: $1, by: $0.run) }
  }

  /// Checks the etcd controls of the CIS Kubernetes Benchmark, and in a snapshot whether Secrets are encrypted.
  public func checkSecurity(
    reading: SnapshotReading = .always
  ) async throws(ClusterProblem) -> (controls: [SecurityControl], failures: [RunFailure]) {
    try await withTargets { managed, targets in
      let audit = await SecurityAudit(of: targets, by: managed.run)
      let source = await ClusterWatch.servingMember(among: targets, by: managed.run)
      let (usage, why) = try await usage(reading, from: source, by: managed.run)
      return (audit.controls(usage: usage, orElse: why), targets.compactMap(\.whyUnchecked))
    }
  }

  private func withTargets<Value>(
    needsMember: Bool = true, _ body: (ManagedRun, [DoctorTarget]) async throws -> Value
  ) async throws(ClusterProblem) -> Value {
    var cluster = self
    // A host that is down must not use up the time.
    cluster.connectTimeout = connectTimeout ?? 3
    return try await cluster.withRun { managed in
      let targets = await DoctorTarget.find(on: spec.hosts, isConfigured: !hasOnlyLogins, by: managed.run)
      let failures = targets.compactMap(\.failure)
      if failures.count == targets.count {
        throw ClusterProblem(failures, cause: failures.allSatisfy(\.isOfLostHost) ? .unreachable : nil)
      }
      if needsMember, hasOnlyLogins, failures.isEmpty, targets.allSatisfy({ $0.whyUnchecked != nil }) {
        throw RunFailure(
          code: "doctor.no-etcd", what: "no etcd runs on these hosts", why: "none has a process with that name",
          fix: "name the hosts of etcd's members; to test hosts that have none yet, add --disk")
      }
      let value = try await body(managed, targets)
      try Task.checkCancellation()
      return value
    }
  }

  /// What fills the database, or why that is unknown.
  private func usage(
    _ reading: SnapshotReading, from member: HostSpec?, by run: ClusterRun,
    until deadline: ContinuousClock.Instant? = nil
  ) async throws -> (SnapshotUsage?, String) {
    switch reading {
    case .never: return (nil, "no snapshot was read")
    case .of(let snapshot): return (try await snapshotUsage(snapshot), "")
    case .ifQuick, .always: break
    }
    guard let member else { return (nil, "no member can give a snapshot") }
    emit(.step("Read a snapshot from \(member.name)"))
    let read = { @Sendable () async -> (SnapshotUsage?, String) in
      do { return (try await usage(of: member, by: run), "") } catch {
        let failure = error as? RunFailure
        let isLate = Task.isCancelled
        return (
          nil,
          isLate
            ? "a snapshot takes too long; see quorate snapshot usage"
            : failure.map { "\($0.what): \($0.why)" } ?? "\(error)"
        )
      }
    }
    guard case .ifQuick = reading, let deadline else { return await read() }
    return await within(ContinuousClock.now.duration(to: deadline), read)
  }

  private func usage(of member: HostSpec, by run: ClusterRun) async throws -> SnapshotUsage {
    try await withScratchFolder { folder in
      let path = folder + "/now.db"
      let file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
      guard file >= 0 else {
        throw RunFailure(code: .snapshotFile, what: "cannot write \(path)", why: String(cString: strerror(errno)))
      }
      defer { close(file) }
      // Without a name, it need not reach the disk, which may be a member's too.
      unlink(path)
      _ = try await run.call(member) { try await $0.snapshot(to: file, reader: nil, progress: nil) }
      return try await snapshotUsage(SnapshotReference("/proc/self/fd/\(file)"))
    }
  }
}
