internal import CSpawn
import Glibc
package import QuorateContracts

/// A child process that leads its own process group and has three pipes.
package struct ChildProcess: Sendable {
  private let process: StartedProcess
  /// Our ends of the pipes: to its standard input, from its standard output, and from its standard error.
  /// Non-blocking.
  package let pipes: [Int32]

  /// Its process id, which is also its group's. The system does not give the number to another process before
  /// ``reap()``.
  package var id: Int32 { process.id }

  /// Starts a program.
  ///
  /// - Parameters:
  ///   - words: The program, looked up in `PATH`, and its arguments.
  ///   - isDetached: Whether it gets its own session, and so no terminal. A program that asks a question there fails
  ///     instead of waiting for an answer.
  ///   - environment: Variables to add to this process's own.
  ///   - folder: The working folder, which also applies to a program named by a relative path; nil: this process's
  ///     folder.
  package static func start(
    _ words: [String], isDetached: Bool = false, environment: [String: String] = [:], in folder: String? = nil
  ) -> Result<ChildProcess, ProgramStart.Failure> {
    var ours: [Int32] = []
    var theirs: [Int32] = []
    defer { for descriptor in theirs { close(descriptor) } }
    for number in 0..<3 {
      guard let (readEnd, writeEnd) = pipe() else {
        for descriptor in ours { close(descriptor) }
        return .failure(ProgramStart.Failure(code: errno))
      }
      ours.append(number == 0 ? writeEnd : readEnd)
      theirs.append(number == 0 ? readEnd : writeEnd)
    }
    for descriptor in ours { _ = fcntl(descriptor, F_SETFL, O_NONBLOCK) }
    let start = ProgramStart(
      words, descriptors: theirs, group: isDetached ? .session : .own, variables: .inherited(and: environment),
      folder: folder)
    switch start.start() {
    case .success(let process): return .success(ChildProcess(process: process, pipes: ours))
    case .failure(let error):
      for descriptor in ours { close(descriptor) }
      return .failure(error)
    }
  }

  /// A pipe whose descriptors are above the three standard ones and are closed in children.
  private static func pipe() -> (read: Int32, write: Int32)? {
    var ends: [Int32] = [-1, -1]
    guard pipe2(&ends, O_CLOEXEC) == 0 else { return nil }
    for index in 0..<2 where ends[index] < 3 {
      let higher = fcntl(ends[index], F_DUPFD_CLOEXEC, 3)
      close(ends[index])
      ends[index] = higher
    }
    return (ends[0], ends[1])
  }

  /// Sends a signal to the group. Call this only before ``reap()``.
  package func signal(_ number: Int32) { kill(-id, number) }

  /// Whether it has ended. It stays a zombie, so its id is not reused.
  package var hasEnded: Bool { process.hasEnded }

  /// Waits until it has ended. It stays a zombie, so its id is not reused. Blocks.
  package func awaitEnd() { process.awaitEnd() }

  /// Waits until it has ended, and releases it.
  ///
  /// - Returns: How it ended.
  package func reap() -> ExitStatus { process.reap().exitStatus }

  /// Terminates a process that is no longer needed: SIGTERM first, SIGKILL after a second. A process that runs as
  /// another user (through sudo) cannot be killed. It sees the end of its input, and is reaped in the background.
  ///
  /// - Parameter graceSeconds: How much longer it may take to clean up before it is killed.
  package func end(graceSeconds: Int = 0) {
    signal(SIGTERM)
    for _ in 0..<graceSeconds * 20 where !hasEnded { poll(nil, 0, 50) }
    for wait in [1, 2, 4, 8, 16, 32, 64, 128, 256, 512] as [Int32] {
      if hasEnded { break }
      poll(nil, 0, wait)
    }
    signal(SIGKILL)
    for wait in [0, 1, 10, 100] as [Int32] {
      poll(nil, 0, wait)
      if hasEnded {
        _ = reap()
        return
      }
    }
    DetachedThread.start { [process] in _ = process.reap() }
  }
}
