internal import CLibSSH2
internal import QuorateContracts

/// One command on one channel, from the request to its end. It does what can be done now and says what it waits for.
/// An ``SSHConnection`` calls it whenever something has happened.
///
/// It may be started before the text to run is known: the host's shell then waits for it (see ``ElevationForm``).
final class CommandExchange {
  /// The result of a step.
  enum Step {
    /// Something moved: step again.
    case moved
    /// Nothing to do until something happens.
    case waiting
    /// sudo asks for the password: ``give(password:)``.
    case passwordWanted
    /// The command has ended, and all its output is there.
    case ended(ElevationDialogue.Ending)
    /// It cannot continue.
    case failed(TransportError)
    /// libssh2 cannot continue.
    case broken(SSHFailure)
  }

  /// The privileges that it runs with.
  var form: ElevationForm { dialogue.form }
  /// Its channel.
  let channel: SSHChannel
  private let host: String
  private let user: String
  private var dialogue: ElevationDialogue
  private var isAccepted = false
  /// The dialogue's part of the input.
  private let opening: CommandInput
  private var input: CommandInput?
  /// The descriptors that the input comes from.
  private var sources: [BorrowedDescriptor] = []
  private var isInputClosed = false
  private var output: CommandOutput?
  /// What the output goes to; nil: it is collected.
  private var reader: BorrowedDescriptor?
  private var errorOutput: [UInt8] = []
  private var errorLimit = 0

  /// Creates an exchange for a command line on a fresh channel.
  ///
  /// - Parameter checksSudo: Whether to leave out `sudo -n` if it counts as a failed login.
  init(_ form: ElevationForm, on channel: SSHChannel, host: String, user: String, checksSudo: Bool) {
    dialogue = ElevationDialogue(form, checksSudo: checksSudo)
    self.channel = channel
    self.host = host
    self.user = user
    opening = CommandInput([.bytes(dialogue.greeting)])
  }

  /// Gives the text to run.
  ///
  /// - Returns: An error if a descriptor of the request is not valid.
  func attach(_ request: RunRequest) -> TransportError? {
    var parts = [InputPart.bytes(ElevationDialogue.text(of: request.command))] + request.input
    for case (let index, .descriptor(let number)) in parts.enumerated() {
      guard let lent = BorrowedDescriptor(number) else { return badDescriptor(number) }
      sources.append(lent)
      parts[index] = .descriptor(lent.io.descriptor)
    }
    switch request.output {
    case .collected(let limit): output = CommandOutput(collectingUpTo: limit)
    case .descriptor(let number):
      guard let lent = BorrowedDescriptor(number) else { return badDescriptor(number) }
      output = CommandOutput(to: lent.io)
      reader = lent
    }
    input = CommandInput(parts)
    errorLimit = request.errorLimit
    return nil
  }

  private func badDescriptor(_ number: Int32) -> TransportError {
    TransportError(.internal, host: host, why: "\(number) is not an open descriptor")
  }

  /// Answers sudo's question.
  func give(password: SecretBytes) {
    opening.append(password: password)
    dialogue.passwordWasSent()
  }

  /// Whether the host's shell waits for the text.
  var isReady: Bool { dialogue.hasStarted }

  /// Whether `sudo -n` was left out.
  var sudoWasSpared: Bool { dialogue.sudoWasSpared }

  /// The error for a command that does not begin.
  var lateness: TransportError { dialogue.lateness(host: host, user: user) }

  /// The result of a command that ran.
  var reply: RunReply {
    RunReply(status: channel.status, output: output?.collected ?? [], errorOutput: errorOutput)
  }

  /// Wakes the connection when the caller's descriptors are ready.
  func watchDescriptors(_ connection: isolated SSHConnection) {
    if dialogue.hasStarted {
      sources.first { $0.io.descriptor == input?.awaited }?.wake(connection, when: EPOLLIN.rawValue)
    }
    if let output, output.isFull { reader?.wake(connection, when: EPOLLOUT.rawValue) }
  }

  /// Does what can be done now.
  func step(scratch: UnsafeMutableRawBufferPointer) -> Step {
    var hasMoved = false
    if !isAccepted {
      switch channel.start(dialogue.form.line) {
      case .done: isAccepted = true
      case .again: break
      case .failed(let failure): return refused(failure)
      }
    }
    // The request is sent. The input may follow as soon as the host opens its window.
    if let step = write(scratch, &hasMoved) { return step }
    if let step = readErrors(scratch, &hasMoved) { return step }
    if let step = readOutput(scratch, &hasMoved) { return step }
    if hasMoved { return .moved }
    guard isAccepted, output.map({ !$0.isFull }) ?? true, channel.isClosed else { return .waiting }
    return .ended(dialogue.ending(status: channel.status, host: host, user: user))
  }

  private func refused(_ failure: SSHFailure) -> Step {
    guard failure.code == LIBSSH2_ERROR_CHANNEL_REQUEST_DENIED else { return .broken(failure) }
    return .failed(
      TransportError(
        .commandNotStarted, host: host, why: "the host does not let \(user) run commands",
        fix: "look for ForceCommand, PermitTTY and the shell of \(user) on the host"))
  }

  private func write(_ scratch: UnsafeMutableRawBufferPointer, _ hasMoved: inout Bool) -> Step? {
    var failure: SSHFailure?
    func send(_ bytes: UnsafeRawBufferPointer) -> DescriptorIO.Outcome {
      switch channel.wire.unsentCount < Wire.highWater ? channel.write(bytes) : .again {
      case .done(0), .again: return .wouldBlock
      case .done(let count): return .moved(count)
      case .failed(let reason):
        failure = reason
        return .ended
      }
    }
    if opening.write(mayRead: false, scratch: scratch, send) == .moved { hasMoved = true }
    if opening.isDone, dialogue.mayTakeInput, let input {
      let progress = input.write(mayRead: dialogue.hasStarted, scratch: scratch, send)
      if case .failed(let code) = progress {
        return .failed(
          TransportError(.internal, host: host, why: "the command's input cannot be read: \(SystemError.text(code))"))
      }
      if progress == .moved { hasMoved = true }
      if input.isDone, !isInputClosed {
        switch channel.sendEnd() {
        case .done: (isInputClosed, hasMoved, sources) = (true, true, [])
        case .again: break
        case .failed(let reason): failure = reason
        }
      }
    }
    // A host that has closed the channel accepts no more input, but its output can still be read.
    return failure.flatMap { $0.isDisconnect ? .broken($0) : nil }
  }

  private func readErrors(_ scratch: UnsafeMutableRawBufferPointer, _ hasMoved: inout Bool) -> Step? {
    while true {
      switch channel.read(1, into: scratch) {
      case .done(0), .again: return nil
      case .failed(let failure): return .broken(failure)
      case .done(let count):
        hasMoved = true
        let (event, bytes) = dialogue.errorOutput(scratch[..<count])
        errorOutput.append(contentsOf: bytes.prefix(max(0, errorLimit - errorOutput.count)))
        if let step = step(after: event) { return step }
      }
    }
  }

  private func step(after event: ElevationDialogue.Event) -> Step? {
    switch event {
    case .none, .started: nil
    case .passwordWanted: .passwordWanted
    case .passwordWrong, .flooded: .failed(dialogue.refusal(host: host, user: user))
    }
  }

  private func readOutput(_ scratch: UnsafeMutableRawBufferPointer, _ hasMoved: inout Bool) -> Step? {
    if let output, output.isFull {
      if let step = step(after: output.flush()) { return step }
      if !output.isFull { hasMoved = true }
    }
    var budget = 1 << 20
    while budget > 0, output.map({ !$0.isFull }) ?? true {
      switch channel.read(0, into: scratch) {
      case .done(0), .again: return nil
      case .failed(let failure): return .broken(failure)
      case .done(let count):
        hasMoved = true
        budget -= count
        if dialogue.outputHasStarted, let output {
          if let step = step(after: output.take(UnsafeRawBufferPointer(rebasing: scratch[..<count]))) { return step }
        } else {
          let (event, bytes) = dialogue.output(scratch[..<count])
          if let step = step(after: event) { return step }
          if let output, !bytes.isEmpty, let step = step(after: bytes.withUnsafeBytes { output.take($0) }) {
            return step
          }
        }
      }
    }
    return nil
  }

  private func step(after progress: CommandOutput.Progress) -> Step? {
    progress.error(host: host).map { .failed($0) }
  }
}
