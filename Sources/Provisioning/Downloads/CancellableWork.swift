internal import Glibc
internal import QuoratePlan
internal import QuorateProcesses

/// Blocking work: downloads, local programs, checksums of large files. Each runs on its own thread, and is told to stop
/// when its task is cancelled.
enum CancellableWork {
  /// Runs a piece of work.
  ///
  /// - Parameter body: The work. It ends soon after the signal is raised.
  static func run<Value: Sendable>(
    _ body: @escaping @Sendable (CallStop) throws(RunFailure) -> Value
  ) async throws(RunFailure) -> Value {
    guard let stop = CallStop() else {
      throw RunFailure(
        code: "run.internal", what: "nothing can be fetched", why: "no descriptors are left",
        fix: "raise the limit of open files (ulimit -n)")
    }
    let result = await DetachedThread.value(
      of: { () -> Result<Value, RunFailure> in
        do throws(RunFailure) { return .success(try body(stop)) } catch { return .failure(error) }
      }, onCancel: { stop.raise(TransportError(.cancelled, host: "", why: "nobody waits for it")) })
    guard let result else {
      throw RunFailure(code: "run.internal", what: "no thread can be started", why: "the system allows no more")
    }
    return try result.get()
  }

  /// How a program of this machine ended.
  enum ProgramOutcome: Sendable, Hashable {
    case succeeded
    case notInstalled
    /// Why: the last lines of its error output, if it has any.
    case failed(why: String)
  }

  /// Runs a program of this machine to its end.
  ///
  /// - Parameters:
  ///   - words: The program, looked up in `PATH`, and its arguments.
  ///   - folder: Where it runs.
  /// - Throws: ``RunFailure`` if the work was cancelled meanwhile. The program has ended then.
  static func runProgram(
    _ words: [String], in folder: String, _ stop: CallStop
  ) throws(RunFailure) -> ProgramOutcome {
    let process: ChildProcess
    switch ChildProcess.start(words, isDetached: true, in: folder) {
    case .success(let started): process = started
    case .failure(let failure):
      return failure.code == ENOENT ? .notInstalled : .failed(why: failure.text)
    }
    let run = ProgramRun(of: process, seconds: 3600, keeping: 4000, stop: stop)
    switch run.ending {
    case .ended(.exited(0)): return .succeeded
    case .stopped: throw .downloadCancelled
    case .timedOut: return .failed(why: "it did not end within an hour")
    case .ended(.signalled(let name)): return .failed(why: "signal \(name) ended it")
    case .ended(.exited(let status)):
      let lines = run.errorOutput.split(separator: UInt8(ascii: "\n")).suffix(3)
      let text = lines.map { String(decoding: $0, as: UTF8.self) }.joined(separator: "; ")
      return .failed(why: text.isEmpty ? "it ended with status \(status)" : text)
    }
  }
}
