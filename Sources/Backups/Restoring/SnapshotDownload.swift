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
    let copy = SnapshotInput(path: "\(folder)/\(SnapshotArchive.localName(for: stored.name))", through: input.through)
    if OperatorFiles().exists(copy.path) {
      try await checkIsCopy(copy.path)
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

  /// A name with a date belongs to one snapshot. Any other may have been used again, so the store must confirm it.
  private func checkIsCopy(_ path: String) async throws(RunFailure) {
    guard !SnapshotArchive.isDated(stored.name) else { return }
    do throws(RunFailure) { _ = try await stored.archive.fetch(stored.name, into: folder) } catch {
      guard error.subject != .snapshot(.nameTaken) else { throw error }
      var failure = error
      failure.fix =
        "this machine has a copy from an earlier run; to go on with it: quorate restore \(ShellWord.quoted(path))"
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
        code: "snapshot.file", what: "cannot write \(path)", why: String(cString: strerror(errno)),
        fix: "check that disk")
    }
    return checked
  }
}
