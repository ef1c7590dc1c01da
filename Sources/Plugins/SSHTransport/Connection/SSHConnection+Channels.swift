internal import CLibSSH2
internal import QuorateContracts

/// A channel that is being opened. libssh2 opens one at a time, and cannot cancel an opening: the caller may leave,
/// but the opening continues.
final class ChannelOpening {
  /// What to open.
  enum Kind {
    /// A channel to run a command on.
    case session
    /// A stream from the host to an address.
    case stream(host: String, port: UInt16)
  }

  let kind: Kind
  /// The result; nil until it is known.
  var result: Result<SSHChannel, SSHFailure>?
  /// Whether libssh2 was already asked.
  var isBegun = false
  /// Whether the caller no longer wants it.
  var isAbandoned = false

  init(_ kind: Kind) { self.kind = kind }
}

/// A session channel kept ready for the next command, so that it costs no round trip to open one.
final class SpareChannel {
  /// The channel.
  let channel: SSHChannel
  /// The command line that waits on it for its text, if the saved round trip is worth a waiting shell.
  var exchange: CommandExchange?

  init(channel: SSHChannel, exchange: CommandExchange?) {
    self.channel = channel
    self.exchange = exchange
  }
}

extension SSHConnection {
  /// At most this many session channels at once; sshd's `MaxSessions` is 10 by default.
  static let maxSessions = 8
  /// The window of a session channel. At 50 ms it allows 80 MB/s, and it limits how much is kept for a slow reader.
  static let window: UInt32 = 4 << 20
  /// Above this round-trip time (in nanoseconds) a shell is started in advance. Below it, that costs more than it
  /// saves.
  static let highLatency: UInt64 = 5_000_000
  /// How many commands every run has for a host: the lock, and the survey. A third shell started ahead would be
  /// wasted in each run that finds nothing to change. So it waits until a third command was asked for: more will
  /// follow then.
  static let certainCommands = 2

  // MARK: Turns

  /// Waits for a turn to run a command; turns are given in the order requested.
  func takeTurn(_ deadline: Deadline) async throws(TransportError) {
    let ticket = nextTicket
    nextTicket += 1
    tickets.append(ticket)
    defer {
      tickets.removeAll { $0 == ticket }
      wake()
    }
    while tickets.first != ticket || runningCount >= SSHConnection.maxSessions { try await pause(until: deadline) }
    runningCount += 1
  }

  /// Gives the turn back.
  func endTurn() {
    runningCount -= 1
    wake()
  }

  // MARK: Opening and closing

  /// Opens a channel.
  ///
  /// - Parameter patience: How many seconds to wait for an earlier opening.
  /// - Returns: The result; nil if the host has not answered an earlier opening, and this one was not begun.
  func open(
    _ kind: ChannelOpening.Kind, _ deadline: Deadline, patience: Double
  ) async throws(TransportError) -> Result<SSHChannel, SSHFailure>? {
    let opening = ChannelOpening(kind)
    openings.append(opening)
    let alarm = wake(after: patience)
    defer { loop.cancel(alarm) }
    let latest = Uptime.now + UInt64(patience * 1e9)
    if !isOpening {
      isOpening = true
      Task { await runOpenings() }
    }
    do {
      while true {
        if let result = opening.result { return result }
        if !opening.isBegun, Uptime.now >= latest || isLeftOut(opening) {
          opening.isAbandoned = true
          return nil
        }
        try await pause(until: deadline)
      }
    } catch {
      opening.isAbandoned = true
      if case .success(let channel)? = opening.result { leave(channel) }
      throw error
    }
  }

  /// Opens a channel, and waits for earlier openings as long as it takes.
  func open(
    _ kind: ChannelOpening.Kind, _ deadline: Deadline
  ) async throws(TransportError) -> Result<SSHChannel, SSHFailure> {
    while true { if let result = try await open(kind, deadline, patience: 3600) { return result } }
  }

  /// Notes that the host has not answered about a channel, and that libssh2 no longer waits. libssh2 gives up after
  /// 60 seconds; sshd answers for a silent address after two minutes. By then the next channel may have the same
  /// number. libssh2 would mistake the late answer for that channel's, and a stream could end at another address. For
  /// sessions, which are all alike, this does no harm. So no further stream is started.
  func noteOwedAnswer() { answerIsOwed = true }

  private func isLeftOut(_ opening: ChannelOpening) -> Bool {
    if case .stream = opening.kind { answerIsOwed } else { false }
  }

  private func runOpenings() async {
    while let opening = openings.first {
      if opening.isAbandoned || isLeftOut(opening), !opening.isBegun {
        openings.removeFirst()
        continue
      }
      opening.isBegun = true
      switch attempt(opening.kind) {
      case .again where lost == nil:
        await pause()
        continue
      case .again:
        opening.result = .failure(SSHFailure(code: LIBSSH2_ERROR_SOCKET_DISCONNECT, message: "lost"))
      case .done(let channel):
        if channel.isSession { openCount += 1 }
        opening.result = .success(channel)
        if opening.isAbandoned { leave(channel) }
      case .failed(let failure):
        note(failure)
        if failure.code == LIBSSH2_ERROR_TIMEOUT { noteOwedAnswer() }
        opening.result = .failure(failure)
      }
      openings.removeFirst()
      wake()
    }
    isOpening = false
  }

  private func attempt(_ kind: ChannelOpening.Kind) -> SSHOutcome<SSHChannel> {
    guard let session else {
      return .failed(SSHFailure(code: LIBSSH2_ERROR_SOCKET_DISCONNECT, message: "the connection is closed"))
    }
    return switch kind {
    case .session: session.openSession(window: SSHConnection.window)
    case .stream(let host, let port): session.openStream(host: host, port: port)
    }
  }

  /// Closes a channel. The host's confirmation is awaited in the background.
  func leave(_ channel: SSHChannel) {
    leaving.append(channel)
    finishLeaving()
    session?.wire.flush()
    wake()
  }

  /// Frees channels whose closing the host has confirmed.
  func finishLeaving() {
    guard !leaving.isEmpty else { return }
    leaving.removeAll { channel in
      if case .again = channel.free() { return false }
      if channel.isSession { openCount -= 1 }
      return true
    }
  }

  /// A session channel for a command: the spare one, or a new one.
  func sessionChannel(_ form: ElevationForm, _ deadline: Deadline) async throws(TransportError) -> CommandExchange {
    var patience = 0.01
    var (served, stall) = (servedCount, Deadline(seconds: Self.stallTimeout, error: cancelled))
    while true {
      while isPreparingSpare { try await pause(until: deadline) }
      if let spare, spare.exchange == nil || spare.exchange?.form == form {
        self.spare = nil
        if let exchange = spare.exchange {
          servedCount += 1
          return exchange
        }
        return serve(form, on: spare.channel)
      }
      if openCount < sessionLimit {
        switch try await open(.session, deadline) {
        case .success(let channel): return serve(form, on: channel)
        case .failure(let failure):
          if let lost { throw lost }
          guard failure.code == LIBSSH2_ERROR_CHANNEL_FAILURE, openCount > 0 || patience < 2 else {
            throw refusal(failure)
          }
          if openCount > 0, sessionLimit != openCount {
            sessionLimit = openCount
            context.log("\(name): sshd refused a session in addition to \(openCount) others (MaxSessions)")
          }
        }
      } else if let spare {
        // The spare channel may hold the last session. If it does not fit, it is closed to make room. One that is
        // made meanwhile is used above.
        self.spare = nil
        leave(spare.channel)
      }
      if servedCount != served {
        (served, stall) = (servedCount, Deadline(seconds: Self.stallTimeout, error: cancelled))
      }
      if openCount == 1, Uptime.now >= stall.time { throw .sessionsTaken(host: name, count: 1) }
      var limited = deadline
      if sessionLimit < Self.maxSessions, limited.error.code == .timedOut {
        limited.error = .sessionsTaken(host: name, count: openCount)
      }
      // sshd frees a session a moment after its channel closes, or once an abandoned command has ended. So a refusal
      // says little about how many sessions it allows: if none of them ends, another one is tried.
      if try await !hasRoom(within: patience, limited) {
        sessionLimit = max(sessionLimit, min(Self.maxSessions, openCount + 1))
      }
      patience = min(patience * 2, 2)
    }
  }

  /// How many seconds a single session may keep all others waiting. With `MaxSessions 1`, the lock would do so for
  /// the whole run.
  private static let stallTimeout = 30.0

  /// Waits until a session has ended, or a channel is ready.
  ///
  /// - Parameter seconds: How long.
  /// - Returns: Whether that happened.
  private func hasRoom(within seconds: Double, _ deadline: Deadline) async throws(TransportError) -> Bool {
    let (count, limit) = (openCount, Deadline(seconds: seconds, error: cancelled))
    let alarm = wake(after: seconds)
    defer { loop.cancel(alarm) }
    while openCount >= count, spare == nil {
      if Uptime.now >= limit.time { return false }
      try await pause(until: deadline)
    }
    return true
  }

  private func serve(_ form: ElevationForm, on channel: SSHChannel) -> CommandExchange {
    servedCount += 1
    return begin(form, on: channel)
  }

  private func begin(_ form: ElevationForm, on channel: SSHChannel) -> CommandExchange {
    CommandExchange(form, on: channel, host: name, user: user, checksSudo: sudo == .unknown)
  }

  private func refusal(_ failure: SSHFailure) -> TransportError {
    TransportError(
      .commandNotStarted, host: name, why: "the host does not let \(user) open a session: \(failure.message)",
      fix: "check MaxSessions in the host's sshd_config, and its log")
  }

  // MARK: The spare channel

  /// Opens a channel ahead, for the next command.
  func prepareSpare() {
    guard keepsSpare, lost == nil, spare == nil, !isPreparingSpare, runningCount < SSHConnection.maxSessions,
      openCount < sessionLimit
    else { return }
    isPreparingSpare = true
    Task {
      let never = Deadline(seconds: nil, error: cancelled)
      let result = try? await open(.session, never)
      isPreparingSpare = false
      switch result {
      case .success(let channel): await keep(channel)
      case .failure(let failure) where failure.code == LIBSSH2_ERROR_CHANNEL_FAILURE:
        sessionLimit = max(1, openCount)
        wake()
      default: wake()
      }
    }
  }

  /// Whether a shell for the next command is started before it is asked for.
  private var startsShellsAhead: Bool { hasHighLatency && begunCount != SSHConnection.certainCommands }

  private func keep(_ channel: SSHChannel) async {
    let kept = SpareChannel(channel: channel, exchange: nil)
    prepareShell(on: kept)
    spare = kept
    wake()
    while lost == nil, spare === kept, advance(kept) {
      await pause()
      if spare === kept { prepareShell(on: kept) }
    }
    if spare === kept {
      spare = nil
      if lost == nil { leave(channel) }
    }
  }

  /// Starts a shell on a waiting channel if that is worth it. If sudo asks for a password, it first must have
  /// accepted one: a wrong one would count twice.
  private func prepareShell(on spare: SpareChannel) {
    let form = elevationForm
    guard spare.exchange == nil, startsShellsAhead, form != .sudoWithPassword || isPasswordRight,
      form != .sudo || sudo != .countsLogins
    else { return }
    spare.exchange = begin(form, on: spare.channel)
  }

  /// Prepares a waiting shell as far as possible; false if the channel can no longer be used.
  private func advance(_ spare: SpareChannel) -> Bool {
    guard let exchange = spare.exchange else {
      _ = spare.channel.read(0, into: scratch)
      return !spare.channel.isClosed
    }
    while true {
      switch exchange.step(scratch: scratch) {
      case .moved: wake()
      case .waiting: return true
      case .passwordWanted:
        guard isPasswordRight, let becomePassword else { return false }
        exchange.give(password: becomePassword)
      case .ended(.passwordRequired):
        notePasswordRequired(exchange)
        return false
      case .failed(let error):
        noteRefusal(error)
        return false
      case .ended, .broken: return false
      }
    }
  }
}
