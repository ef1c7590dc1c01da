internal import Glibc
package import QuorateCore
internal import QuorateProcesses

/// A folder that only this user can read, for the time of a trial.
///
/// A small process watches over it. When its input ends, because the trial is over or because this program is gone, it ends
/// what was started for the trial, and removes the folder. So nothing of a snapshot is left, however the trial ends.
package struct TrialFolder: Sendable {
  /// Its path.
  package let path: String
  private let guardian: ChildProcess
  /// Locked as long as the trial lasts.
  private let lock: Int32

  private static let prefix = "trial-"

  /// `$1` is the folder. A number in `processes` may belong to another program by now: the right one has the folder among its
  /// arguments.
  private static let watch = """
    trap '' HUP INT TERM
    cat >/dev/null
    tries=0
    while [ -e "$1" ] && [ "$tries" -lt 100 ]; do
      [ "$tries" = 0 ] || sleep 0.1
      for process in $(cat -- "$1/processes"); do
        ! grep -q -s -F -e "$1" "/proc/$process/cmdline" || kill -s KILL -- "-$process"
      done
      rm -rf -- "$1"
      tries=$((tries + 1))
    done 2>/dev/null
    """

  /// Makes the folder.
  ///
  /// - Parameter parent: Where; it is made if it is missing.
  /// - Throws: ``RunFailure`` if it cannot be made.
  package init(in parent: String) throws(RunFailure) {
    SnapshotFile.makeFolders(parent)
    Self.sweep(parent)
    var template = Array("\(parent)/\(Self.prefix)XXXXXX".utf8CString)
    guard mkdtemp(&template) != nil else {
      throw .noTrial(
        "no folder can be made in \(parent)", why: String(cString: strerror(errno)), fix: "check that folder's disk")
    }
    path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    lock = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard lock >= 0, flock(lock, LOCK_EX | LOCK_NB) == 0, let guardian = Self.guardian(of: path) else {
      let why = String(cString: strerror(errno))
      if lock >= 0 { close(lock) }
      rmdir(path)
      throw .noTrial("nothing can watch over \(path)", why: why, fix: "try again")
    }
    self.guardian = guardian
  }

  /// Removes the folder, and ends what still runs for it.
  package func remove() async {
    let (guardian, lock) = (guardian, lock)
    _ = await DetachedThread.value { Self.finish(guardian, lock) }
  }

  /// Has a process end with the folder. Its arguments must name the folder.
  func hold(_ process: ChildProcess) {
    let file = open("\(path)/processes", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
    guard file >= 0 else { return }
    defer { close(file) }
    let line = Array("\(process.id)\n".utf8)
    _ = Glibc.write(file, line, line.count)
  }

  /// Writes a small file that only this user can read.
  ///
  /// - Returns: Its path.
  func write(_ content: SecretBytes, to name: String) throws(RunFailure) -> String {
    try OperatorFiles().write(content, to: "\(path)/\(name)", mode: 0o600)
    return "\(path)/\(name)"
  }

  private static func guardian(of path: String) -> ChildProcess? {
    guard case .success(let process) = ChildProcess.start(["sh", "-c", watch, "quorate-trial", path], isDetached: true)
    else { return nil }
    for descriptor in process.pipes.dropFirst() { close(descriptor) }
    return process
  }

  private static func finish(_ guardian: ChildProcess, _ lock: Int32) {
    close(guardian.pipes[0])
    guardian.awaitEnd()
    _ = guardian.reap()
    close(lock)
  }

  /// Removes the remains of trials that ended with the machine, which left nothing running to do it.
  private static func sweep(_ parent: String) {
    for name in OperatorFiles().names(in: parent) ?? [] where name.hasPrefix(prefix) {
      let path = "\(parent)/\(name)"
      var status = stat()
      // One that another run has just made may not be locked yet.
      guard lstat(path, &status) == 0, status.st_uid == geteuid(), time(nil) - status.st_mtim.tv_sec > 60 else {
        continue
      }
      let lock = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
      guard lock >= 0 else { continue }
      guard flock(lock, LOCK_EX | LOCK_NB) == 0, let guardian = Self.guardian(of: path) else {
        close(lock)
        continue
      }
      finish(guardian, lock)
    }
  }
}

extension RunFailure {
  /// The failure of a trial that says nothing of the snapshot.
  package static func noTrial(_ what: String, why: String, fix: String) -> RunFailure {
    RunFailure(code: "snapshot.no-trial", what: what, why: why, fix: fix)
  }
}
