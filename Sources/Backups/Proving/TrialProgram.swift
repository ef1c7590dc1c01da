internal import Glibc
internal import QuorateCore
internal import QuorateProcesses
internal import Synchronization

/// A program that runs for a trial. It sees nothing of this program's environment: etcd and its tools take options from there.
final class TrialProgram: Sendable {
  /// How it ended, and who waits for that.
  private final class Outcome: Sendable {
    private struct State {
      var run: ProgramRun?
      var waiting: [CheckedContinuation<Void, Never>] = []
    }

    private let state = Mutex(State())

    var run: ProgramRun? { state.withLock { $0.run } }

    func finish(_ run: ProgramRun) {
      let waiting = state.withLock { state in
        state.run = run
        defer { state.waiting = [] }
        return state.waiting
      }
      for continuation in waiting { continuation.resume() }
    }

    func wait() async {
      await withCheckedContinuation { continuation in
        let isOver = state.withLock { state in
          if state.run == nil { state.waiting.append(continuation) }
          return state.run != nil
        }
        if isOver { continuation.resume() }
      }
    }
  }

  private let stop: CallStop
  private let outcome = Outcome()

  /// Starts a program.
  ///
  /// - Parameters:
  ///   - words: The program and its arguments, with the trial's folder among them.
  ///   - searchPath: Where it finds others.
  ///   - seconds: How long it may run.
  ///   - folder: The program ends with it.
  /// - Throws: ``RunFailure`` if it cannot be started.
  init(_ words: [String], searchPath: String, seconds: Int, for folder: TrialFolder) throws(RunFailure) {
    // Without this variable, some versions of etcd do not run on some processors.
    let processor = environment("ETCD_UNSUPPORTED_ARCH").map { ["ETCD_UNSUPPORTED_ARCH=\($0)"] } ?? []
    let variables = ["PATH=\(searchPath)"] + processor
    guard let stop = CallStop() else { throw .notStarted(words, "no descriptors are left") }
    self.stop = stop
    let process: ChildProcess
    switch ChildProcess.start(["env", "-i"] + variables + words, isDetached: true) {
    case .success(let started): process = started
    case .failure(let error): throw .notStarted(words, error.text)
    }
    folder.hold(process)
    let isWatched = DetachedThread.start { [outcome] in
      outcome.finish(ProgramRun(of: process, seconds: seconds, keeping: 1 << 18, stop: stop))
    }
    guard isWatched else {
      for descriptor in process.pipes { close(descriptor) }
      process.end()
      throw .notStarted(words, "the system allows no more threads")
    }
  }

  /// How it ended; nil: it still runs.
  var run: ProgramRun? { outcome.run }

  /// Ends it if it still runs, and waits until it is gone.
  func end() async {
    stop.raise(Self.isOver)
    await outcome.wait()
  }

  /// Waits until it ends by itself.
  ///
  /// - Throws: ``RunFailure`` if the trial was cancelled meanwhile. The program is gone then.
  func ended() async throws(RunFailure) -> ProgramRun {
    await withTaskCancellationHandler {
      await outcome.wait()
    } onCancel: {
      stop.raise(Self.isOver)
    }
    guard let run, run.ending != .stopped else { throw .cancelledTrial }
    return run
  }

  private static let isOver = TransportError(.cancelled, host: "", why: "the trial is over")
}

extension ProgramRun {
  /// What the program said last, on one line.
  var lastWords: String {
    let all = (output + errorOutput).split(separator: UInt8(ascii: "\n"))
    // A Go program says why it crashes before its stack traces.
    let crash = all.first { $0.starts(with: "panic: ".utf8) || $0.starts(with: "fatal error: ".utf8) }
    let lines = crash.map { [$0] } ?? all.suffix(3)
    let text = lines.map { String(decoding: $0, as: UTF8.self) }.joined(separator: "; ")
    return text.isEmpty ? "it said nothing" : String(text.suffix(600))
  }

  /// Why its failure says nothing about the snapshot: it was killed, or this machine lacks something. Nil: the snapshot may be
  /// the cause.
  var outerCause: String? {
    switch ending {
    case .timedOut: "it did not end in time"
    case .stopped: "it was ended"
    case .ended(.signalled(let name)) where ["HUP", "INT", "KILL", "TERM", "XCPU", "XFSZ"].contains(name):
      "signal \(name) ended it"
    case .ended: Self.shortages.first { lastWords.lowercased().contains($0) }.map { _ in lastWords }
    }
  }

  /// How the system and Go's runtime say that this machine lacks something.
  private static let shortages = [
    "no space left on device", "disk quota exceeded", "file too large", "read-only file system", "input/output error",
    "cannot allocate memory", "out of memory", "failed to reserve", "too many open files",
    "resource temporarily unavailable", "failed to create new os thread",
  ]
}

extension RunFailure {
  fileprivate static func notStarted(_ words: [String], _ why: String) -> RunFailure {
    .noTrial("cannot start \(words.first ?? "")", why: why, fix: "try again")
  }

  /// The user ended the trial.
  static let cancelledTrial = RunFailure(
    code: .transportCancelled, what: "the trial was interrupted", why: "you stopped it")
}
