import QuorateContracts
import QuorateProcesses

/// Runs a program to its end and collects its output. Blocks, so it needs its own thread.
struct ClientRun: Sendable {
  /// How it ended.
  var status: ExitStatus
  /// Its standard output.
  var output: String
  /// Its standard error.
  var errors: String

  /// Why there is no result.
  enum Failure: Error {
    /// It could not be started.
    case notStarted(String)
    /// It timed out.
    case timedOut
    /// It was cancelled.
    case stopped(TransportError)
  }

  /// Runs a program without input. A process that it leaves in the background is not waited for.
  ///
  /// - Parameter questions: Answers what ssh asks; the time that takes does not count.
  static func run(
    _ words: [String], stop: CallStop, until limit: UInt64, questions: PassphrasePrompts? = nil
  ) -> Result<ClientRun, Failure> {
    let process: ChildProcess
    switch ChildProcess.start(words, isDetached: true, environment: questions?.environment ?? [:]) {
    case .success(let started): process = started
    case .failure(let error): return .failure(.notStarted("\(words.first ?? "") cannot be started: \(error.text)"))
    }

    let run = ProgramRun(of: process, seconds: .max >> 32, keeping: 256 << 10, stop: stop) {
      questions?.take()
      return Uptime.now >= limit + (questions?.spent ?? 0)
    }
    guard case .ended(let status) = run.ending else { return .failure(stop.reason.map { .stopped($0) } ?? .timedOut) }
    let (output, errors) = (
      String(decoding: run.output, as: UTF8.self), String(decoding: run.errorOutput, as: UTF8.self)
    )
    return .success(ClientRun(status: status, output: output, errors: errors))
  }
}
