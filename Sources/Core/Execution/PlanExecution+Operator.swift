/// The user's commands on the operator's machine.
extension PlanExecution {
  /// Runs one, and tells what it wrote.
  ///
  /// - Parameter host: At whose turn, as ``HostSteps/host`` has it.
  func runCommand(
    _ command: OperatorCommand, at host: String, _ stage: Stage.ID
  ) async -> Result<HostResult, RunFailure> {
    let result: OperatorCommandResult
    if let run = settings.operatorCommands {
      let start = { @Sendable [folder = settings.baseFolder] in await run(command, folder) }
      // A request to stop reaches the command that runs. One that begins later is part of finishing the host's turn.
      result = if stop.isRequested { await start() } else { await stop.interrupting(start) }
    } else {
      result = OperatorCommandResult(.notStarted("this program runs no commands on its own machine"))
    }
    let output = String(decoding: result.output.suffix(OperatorCommandResult.outputLimit), as: UTF8.self)
    let said = String(decoding: result.errorOutput.suffix(OperatorCommandResult.outputLimit), as: UTF8.self)
    var end = ""
    if let fault = result.fault(of: command) {
      guard command.mayFail, result.ending != .cancelled else {
        return .failure(failure(fault, result, at: host, stage))
      }
      end = "(\(fault.why))\n"
    }
    // Standard error is for people: it is shown, and not passed on.
    var own = HostResult(output: Self.lines([output, said, end]))
    let written = Self.lines([output, end])
    if !written.isEmpty { own.outputs[command.name] = written }
    settings.report(.commandOutput(stage, host: host, command: command.summary, output: own.output))
    return .success(own)
  }

  /// Texts one below the other.
  private static func lines(_ texts: [String]) -> String {
    texts.reduce("") { text, next in
      text + (text.isEmpty || next.isEmpty || text.last?.isNewline == true ? "" : "\n") + next
    }
  }

  private func failure(
    _ fault: (what: String, why: String), _ result: OperatorCommandResult, at host: String, _ stage: Stage.ID
  ) -> RunFailure {
    RunFailure(
      host: host == PipelineCommand.operatorName ? nil : host, stage: stage,
      code: result.ending == .cancelled ? FindingCode.transportCancelled.rawValue : "operator.command",
      what: fault.what,
      why: fault.why + result.lastWords,
      fix: "fix the cause, then run the same command again to continue")
  }
}

extension OperatorCommandResult {
  /// How much of each output is kept, in bytes: its end.
  package static let outputLimit = 64 << 10

  /// The end of what it wrote, after a colon; empty if it wrote nothing.
  package var lastWords: String {
    let words = HostWords.printable(String(decoding: errorOutput.isEmpty ? output : errorOutput, as: UTF8.self))
    return words.isEmpty ? "" : ": \(words)"
  }

  /// What went wrong, and how it ended; nil on success.
  package func fault(of command: OperatorCommand) -> (what: String, why: String)? {
    let why: String
    switch ending {
    case .ended(.exited(0)): return nil
    case .ended(.exited(let status)): why = "ended with status \(status)"
    case .ended(.signalled(let name)): why = "signal \(name) ended it"
    case .timedOut: why = "did not end within \(command.timeoutSeconds) seconds"
    case .cancelled: why = "the run was stopped"
    case .notStarted(let reason): why = "could not be started: \(reason)"
    }
    return ("`\(command.summary)` failed on the operator's machine", why)
  }
}
