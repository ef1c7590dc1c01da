internal import QuorateCore
internal import QuorateProcesses

extension OperatorCommandResult {
  /// Runs a command on this machine, without input and without a terminal, until it ends, its time is over or the task is
  /// cancelled.
  ///
  /// - Parameter folder: Where it starts; nil: in the current one.
  static func running(_ command: OperatorCommand, in folder: String?) async -> OperatorCommandResult {
    guard let stop = CallStop() else { return OperatorCommandResult(.notStarted("no descriptors are left")) }
    let result = await stop.call(host: "") { () -> Result<OperatorCommandResult, TransportError> in
      .success(run(command, in: folder, stop: stop))
    }
    switch result {
    case .success(let result): return result
    case .failure(let error): return OperatorCommandResult(.notStarted(error.why))
    }
  }

  /// The same on this thread, which it blocks.
  private static func run(_ command: OperatorCommand, in folder: String?, stop: CallStop) -> OperatorCommandResult {
    let started = ChildProcess.start(
      command.arguments, isDetached: true, environment: command.variables, in: folder)
    switch started {
    case .failure(let error): return OperatorCommandResult(.notStarted(error.text))
    case .success(let process):
      let run = ProgramRun(
        of: process, seconds: command.timeoutSeconds, keeping: outputLimit, stop: stop, graceSeconds: 10)
      let ending: Ending =
        switch run.ending {
        case .ended(let status): .ended(status)
        case .timedOut: .timedOut
        case .stopped: .cancelled
        }
      return OperatorCommandResult(ending, output: run.output, errorOutput: run.errorOutput)
    }
  }
}
