import Glibc

/// The lock of one operator at a time on one host: held by a program there for as long as its input stays open and
/// a beat arrives at least every 30 seconds, so that it ends with the connection.
actor HostLock {
  /// Another run holds the lock.
  struct Held: Error {
    /// Who holds the lock, as recorded by the holder.
    var holder: String
    /// Whether the holder's run has ended, and a command that it started still runs on the host.
    var hasEnded = false
  }

  private typealias Program = Task<Result<RunReply, any Error>, Never>

  private let beatDescriptor: Int32
  private let program: Program
  private let beats: Task<Void, Never>
  private var isReleased = false
  /// Whether the previous holder did not end properly: its last steps may have changed the host until a moment ago.
  nonisolated let followsEndedRun: Bool

  private init(beatDescriptor: Int32, program: Program, followsEndedRun: Bool) {
    self.beatDescriptor = beatDescriptor
    self.program = program
    self.followsEndedRun = followsEndedRun
    beats = Task {
      while (try? await Task.sleep(for: .seconds(8))) != nil {
        _ = send(beatDescriptor, ".", 1, Int32(MSG_NOSIGNAL))
      }
    }
  }

  /// Takes the lock on a host.
  ///
  /// - Parameters:
  ///   - session: The host's connection.
  ///   - holder: The user, time and machine; shown to anyone who finds the lock taken.
  ///   - seconds: How long the host may take to answer. It waits up to 45 seconds for what an ended run left at work.
  ///   - awaiting: Called with the former holder when that wait begins.
  /// - Throws: ``Held`` if another run has it; ``TransportError``, ``HostProgramError``.
  static func take(
    _ session: HostSession, holder: String, seconds: Double = 60,
    awaiting: @escaping @Sendable (String) -> Void = { _ in }
  ) async throws -> HostLock {
    let operations: [HostOperation] = [.lock(file: session.host.layout.lockFile, holder: holder)]
    let nonce = HostSession.nonce()
    let input = try operations.input(nonce: nonce, host: session.host.name)
    let beats = try Pipe()
    let output = try Pipe()
    let transport = session.transport
    let connection = session.opened.connection
    let host = session.host.name
    let program = Program {
      let result: Result<RunReply, any Error>
      do {
        result = .success(
          try await transport.run(
            RunRequest(
              command: HostProgram.command, input: input.dropLastLine() + [.descriptor(beats.read)],
              output: .descriptor(output.write)), on: connection))
      } catch { result = .failure(error) }
      Pipe.end(output.write)
      Pipe.end(beats.read)
      return result
    }
    let deadline = ContinuousClock.now + .seconds(seconds)
    let answer = await DetachedThread.value {
      var isAwaiting = false
      return readUntilAnswered(output.read, deadline) { bytes in
        if !isAwaiting, let former = HostAnswer.awaited(in: bytes, nonce: nonce) {
          isAwaiting = true
          awaiting(former)
        }
        return HostAnswer(bytes, to: operations, nonce: nonce)
      }
    }.flatMap { $0 }
    let isLate = ContinuousClock.now >= deadline
    close(output.read)
    if case .locked(let followsEndedRun)? = answer?.replies.first {
      return HostLock(beatDescriptor: beats.write, program: program, followsEndedRun: followsEndedRun)
    }
    Pipe.end(beats.write)
    let result = await end(of: program, within: isLate ? 0 : endSeconds)
    switch answer?.replies.first {
    case .held(let holder)?: throw Held(holder: holder.trimmed)
    case .working(let holder)?: throw Held(holder: holder.trimmed, hasEnded: true)
    default: break
    }
    if isLate, answer?.failure == nil {
      throw TransportError(
        .timedOut, host: host, why: "it did not say within \(Int(seconds)) seconds whether the lock is free",
        fix: "check that the host answers at all, then run the same command again")
    }
    if case .failure(let error) = result { throw error }
    throw HostProgramError(
      host: host, operation: "lock", index: 0, why: answer?.failure ?? "the lock's program ended without an answer")
  }

  /// Gives the lock back and waits until the host has seen it.
  ///
  /// - Parameter seconds: How long that may take. The host itself releases it 30 seconds after the last beat.
  func release(within seconds: Double = HostLock.endSeconds) async {
    guard !isReleased else { return }
    isReleased = true
    beats.cancel()
    // A last beat must not be written to a new file with the same descriptor number.
    await beats.value
    _ = send(beatDescriptor, "x", 1, Int32(MSG_NOSIGNAL))
    Pipe.end(beatDescriptor)
    _ = await Self.end(of: program, within: seconds)
  }

  /// How long the command may keep running after the end of its input, in seconds.
  static let endSeconds = 10.0

  /// Waits for the command's end. If a transport missed the end of its input, it is told to end it.
  private static func end(of program: Program, within seconds: Double) async -> Result<RunReply, any Error> {
    let alarm = Task {
      try await Task.sleep(for: .seconds(seconds))
      program.cancel()
    }
    defer { alarm.cancel() }
    return await program.value
  }

  /// Reads until the program answered, or ended, or the read times out. Reading blocks: on a thread of its own.
  private static func readUntilAnswered(
    _ descriptor: Int32, _ deadline: ContinuousClock.Instant, parse: ([UInt8]) -> HostAnswer?
  ) -> HostAnswer? {
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 4096)
    while bytes.count < 1 << 20 {
      let left = ContinuousClock.now.duration(to: deadline) / Duration.milliseconds(1)
      var entry = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
      let ready = poll(&entry, 1, Int32(max(0, left.rounded(.up))))
      if ready < 0 && errno == EINTR { continue }
      guard ready > 0 else { break }
      let count = read(descriptor, &buffer, buffer.count)
      if count < 0 && errno == EINTR { continue }
      guard count > 0 else { break }
      bytes += buffer[..<count]
      if let answer = parse(bytes), !answer.replies.isEmpty || answer.failure != nil { return answer }
    }
    return parse(bytes)
  }
}

extension HostLock.Held {
  /// What is waited for while a host finishes what an ended run started there.
  static func atWork(_ holder: String) -> String {
    "a step of an ended run is still working" + (holder.isEmpty ? "" : " (\(holder))")
  }

  /// The error for a run that does not get the lock.
  func failure(on host: HostSpec) -> RunFailure {
    guard hasEnded else {
      return RunFailure(
        host: host.name, code: .runLocked, what: "another run holds the lock on \(host.name)",
        why: holder.isEmpty ? "it took the lock a moment ago, and has not written its name yet" : holder,
        fix: "wait until it has ended; if it is already gone, release its lock: quorate unlock")
    }
    return RunFailure(
      host: host.name, code: .runLocked, what: "a step of an ended run is still working on \(host.name)",
      why: holder.isEmpty ? "the run left no name" : "it was started by \(holder)",
      fix: "wait for it; if it hangs, end it: quorate unlock")
  }
}

/// A pipe whose ends no child inherits. The ends are the owner's to close.
struct Pipe: Sendable {
  let read: Int32
  let write: Int32

  init() throws {
    var ends: [Int32] = [-1, -1]
    // A pair of sockets, since glibc shows Swift no call that makes a pipe close-on-exec at once.
    let type = Int32(bitPattern: SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue)
    guard socketpair(AF_UNIX, type, 0, &ends) == 0 else {
      throw RunFailure(
        code: "operator.descriptors", what: "cannot make a pipe", why: String(cString: strerror(errno)),
        fix: "raise the limit of open files (ulimit -n)")
    }
    (read, write) = (ends[0], ends[1])
  }

  /// Closes an end. The reader of the other end sees it, even if a copy of this one was kept.
  static func end(_ descriptor: Int32) {
    shutdown(descriptor, Int32(SHUT_RDWR))
    close(descriptor)
  }
}

extension [InputPart] {
  /// The parts without the line `end`, for a program whose input stays open.
  fileprivate func dropLastLine() -> [InputPart] {
    guard case .bytes(let bytes)? = last else { return self }
    return dropLast() + [.bytes([UInt8](bytes.dropLast("end\n".utf8.count)))]
  }
}
