internal import QuorateContracts

extension SSHConnection {
  /// The privileges that an elevated command runs with on this host, as far as is known.
  var elevationForm: ElevationForm {
    guard settings.becomesRoot, user != "root" else { return .none }
    return isPasswordNeeded ? .sudoWithPassword : .sudo
  }

  /// Runs one command.
  func run(_ request: RunRequest) async throws(TransportError) -> RunReply {
    if let lost { throw lost }
    var deadline = Deadline(seconds: request.timeoutSeconds, error: .timedOut(request, host: name))
    try await takeTurn(deadline)
    begunCount += 1
    defer {
      endTurn()
      prepareSpare()
    }
    while true {
      let form = request.elevated ? try await formToUse(&deadline) : .none
      // Without a reply, nothing ran and nothing was read. The command is retried, in the form that can answer.
      if let reply = try await attempt(request, form, &deadline) { return reply }
    }
  }

  /// The form for the next elevated command, with the password ready if it may need one.
  private func formToUse(_ deadline: inout Deadline) async throws(TransportError) -> ElevationForm {
    if elevationForm == .sudo, sudo == .countsLogins {
      if await askForPassword(&deadline) {
        isPasswordNeeded = true
      } else {
        while isSudoOnTrial { try await pause(until: deadline) }
        if !isPasswordNeeded, sudo == .countsLogins { isSudoOnTrial = true }
      }
    }
    let form = elevationForm
    if form == .sudoWithPassword { try await fetchPassword(&deadline) }
    return form
  }

  /// Runs a command in a form.
  ///
  /// - Returns: Nil if that form did not work; what was learned about sudo is noted.
  private func attempt(
    _ request: RunRequest, _ form: ElevationForm, _ deadline: inout Deadline
  ) async throws(TransportError) -> RunReply? {
    let triesSudo = form == .sudo && sudo == .countsLogins
    defer { if triesSudo { endSudoTrial() } }
    let exchange = try await sessionChannel(form, deadline)
    prepareSpare()
    defer { leave(exchange.channel) }
    if let error = exchange.attach(request) { throw error }
    var isTrying = false
    defer { if isTrying { endTrial(isRight: false) } }
    var start = Deadline(seconds: ElevationDialogue.startSeconds, error: cancelled)
    while true {
      if exchange.isReady {
        if isTrying { endTrial(isRight: true) }
        isTrying = false
        noteStart(of: form)
      }
      switch exchange.step(scratch: scratch) {
      case .moved:
        // Between steps, other commands get their turn, and cancellation and timeouts are noticed.
        session?.wire.flush()
        await Task.yield()
        if Task.isCancelled { throw cancelled }
        if Uptime.now >= deadline.time { throw deadline.error }
      case .waiting:
        exchange.watchDescriptors(self)
        guard !exchange.isReady else {
          try await pause(until: deadline)
          continue
        }
        if !hasStartedAny, let shellRefusal { throw shellRefusal }
        start.error = exchange.lateness
        try await pause(until: deadline.time < start.time ? deadline : start)
      case .passwordWanted:
        try await fetchPassword(&deadline)
        while isPasswordOnTrial { try await pause(until: deadline) }
        if let passwordRefusal { throw passwordRefusal }
        if !isPasswordRight { (isTrying, isPasswordOnTrial) = (true, true) }
        if let becomePassword { exchange.give(password: becomePassword) }
        start = Deadline(seconds: ElevationDialogue.startSeconds, error: cancelled)
      case .ended(.ran): return exchange.reply
      case .ended(.passwordRequired):
        notePasswordRequired(exchange)
        return nil
      case .ended(.notStarted(let error)):
        noteRefusal(error)
        throw error
      case .failed(let error):
        noteRefusal(error)
        throw error
      case .broken(let failure):
        note(failure)
        if let lost { throw lost }
        throw TransportError(.internal, host: name, why: "\(SSHLibrary.name) failed: \(failure.message)")
      }
    }
  }

  // MARK: What was learned

  private func noteStart(of form: ElevationForm) {
    hasStartedAny = true
    guard form == .sudo else { return }
    sudo = .harmless
    if isSudoOnTrial { endSudoTrial() }
  }

  private func endSudoTrial() {
    isSudoOnTrial = false
    wake()
  }

  /// Notes that `sudo -n` would have had to ask, or was left out.
  func notePasswordRequired(_ exchange: CommandExchange) {
    if exchange.sudoWasSpared {
      if sudo == .unknown { sudo = .countsLogins }
    } else {
      isPasswordNeeded = true
    }
  }

  /// Notes why a command did not start, if no other one would start either.
  func noteRefusal(_ error: TransportError) {
    switch error.code {
    case .elevationPasswordWrong: passwordRefusal = error
    case .elevationRefused where isPasswordNeeded: passwordRefusal = error
    case .commandNotStarted where !hasStartedAny: shellRefusal = error
    default: return
    }
    wake()
  }

  /// Resumes the commands that wait to learn whether sudo accepted the password.
  private func endTrial(isRight: Bool) {
    isPasswordRight = isPasswordRight || isRight
    isPasswordOnTrial = false
    wake()
  }

  /// Makes sure that there is a password to answer sudo with.
  private func fetchPassword(_ deadline: inout Deadline) async throws(TransportError) {
    // A password that was refused once is not retried: hosts lock accounts.
    if let passwordRefusal { throw passwordRefusal }
    guard await askForPassword(&deadline) else { throw .becomePasswordMissing(host: name, user: user) }
  }

  /// Asks for the password, unless it is known.
  ///
  /// - Returns: Whether there is one.
  private func askForPassword(_ deadline: inout Deadline) async -> Bool {
    if becomePassword != nil { return true }
    let begin = Uptime.now
    let answer = await context.secrets.secret(SecretRequest(purpose: .becomePassword, subject: user))
    deadline.extend(by: Uptime.now - begin)
    if becomePassword == nil { becomePassword = answer }
    return becomePassword != nil
  }
}
