internal import Glibc
internal import QuoratePlan
internal import QuorateProcesses

/// A file that is not complete yet: `PATH.partial`, locked, so that one run at a time writes it. It stays when a run is
/// interrupted, and the next one continues with it. It must be released in the end.
final class LockedPartial {
  /// Its path until it is complete.
  let partial: String
  /// The open partial file.
  private(set) var descriptor: Int32
  private let path: String
  private var isOpen = true

  /// Opens or makes it. Waits while another run writes it.
  ///
  /// - Parameter report: Told how many bytes the other run has written, again and again.
  /// - Throws: ``RunFailure`` if it cannot be written, or the wait is cancelled.
  init(for path: String, _ stop: CallStop, whileWaiting report: (Int) -> Void = { _ in }) throws(RunFailure) {
    let partial = path + PartialFile.suffix
    self.path = path
    self.partial = partial
    while true {
      let descriptor = open(partial, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0o600)
      guard descriptor >= 0 else { throw .notStored(partial, error: errno) }
      while flock(descriptor, LOCK_EX | LOCK_NB) != 0 {
        let error = errno
        guard error == EAGAIN || error == EINTR, stop.reason == nil else {
          close(descriptor)
          throw stop.reason == nil ? RunFailure.notStored(partial, error: error) : RunFailure.downloadCancelled
        }
        var entry = pollfd(fd: stop.descriptor, events: Int16(POLLIN), revents: 0)
        poll(&entry, 1, 50)
        report(Self.size(of: descriptor))
      }
      // Its last owner may have renamed or removed it while this waited.
      if FileDescriptors.isFile(descriptor, at: partial) {
        self.descriptor = descriptor
        return
      }
      close(descriptor)
    }
  }

  /// How many bytes are there.
  var count: Int { Self.size(of: descriptor) }

  private static func size(of descriptor: Int32) -> Int {
    var status = stat()
    return fstat(descriptor, &status) == 0 ? Int(status.st_size) : 0
  }

  /// Removes all that is in it.
  func empty() throws(RunFailure) {
    guard ftruncate(descriptor, 0) == 0 else { throw .notStored(partial, error: errno) }
  }

  /// Puts an empty file in its place. If a run was killed, its program may still write to the old file, where it does no harm.
  func renew() throws(RunFailure) {
    let new = "\(partial).\(Nonce.make())"
    let descriptor = open(new, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0o600)
    guard descriptor >= 0 else { throw .notStored(partial, error: errno) }
    guard flock(descriptor, LOCK_EX | LOCK_NB) == 0, rename(new, partial) == 0 else {
      let error = errno
      unlink(new)
      close(descriptor)
      throw .notStored(partial, error: error)
    }
    close(self.descriptor)
    self.descriptor = descriptor
  }

  /// Syncs it and gives it its final name, where it replaces what is there.
  func place(mode: mode_t = 0o600) throws(RunFailure) {
    guard fchmod(descriptor, mode) == 0, fsync(descriptor) == 0, rename(partial, path) == 0 else {
      throw .notStored(path, error: errno)
    }
    isOpen = false
    close(descriptor)
    OperatorFiles.syncFolders(of: [path])
  }

  /// Unlocks it for other runs. Its content stays, so that the next one can continue.
  func release() {
    guard isOpen else { return }
    isOpen = false
    if count == 0 { unlink(partial) }
    close(descriptor)
  }

  /// Removes it.
  func discard() {
    guard isOpen else { return }
    isOpen = false
    unlink(partial)
    close(descriptor)
  }
}
