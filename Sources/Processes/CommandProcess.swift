import Glibc
package import QuorateContracts

/// One command, for a transport that starts a local program to run it. It lives from start to end on the thread that
/// calls ``run()``.
package final class CommandProcess {
  /// How a command ended.
  package enum Ending: Sendable {
    /// It ran.
    case reply(RunReply)
    /// `sudo -n` said that a password is needed.
    case passwordRequired
    /// `sudo -n` was not tried: it would have counted as a failed login.
    case sudoSpared
    /// sudo asked again.
    case passwordWrong(TransportError)
    /// The command never started: why, how the program ended, and what it wrote to standard error.
    case notStarted(TransportError, ExitStatus, said: String)
  }

  private enum Stop: Error {
    case error(TransportError)
    case passwordWrong(TransportError)
  }

  private let request: RunRequest
  private let password: SecretBytes?
  private let trial: PasswordTrial
  /// Whether sudo is waiting for the password.
  private var isPasswordDue = false
  /// Whether the password was sent and sudo has not yet accepted or rejected it.
  private var isOnTrial = false
  private let sudoTrial: PasswordTrial?
  /// Whether this command finds out for the others whether sudo needs a password.
  private var triesSudo = false
  /// The deadline for the command to start.
  private var startLimit: UInt64 = 0
  private let host: String
  private let user: String
  private let stop: CallStop
  private let deadline: UInt64?
  private var dialogue: ElevationDialogue
  private let output: CommandOutput
  /// The dialogue's part of the input, which comes first.
  private let opening: CommandInput
  private let input: CommandInput
  private var errorOutput: [UInt8] = []
  /// The end of the command's standard error, whatever the request's limit.
  package private(set) var lastErrors: [UInt8] = []
  /// The beginning of what was written before the command started.
  private var preamble: [UInt8] = []
  private let words: [String]
  private let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 128 << 10, alignment: 16)

  /// Creates a command without starting it.
  ///
  /// - Parameters:
  ///   - words: The program that runs the form's command line, here or on the host, and its arguments.
  ///   - form: The privileges that the command runs with.
  ///   - request: The command.
  ///   - password: The password for sudo, if it is known.
  ///   - trial: What other commands on the host have learned about the password.
  ///   - checksSudo: Whether to leave out `sudo -n` if it counts as a failed login.
  ///   - sudoTrial: What other commands have learned about such a sudo, if there is no password; nil if sudo is not
  ///     of that kind.
  ///   - host: The host's name, for errors.
  ///   - user: The login name, for errors.
  ///   - stop: Ends it early.
  package init(
    _ words: [String], _ form: ElevationForm, _ request: RunRequest, password: SecretBytes?,
    trial: PasswordTrial = PasswordTrial(), checksSudo: Bool = false, sudoTrial: PasswordTrial? = nil, host: String,
    user: String, stop: CallStop
  ) {
    self.words = words
    self.request = request
    self.password = password
    self.trial = trial
    self.sudoTrial = sudoTrial
    self.host = host
    self.user = user
    self.stop = stop
    deadline = request.timeoutSeconds.map(Uptime.after)
    dialogue = ElevationDialogue(form, checksSudo: checksSudo)
    output = CommandOutput(request.output)
    opening = CommandInput([.bytes(dialogue.greeting)])
    input = CommandInput([.bytes(ElevationDialogue.text(of: request.command))] + request.input)
  }

  /// The buffer may have held a key.
  deinit {
    buffer.wipe()
    buffer.deallocate()
  }

  /// Runs it.
  ///
  /// - Parameter isDetached: Whether the program gets its own session, and so no terminal.
  package func run(isDetached: Bool = false) -> Result<Ending, TransportError> {
    if let ending = waitForSudo() { return ending }
    defer { endSudoTrial(isFree: nil) }
    startLimit = Self.startLimit
    let process: ChildProcess
    switch ChildProcess.start(words, isDetached: isDetached) {
    case .success(let started): process = started
    case .failure(let error):
      return .failure(
        TransportError(
          .commandNotStarted, host: host, why: "\(words.first ?? "") cannot be started: \(error.text)"))
    }
    var pipes = Pipes(process)
    defer { endTrial(isRight: nil) }
    do throws(Stop) {
      try exchange(process, &pipes)
      pipes.closeAll()
      return ending(status: process.reap())
    } catch {
      pipes.closeAll()
      process.end()
      switch error {
      case .error(let error): return .failure(error)
      case .passwordWrong(let error): return .success(.passwordWrong(error))
      }
    }
  }

  private static var startLimit: UInt64 { Uptime.after(ElevationDialogue.startSeconds) }

  /// Waits while another command finds out whether sudo needs a password.
  ///
  /// - Returns: The result, if this command has ended; nil: it may be started.
  private func waitForSudo() -> Result<Ending, TransportError>? {
    guard let sudoTrial else { return nil }
    while true {
      switch sudoTrial.takeTurn() {
      case .send:
        triesSudo = true
        return nil
      case .giveUp: return .success(.passwordRequired)
      case .wait: break
      }
      if let reason = stop.reason { return .failure(reason) }
      if let deadline, Uptime.now >= deadline { return .failure(.timedOut(request, host: host)) }
      var entry = pollfd(fd: stop.descriptor, events: Int16(POLLIN), revents: 0)
      poll(&entry, 1, 20)
    }
  }

  private func endSudoTrial(isFree: Bool?) {
    if triesSudo { sudoTrial?.end(isRight: isFree) }
    triesSudo = false
  }

  private func ending(status: ExitStatus) -> Result<Ending, TransportError> {
    switch dialogue.ending(status: status, host: host, user: user) {
    case .ran: .success(.reply(RunReply(status: status, output: output.collected, errorOutput: errorOutput)))
    case .passwordRequired: passwordRequired()
    case .notStarted(let error):
      notStarted(error, status)
    }
  }

  private func passwordRequired() -> Result<Ending, TransportError> {
    endSudoTrial(isFree: false)
    return .success(dialogue.sudoWasSpared ? .sudoSpared : .passwordRequired)
  }

  private func notStarted(_ error: TransportError, _ status: ExitStatus) -> Result<Ending, TransportError> {
    // If sudo asks only once, it ends instead of asking again.
    if error.code == .elevationPasswordWrong { endTrial(isRight: false, error) }
    return .success(.notStarted(error, status, said: String(decoding: preamble, as: UTF8.self)))
  }

  // MARK: The exchange

  private struct Pipes {
    var input: Int32?
    var output: Int32?
    var errors: Int32?

    init(_ process: ChildProcess) {
      input = process.pipes[0]
      output = process.pipes[1]
      errors = process.pipes[2]
    }

    static func close(_ descriptor: inout Int32?) {
      if let number = descriptor { Glibc.close(number) }
      descriptor = nil
    }

    mutating func closeAll() {
      Self.close(&input)
      Self.close(&output)
      Self.close(&errors)
    }
  }

  private func exchange(_ process: ChildProcess, _ pipes: inout Pipes) throws(Stop) {
    var idleWait: Int32 = 1
    while true {
      let hasMoved = try turn(&pipes)
      if let reason = stop.reason { throw .error(reason) }
      if let deadline, Uptime.now >= deadline { throw .error(.timedOut(request, host: host)) }
      if !dialogue.hasStarted, !isPasswordDue, Uptime.now >= startLimit {
        throw .error(dialogue.lateness(host: host, user: user))
      }
      if hasMoved {
        idleWait = 1
        continue
      }
      let isSilent = pipes.output == nil && pipes.errors == nil && !output.isFull
      if isSilent, process.hasEnded { return }
      // A process that has closed its outputs but is still running leaves `poll` nothing to wait for.
      wait(pipes, milliseconds: isSilent ? idleWait : isPasswordDue ? 20 : nil)
      if isSilent { idleWait = min(idleWait * 2, 50) }
    }
  }

  /// Does whatever is possible right now. Returns false if nothing was.
  private func turn(_ pipes: inout Pipes) throws(Stop) -> Bool {
    var hasMoved = false
    if isPasswordDue { hasMoved = try sendPassword() }
    if let descriptor = pipes.input {
      let source = opening.isDone && dialogue.mayTakeInput ? input : opening
      switch source.write(mayRead: dialogue.hasStarted, scratch: buffer, { Self.write($0, to: descriptor) }) {
      case .moved: hasMoved = true
      case .waiting: break
      case .closed: Pipes.close(&pipes.input)
      case .failed(let code): throw .error(failure("the command's input cannot be read", code))
      }
      if input.isDone { Pipes.close(&pipes.input) }
    }
    if let descriptor = pipes.errors, let count = read(descriptor) {
      hasMoved = true
      if count == 0 { Pipes.close(&pipes.errors) } else { try takeErrors(buffer[..<count]) }
    }
    if output.isFull { try note(output.flush(), &hasMoved) }
    if !output.isFull, let descriptor = pipes.output, let count = read(descriptor) {
      hasMoved = true
      if count == 0 { Pipes.close(&pipes.output) } else { try takeOutput(count) }
    }
    return hasMoved
  }

  /// Writes to our own pipe, which is non-blocking.
  private static func write(_ bytes: UnsafeRawBufferPointer, to pipe: Int32) -> DescriptorIO.Outcome {
    let count = Glibc.write(pipe, bytes.baseAddress, bytes.count)
    return count >= 0 ? .moved(count) : errno == EAGAIN || errno == EINTR ? .wouldBlock : .ended
  }

  /// Reads into the buffer. Returns the number of bytes, 0 at the end, nil if there is nothing yet.
  private func read(_ descriptor: Int32) -> Int? {
    while true {
      let count = Glibc.read(descriptor, buffer.baseAddress, buffer.count)
      if count >= 0 { return count }
      if errno == EAGAIN { return nil }
      if errno != EINTR { return 0 }
    }
  }

  private func takeErrors(_ chunk: Slice<UnsafeMutableRawBufferPointer>) throws(Stop) {
    if !dialogue.hasStarted { preamble.append(contentsOf: chunk.prefix(max(0, 16_384 - preamble.count))) }
    let (event, bytes) = dialogue.errorOutput(chunk)
    errorOutput.append(contentsOf: bytes.prefix(max(0, request.errorLimit - errorOutput.count)))
    lastErrors = Array((lastErrors + bytes).suffix(16_384))
    try note(event)
  }

  private func takeOutput(_ count: Int) throws(Stop) {
    var ignored = false
    if dialogue.outputHasStarted {
      try note(output.take(UnsafeRawBufferPointer(rebasing: buffer[..<count])), &ignored)
    } else {
      let (event, bytes) = dialogue.output(buffer[..<count])
      try note(event)
      if !bytes.isEmpty { try note(bytes.withUnsafeBytes { output.take($0) }, &ignored) }
    }
  }

  private func note(_ event: ElevationDialogue.Event) throws(Stop) {
    switch event {
    case .none: break
    case .started:
      endTrial(isRight: true)
      endSudoTrial(isFree: true)
    case .passwordWanted: isPasswordDue = true
    case .passwordWrong:
      let error = dialogue.refusal(host: host, user: user)
      endTrial(isRight: false, error)
      throw .passwordWrong(error)
    case .flooded: throw .error(dialogue.refusal(host: host, user: user))
    }
  }

  /// Answers sudo, unless another command is trying the password right now.
  ///
  /// - Returns: Whether it was sent.
  private func sendPassword() throws(Stop) -> Bool {
    guard let password else { throw .error(.becomePasswordMissing(host: host, user: user)) }
    switch trial.takeTurn() {
    case .wait: return false
    case .giveUp: throw .passwordWrong(trial.refusal(on: host) ?? .becomePasswordWrong(host: host, user: user))
    case .send: break
    }
    (isPasswordDue, isOnTrial) = (false, true)
    startLimit = Self.startLimit
    opening.append(password: password)
    dialogue.passwordWasSent()
    return true
  }

  private func endTrial(isRight: Bool?, _ error: TransportError? = nil) {
    if isOnTrial { trial.end(isRight: isRight, error: error) }
    isOnTrial = false
  }

  private func note(_ progress: CommandOutput.Progress, _ hasMoved: inout Bool) throws(Stop) {
    if let error = progress.error(host: host) { throw .error(error) }
    if case .open = progress { hasMoved = true }
  }

  private func failure(_ what: String, _ code: Int32) -> TransportError {
    TransportError(.internal, host: host, why: "\(what): \(String(cString: strerror(code)))")
  }

  private func wait(_ pipes: Pipes, milliseconds: Int32?) {
    var entries = [pollfd(fd: stop.descriptor, events: Int16(POLLIN), revents: 0)]
    func add(_ descriptor: Int32?, _ events: Int32) {
      if let descriptor { entries.append(pollfd(fd: descriptor, events: Int16(events), revents: 0)) }
    }
    add(pipes.errors, POLLIN)
    add(output.isFull ? output.descriptor : pipes.output, output.isFull ? POLLOUT : POLLIN)
    if !opening.isDone || dialogue.mayTakeInput && input.awaited == nil {
      add(pipes.input, POLLOUT)
    } else if dialogue.hasStarted, pipes.input != nil {
      add(input.awaited, POLLIN)
    }
    var timeout = milliseconds ?? -1
    let limits = [deadline, dialogue.hasStarted || isPasswordDue ? nil : startLimit].compactMap { $0 }
    if let deadline = limits.min() {
      let left = Int32(min(Uptime.seconds(until: deadline) * 1000 + 1, 1e9))
      timeout = timeout < 0 ? left : min(timeout, left)
    }
    poll(&entries, nfds_t(entries.count), timeout)
  }
}
