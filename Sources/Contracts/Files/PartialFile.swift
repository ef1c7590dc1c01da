import Glibc

/// A new file on the operator's machine. It is called `PATH.partial` until it is complete, and never takes another file's place.
package struct PartialFile: Sendable {
  /// The suffix of an incomplete file's name.
  package static let suffix = ".partial"

  /// Its final path.
  package let path: String
  /// The open partial file.
  package let descriptor: Int32

  private var partial: String { path + Self.suffix }

  /// Creates the partial file, readable by this user only. Replaces one left by an interrupted run.
  ///
  /// - Parameter record: The path of a file that belongs to this one and must not exist either; nil: none.
  /// - Throws: ``RunFailure`` if it cannot be created, if the path already exists, or if another run is writing it.
  package init(_ path: String, record: String? = nil) throws(RunFailure) {
    self.path = path
    for path in [path] + (record.map { [$0] } ?? []) where access(path, F_OK) == 0 {
      throw RunFailure(
        code: .snapshotExists, what: "\(path) exists", why: "a snapshot is never written over another file",
        fix: "choose another name, or move it away")
    }
    let partial = path + Self.suffix
    while true {
      let descriptor = open(partial, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0o600)
      guard descriptor >= 0 else { throw Self.failure("cannot write \(partial)") }
      guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
        close(descriptor)
        throw RunFailure(
          code: .snapshotBusy, what: "\(partial) is being written", why: "another run takes a snapshot to it",
          fix: "wait until it has ended, or choose another name")
      }
      // The previous owner of the lock may have renamed or removed the file since it was opened here.
      if FileDescriptors.isFile(descriptor, at: partial) {
        var own = stat()
        guard fstat(descriptor, &own) == 0, own.st_mode & S_IFMT == S_IFREG, own.st_uid == geteuid(),
          fchmod(descriptor, 0o600) == 0,
          ftruncate(descriptor, 0) == 0
        else {
          close(descriptor)
          throw RunFailure(
            code: .snapshotFile, what: "cannot write \(partial)", why: "it is not a file that belongs to this user",
            fix: "remove it, or choose another name")
        }
        self.descriptor = descriptor
        return
      }
      close(descriptor)
    }
  }

  /// Whether a partial file was abandoned: no run is writing it any longer.
  package static func isAbandoned(_ partial: String) -> Bool {
    let descriptor = open(partial, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    return flock(descriptor, LOCK_EX | LOCK_NB) == 0
  }

  /// Empties the file, to start again.
  ///
  /// - Throws: ``RunFailure`` if that fails.
  package func rewind() throws(RunFailure) {
    guard ftruncate(descriptor, 0) == 0, lseek(descriptor, 0, SEEK_SET) == 0 else {
      throw Self.failure("cannot write \(partial)")
    }
  }

  /// Its current size in bytes.
  package var size: Int64 {
    var status = stat()
    return fstat(descriptor, &status) == 0 ? Int64(status.st_size) : 0
  }

  /// Syncs the file, so that its name never refers to only part of it. Blocks.
  ///
  /// - Throws: ``RunFailure`` if that fails.
  package func sync() throws(RunFailure) {
    guard fsync(descriptor) == 0 else { throw Self.failure("cannot write \(partial)") }
  }

  /// Gives the file its final name. This value cannot be used afterwards.
  ///
  /// - Throws: ``RunFailure`` if that fails. The partial file is then gone.
  package func place() throws(RunFailure) {
    // A link never replaces an existing file. Some file systems have no links (FAT, some network file systems). There,
    // the name was free when this began, and the partial file has been locked since.
    let isPlaced =
      link(partial, path) == 0
      || ([EPERM, EOPNOTSUPP, ENOSYS, EMLINK].contains(errno) && access(path, F_OK) != 0 && rename(partial, path) == 0)
    let failure = isPlaced ? nil : Self.failure("cannot write \(path)")
    discard()
    if let failure { throw failure }
    OperatorFiles.syncFolders(of: [path])
  }

  /// Removes the partial file. This value cannot be used afterwards.
  package func discard() {
    unlink(partial)
    close(descriptor)
  }

  private static func failure(_ what: String) -> RunFailure {
    RunFailure(
      code: .snapshotFile, what: what, why: String(cString: strerror(errno)),
      fix: "check the path, the space there, and who may write there")
  }
}
