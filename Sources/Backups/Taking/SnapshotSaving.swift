package import QuorateCore
internal import QuoratePKI

/// A snapshot that has just been taken.
package struct SavedSnapshot: Sendable {
  /// Its path, or its address in a store.
  package var address: String
  package var record: SnapshotRecord
  /// Whether the bytes at this address are known to be the ones that were taken.
  var isChecked = true
}

/// Takes a snapshot into a file of this machine.
package struct SnapshotSaving: Sendable {
  private let cluster: String
  private let destination: String
  private let through: [String]?
  private let now: @Sendable () -> Instant
  private let report: BackupReport
  /// Whether each member's failure is reported when it happens, as programs want it. Otherwise each reason is reported once,
  /// when it is known whom it is about.
  package var reportsEachFailure = false
  var clock = RunClock.system

  /// Checks that the file can be written, before any host is asked.
  ///
  /// - Parameters:
  ///   - destination: A file, or a folder that exists.
  ///   - through: A program that the snapshot goes through; nil: none.
  package init(
    of cluster: String, to destination: String, through: [String]? = nil, now: @escaping @Sendable () -> Instant,
    report: @escaping BackupReport
  ) throws(RunFailure) {
    (self.cluster, self.destination, self.through, self.now, self.report) = (cluster, destination, through, now, report)
    try SnapshotFile.firstFree(from: now(), path: path).file.discard()
  }

  /// Asks one member after the other until a snapshot is whole, and gives it its name.
  package func save(from members: SnapshotMembers) async throws(RunFailure) -> SavedSnapshot {
    let (start, warning) = members.date(at: now())
    if let warning { report(.finding(warning)) }
    let (file, date) = try await SnapshotFile.dated(start, clock: clock, path: path)
    var record: SnapshotRecord
    do throws(RunFailure) {
      record = try await described(try await fill(file, from: members), in: file, at: date)
      if warning == nil, !members.clockOffsets.isEmpty { record.isDateConfirmed = true }
    } catch {
      file.discard()
      throw error
    }
    try await DetachedThread.run { [record] () throws(RunFailure) in try file.commit(record) }
    if let behind = record.behindFinding { report(.finding(behind)) }
    return SavedSnapshot(address: file.path, record: record)
  }

  @Sendable private func path(at date: Instant) throws(RunFailure) -> String {
    try SnapshotFolder.path(destination, cluster: cluster, at: date, suffix: through?.first)
  }

  private func fill(_ file: SnapshotFile, from members: SnapshotMembers) async throws(RunFailure) -> TakenSnapshot {
    var refusals = SnapshotRefusals()
    for (index, host) in members.hosts.enumerated() {
      do throws(RunFailure) {
        let taken = try await take(from: host.name, of: members, into: file)
        if !reportsEachFailure { report(.failures(refusals.byReason, now: "another member was asked")) }
        return taken
      } catch {
        guard error.subject != .connection(.cancelled) else { throw error }
        if let full = file.writeFailure() { throw full }
        guard error.host == host.name else { throw error }
        refusals.add(error, of: host)
        guard let next = members.hosts.dropFirst(index + 1).first else { break }
        if reportsEachFailure { report(.failures([error], now: "another member is asked")) }
        report(.note("\(host.name)'s member gave no snapshot; \(next.name)'s is asked now."))
        try file.rewind()
      }
    }
    let failures = reportsEachFailure ? refusals.failures.suffix(1) : refusals.byReason[...]
    report(.failures(failures.dropLast(), now: ""))
    throw failures.last ?? RunFailure(code: "run.internal", what: "no snapshot was taken", why: "no member was asked")
  }

  private func take(
    from host: String, of members: SnapshotMembers, into file: SnapshotFile
  ) async throws(RunFailure) -> TakenSnapshot {
    guard let through else { return try await members.take(host, file.descriptor) }
    let filter = try SnapshotFilter(through, output: file.descriptor)
    do throws(RunFailure) {
      let taken = try await members.take(host, filter.input)
      try await filter.finish()
      return taken
    } catch {
      // If the program ended first, it knows why.
      throw await filter.abandon(after: error)
    }
  }

  /// The record of what is in the file.
  ///
  /// - Throws: ``RunFailure`` if what the program wrote cannot be the snapshot.
  private func described(
    _ taken: TakenSnapshot, in file: SnapshotFile, at date: Instant
  ) async throws(RunFailure) -> SnapshotRecord {
    var record = SnapshotRecord(taken, cluster: cluster, at: date, through: through?.first, storedBytes: file.size)
    guard let program = through?.first else { return record }
    var why = record.fault(ofSize: file.size)
    if why == nil { why = try await SnapshotInput(path: file.path + PartialFile.suffix).formFault(against: record) }
    if let why {
      throw RunFailure(
        code: .snapshotCommand, what: "what \(program) wrote to its standard output is not the snapshot", why: why,
        fix:
          "let it write the data there, and nothing else: leave out options such as -o FILE, and send messages to its "
          + "standard error")
    }
    record.storedSHA256 = try await DetachedThread.run { () throws(RunFailure) in
      guard let sum = OpenSSLToolkit.sha256(descriptor: file.descriptor) else { throw .unreadable(file.path) }
      return sum
    }
    return record
  }
}

extension SnapshotRecord {
  /// The warning that a member without a quorum may lack what was acknowledged last; nil: it had one.
  package var behindFinding: Finding? {
    guard !isCurrent else { return nil }
    return Finding(
      .warning, code: "snapshot.behind", host: member, what: "the snapshot may lack the latest writes",
      why: "\(member)'s member could not serve a read that needs a quorum when it was taken",
      fix: "take one from each member that answers (--from HOST), and restore the one with the highest revision")
  }
}
