internal import Glibc
package import QuorateCore

/// Moves snapshots from this machine to a store elsewhere.
///
/// The copy here goes only after the store has given the same bytes back. Until then, a mark next to it (`NAME.unsent`)
/// names the store, so that the next save finds it.
package struct SnapshotSending: Sendable {
  private let place: SnapshotPlace
  private let report: BackupReport
  var clock = RunClock.system

  package init(to place: SnapshotPlace, report: @escaping BackupReport) { (self.place, self.report) = (place, report) }

  /// Sends a snapshot, and then those that earlier runs could not send.
  ///
  /// - Returns: The snapshot in the store.
  /// - Throws: ``RunFailure``; it is still on this machine then. Trouble with an earlier one is only reported.
  package func send(_ saved: SavedSnapshot) async throws(RunFailure) -> SavedSnapshot {
    let mark = saved.address + SnapshotArchive.unsentSuffix
    try OperatorFiles().replace(SecretBytes(Array(place.address.utf8)), at: mark, mode: 0o600)
    report(.step("Send \(saved.record.storedBytes.bytesText) to the store"))
    let sent = try await move(saved.address, saved.record)
    await sendEarlier(in: SnapshotFolder.parts(of: saved.address).folder)
    return sent
  }

  private func move(_ path: String, _ record: SnapshotRecord) async throws(RunFailure) -> SavedSnapshot {
    let file = try await place.archive.keep(path, record)
    report(.step("Read it back from the store"))
    var sent = SavedSnapshot(address: file.address, record: record)
    var why: String?
    do throws(RunFailure) { why = try await fault(of: file, record) } catch {
      guard error.subject == .snapshot(.denied) else { throw error }
      sent.isChecked = false
      report(
        .finding(
          Finding(
            .warning, code: "snapshot.not-read-back",
            what: "the store has confirmed \(file.address), but it cannot be read back",
            why: error.why, fix: "if these keys may only write, prove the snapshots with others: quorate snapshot prove"
          )))
    }
    if let why {
      // What stays of it anyway is listed as damaged, or found so before it would count for a removal.
      try? await place.archive.remove(file)
      try? await place.archive.remove(StoredFile(name: SnapshotRecord.path(of: file.name), address: "", bytes: 0))
      throw RunFailure(
        code: "snapshot.not-stored", what: "the store said that it took \(file.address), but does not have it",
        why: why,
        fix: "check the store, and any proxy in front of it; the next `quorate snapshot save` sends this snapshot again"
      )
    }
    // While its second lasts, only the copy here keeps the next snapshot from getting the same name.
    while place.archive.now().text == record.takenAt, await clock.pause(.milliseconds(50)) {}
    SnapshotFolder.remove(path)
    unlink(path + SnapshotArchive.unsentSuffix)
    return sent
  }

  private func fault(of file: StoredFile, _ record: SnapshotRecord) async throws(RunFailure) -> String? {
    guard let listed = try await place.archive.file(named: file.name) else { return "it is not in the store's list" }
    if let why = record.fault(ofSize: listed.bytes) { return why }
    guard try await place.archive.record(of: file.name) == record else {
      return "its record did not come back as it was sent"
    }
    return try await place.input(file.name, address: file.address).storedFault(against: record)
  }

  private func sendEarlier(in folder: String) async {
    let files = OperatorFiles()
    for name in (files.names(in: folder) ?? []).sorted() where name.hasSuffix(SnapshotArchive.unsentSuffix) {
      let mark = "\(folder)/\(name)"
      let input = SnapshotInput(path: String(mark.dropLast(SnapshotArchive.unsentSuffix.count)))
      do throws(RunFailure) {
        guard try files.read(mark) == Array(place.address.utf8) else { continue }
        guard !SnapshotFolder.isMissing(input.path), let record = try await input.record() else {
          unlink(mark)
          continue
        }
        if let why = try await input.storedFault(against: record) {
          unlink(mark)
          throw .damaged(input.path, why: why)
        }
        report(.step("Send \(input.path), which the store did not take before"))
        _ = try await move(input.path, record)
      } catch {
        report(
          .finding(
            Finding(
              .warning, code: "snapshot.unsent", what: "an earlier snapshot is on this machine only: \(input.path)",
              why: "\(error.what): \(error.why)", fix: error.fix)))
        if Task.isCancelled || error.subject == .snapshot(.storeSilent) { return }
      }
    }
  }
}
