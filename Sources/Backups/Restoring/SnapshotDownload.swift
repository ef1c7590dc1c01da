internal import Glibc
internal import QuorateCore

/// Brings a snapshot from its store to a folder of this machine. It stays there: a restore that was interrupted goes on with
/// it, even if the store is gone by then.
struct SnapshotDownload {
  let input: SnapshotInput
  let stored: SnapshotInput.Stored
  let folder: String
  /// Reads a copy, and throws if it is of no use.
  let check: (SnapshotInput) async throws(RunFailure) -> CheckedSnapshot
  let report: BackupReport

  /// The copy, once it has passed its check. One that fails is downloaded again, and never kept.
  func copy() async throws(RunFailure) -> (SnapshotInput, CheckedSnapshot) {
    let (path, isThere) = try await place()
    let copy = SnapshotInput(path: path, through: input.through)
    if isThere {
      report(.step("Use the copy of \(input.path) on this machine"))
      do throws(RunFailure) { return (copy, try await check(copy)) } catch {
        // An older record cannot tell a damaged copy from a wrong key.
        guard error.subject == .snapshot(.useless) || error.subject == .snapshot(.program) else { throw error }
        report(.fetchingAgain(after: error))
      }
    }
    do throws(RunFailure) { return (copy, try await download(to: copy.path)) } catch {
      guard error.subject == .snapshot(.useless) else { throw error }
      report(.fetchingAgain(after: error))
    }
    return (copy, try await download(to: copy.path))
  }

  /// The copy's path, and whether the snapshot is there already. A file of the same name that is something else keeps it.
  private func place() async throws(RunFailure) -> (path: String, isThere: Bool) {
    let paths = [stored.name, stored.address].map { "\(folder)/\(SnapshotArchive.localName(for: $0))" }
    if let path = paths.first(where: isCopy) {
      // A name without a date may have been used again.
      return SnapshotArchive.isDated(stored.name) ? (path, true) : (path, try await hasSameRecord(path))
    }
    guard OperatorFiles().exists(paths[0]) else { return (paths[0], false) }
    return try await hasSameRecord(paths[0]) ? (paths[0], true) : (paths[1], false)
  }

  /// Whether a file was fetched from this very address.
  private func isCopy(_ path: String) -> Bool {
    OperatorFiles().exists(path)
      && (try? OperatorFiles().read(path + SnapshotArchive.sourceSuffix)) == Array(stored.address.utf8)
  }

  private func hasSameRecord(_ path: String) async throws(RunFailure) -> Bool {
    let own = try await SnapshotInput(path: path).record()
    do throws(RunFailure) { return try await input.record().map { $0 == own } ?? false } catch {
      var failure = error
      failure.fix +=
        "; or, if this machine's file of that name is the one you want: quorate restore \(ShellWord.quoted(path))"
      throw failure
    }
  }

  /// Downloads next to the copy, which is replaced only by one that passes.
  private func download(to path: String) async throws(RunFailure) -> CheckedSnapshot {
    let incoming = "\(folder)/incoming"
    let new = "\(incoming)/\(SnapshotArchive.localName(for: stored.name))"
    SnapshotFolder.remove(new)
    defer {
      SnapshotFolder.remove(new)
      rmdir(incoming)
    }
    report(.step("Fetch \(input.path)"))
    _ = try await stored.archive.fetch(stored.name, into: incoming)
    let checked: CheckedSnapshot
    do throws(RunFailure) { checked = try await check(SnapshotInput(path: new, through: input.through)) } catch {
      var failure = error
      failure.what = failure.what.replacing(new, with: input.path)
      throw failure
    }
    if rename(SnapshotRecord.path(of: new), SnapshotRecord.path(of: path)) != 0 {
      unlink(SnapshotRecord.path(of: path))
    }
    guard rename(new, path) == 0 else {
      throw RunFailure(
        code: .snapshotFile, what: "cannot write \(path)", why: String(cString: strerror(errno)),
        fix: "check that disk")
    }
    try OperatorFiles().replace(
      SecretBytes(Array(stored.address.utf8)), at: path + SnapshotArchive.sourceSuffix, mode: 0o600)
    return checked
  }
}
