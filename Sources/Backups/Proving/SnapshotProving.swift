internal import Glibc
package import QuorateCore

/// Proves a snapshot: it is fetched, restored into an etcd of its own, and compared with what that etcd serves.
package struct SnapshotProving: Sendable {
  /// How a trial ended.
  package struct Outcome: Sendable {
    package var proof: SnapshotProof
    /// Why the snapshot is not proven; nil: it is.
    package var failure: RunFailure?
  }

  /// Tries a snapshot that is whole, and writes what it finds into the proof. Its path is in the trial's folder.
  typealias Trial = (_ path: String, CheckedSnapshot, inout SnapshotProof) async throws(RunFailure) -> Void

  private let input: SnapshotInput
  private let parent: String
  private let report: BackupReport

  /// The log of an etcd takes 64 MB twice (etcd `server/storage/wal`, `SegmentSizeBytes`).
  private static let logBytes: Int64 = 128 << 20

  /// - Parameter parent: Where the trial's folder is made.
  package init(_ input: SnapshotInput, in parent: String, report: @escaping BackupReport) {
    (self.input, self.parent, self.report) = (input, parent, report)
  }

  /// Carries it out, and keeps the proof next to the snapshot.
  ///
  /// - Throws: ``RunFailure`` if there was no trial, which says nothing of the snapshot.
  package func prove(with choice: EtcdChoice) async throws(RunFailure) -> Outcome {
    try await prove { (record, folder) async throws(RunFailure) -> Trial in
      // A missing etcd shows before a large download, if the record says which one is needed.
      let recorded = record.flatMap { Version($0.etcdVersion) }
      var found: EtcdPrograms?
      if recorded != nil || choice.supply == nil { found = try await choice.programs(for: recorded, in: folder) }
      return { [found] (path, checked, proof) async throws(RunFailure) in
        let version = checked.contents.dataVersion
        let programs = if let found { found } else { try await choice.programs(for: version, in: folder) }
        try programs.checkOpens(version ?? recorded)
        try await TrialRestore(folder: folder, programs: programs, report: report).run(path, checked, &proof)
      }
    }
  }

  /// Likewise.
  ///
  /// - Parameter prepare: Makes the trial ready, before the snapshot is fetched.
  func prove(
    _ prepare: (SnapshotRecord?, TrialFolder) async throws(RunFailure) -> Trial
  ) async throws(RunFailure) -> Outcome {
    let archive = input.home.archive
    let folder = try TrialFolder(in: parent)
    var outcome = Outcome(proof: SnapshotProof(triedAt: archive.now()))
    do throws(RunFailure) {
      let record = try await input.record()
      // Without the key, this can still find damage.
      if record?.through != nil, input.through == nil { _ = try await input.check(against: record) }
      let trial = try await prepare(record, folder)
      let path = "\(folder.path)/snapshot"
      let start = ContinuousClock.now
      let checked = try await bring(record, to: path)
      if input.stored != nil { outcome.proof.fetchSeconds = (ContinuousClock.now - start).roundedSeconds }
      try await trial(path, checked, &outcome.proof)
    } catch { outcome.failure = error }
    await folder.remove()
    if let failure = outcome.failure, failure.subject != .snapshot(.useless) { throw failure }
    outcome.proof.failure = outcome.failure?.why
    do throws(RunFailure) { try await archive.keep(outcome.proof, of: input.home.name, at: archive.now()) } catch {
      report(.finding(.proofLost(error)))
    }
    return outcome
  }

  /// Fetches, decrypts and checks the snapshot in one pass. A plain one on the same disk is only linked to.
  private func bring(_ record: SnapshotRecord?, to path: String) async throws(RunFailure) -> CheckedSnapshot {
    var input = input
    // A timer decrypts every snapshot, and those that are taken before a change are in plain text.
    if let record {
      if record.through == nil { input.through = nil }
    } else if input.stored == nil, try SnapshotForm(of: input.path) == .plain {
      input.through = nil
    }
    let isLinked =
      input.stored == nil && input.through == nil
      && linkat(AT_FDCWD, input.path, AT_FDCWD, path, AT_SYMLINK_FOLLOW) == 0
    try checkRoom(for: (record?.snapshot.bytes ?? 0) * (isLinked ? 1 : 2) + Self.logBytes)
    if isLinked { return try await input.check(against: record) }
    guard input.stored != nil else { return try await copy(input, record, to: path) }
    report(.step("Fetch \(input.path)"))
    do throws(RunFailure) { return try await copy(input, record, to: path) } catch {
      guard error.subject == .snapshot(.useless) else { throw error }
      report(.fetchingAgain(after: error))
      return try await copy(input.forVerdict, record, to: path)
    }
  }

  private func copy(_ input: SnapshotInput, _ record: SnapshotRecord?, to path: String) async throws(RunFailure)
    -> CheckedSnapshot
  {
    let file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    guard file >= 0 else {
      throw .noTrial("cannot write \(path)", why: String(cString: strerror(errno)), fix: "check that disk")
    }
    defer { close(file) }
    return try await input.check(against: record, copy: file)
  }

  /// - Throws: ``RunFailure`` if there is too little room for the snapshot, and for what is restored from it.
  private func checkRoom(for needed: Int64) throws(RunFailure) {
    var room = statvfs()
    guard statvfs(parent, &room) == 0 else { return }
    let free = Int64(clamping: room.f_bavail) * Int64(clamping: room.f_frsize)
    guard free < needed else { return }
    throw .noTrial(
      "there is too little room to restore the snapshot",
      why: "the trial needs \(needed.bytesText) in \(parent), and \(free.bytesText) are free",
      fix: "make room on that disk")
  }
}

extension SnapshotContents {
  /// The version of etcd whose data this is; nil: unknown. A new cluster calls itself 3.0 until its members have agreed.
  fileprivate var dataVersion: Version? { clusterVersion.flatMap { Version($0) }.flatMap { $0.minor == 0 ? nil : $0 } }
}

extension Finding {
  /// The warning for a result that the store did not take.
  static func proofLost(_ failure: RunFailure) -> Finding {
    Finding(
      .warning, code: "snapshot.proof-lost", what: "what was found is not kept next to the snapshot",
      why: "\(failure.what): \(failure.why)", fix: failure.fix)
  }
}
