internal import Glibc
internal import QuoratePluginKit
internal import Synchronization

/// One command, on the thread that calls ``run()``: its input is passed on as it comes, its output goes where it is
/// wanted, and the beginning of its standard error is kept.
final class CommandProcess {
  private let words: [String]
  private let request: RunRequest
  private let host: String
  private let call: Call
  private var input: CommandInput
  private var errors: [UInt8] = []
  private var collected: [UInt8] = []
  private var buffer = [UInt8](repeating: 0, count: 65_536)

  init(_ words: [String], _ request: RunRequest, host: String, _ call: Call) {
    self.words = words
    self.request = request
    self.host = host
    self.call = call
    input = CommandInput(request.input)
  }

  func run() -> Result<RunReply, TransportError> {
    var pipes: Pipes
    switch start() {
    case .success(let started): pipes = started
    case .failure(let error): return .failure(error)
    }
    defer { pipes.closeAll() }
    var stopped: ContinuousClock.Instant?
    while true {
      if let reason = call.reason {
        // It sees its input end, and has a second to clean up.
        pipes.close(\.input)
        if stopped == nil { stopped = .now }
        if let stopped, ContinuousClock.now - stopped > .seconds(1) { call.killProcess() }
        if call.exitStatus() != nil { return .failure(reason) }
      } else if pipes.output < 0, pipes.errors < 0, let status = call.exitStatus() {
        return isReaderGone
          ? .failure(TransportError(.cancelled, host: host, why: "nobody reads the command's output any more"))
          : .success(RunReply(status: status, output: collected, errorOutput: errors))
      }
      exchange(&pipes)
      if case .collected(let limit) = request.output, collected.count > limit {
        call.stop(TransportError(.outputTooLarge, host: host, why: "the command wrote more than the caller takes"))
        collected = []
      }
    }
  }

  /// Moves what can be moved now; if nothing can, waits a little.
  private func exchange(_ pipes: inout Pipes) {
    var waited: [pollfd] = []
    for pipe in [pipes.errors, pipes.output] where pipe >= 0 {
      waited.append(pollfd(fd: pipe, events: Int16(POLLIN), revents: 0))
    }
    if pipes.input >= 0 {
      switch input.write(to: pipes.input) {
      case .waits(let entry): waited.append(entry)
      case .ended: pipes.close(\.input)
      }
    }
    // The end of a process that has closed everything, and a reason to stop, are seen when the time is over.
    poll(&waited, nfds_t(waited.count), waited.isEmpty ? 5 : 50)
    for entry in waited where entry.revents != 0 {
      if entry.fd == pipes.errors {
        guard let bytes = read(pipes.errors) else { pipes.close(\.errors); continue }
        errors += bytes.prefix(max(0, request.errorLimit - errors.count))
      } else if entry.fd == pipes.output {
        guard let bytes = read(pipes.output) else { pipes.close(\.output); continue }
        collected += bytes
      }
    }
  }

  private func read(_ pipe: Int32) -> ArraySlice<UInt8>? {
    let count = Glibc.read(pipe, &buffer, buffer.count)
    return count > 0 ? buffer[..<count] : nil
  }

  private var isReaderGone: Bool {
    guard case .descriptor(let output) = request.output else { return false }
    var entry = pollfd(fd: output, events: 0, revents: 0)
    return poll(&entry, 1, 0) > 0 && Int32(entry.revents) & POLLERR != 0
  }

  // MARK: Starting

  /// This side's ends of the pipes; -1: closed, or none.
  private struct Pipes {
    var input: Int32 = -1
    var output: Int32 = -1
    var errors: Int32 = -1

    mutating func close(_ end: WritableKeyPath<Pipes, Int32>) {
      if self[keyPath: end] >= 0 { Glibc.close(self[keyPath: end]) }
      self[keyPath: end] = -1
    }

    mutating func closeAll() { for end in [\Pipes.input, \.output, \.errors] { close(end) } }
  }

  /// Held while a process is started, so that none inherits the pipes of another: its input would never end.
  private static let starting = Mutex(())

  private func start() -> Result<Pipes, TransportError> {
    Self.starting.withLock { _ in
      var (ours, theirs) = (Pipes(), Pipes())
      defer { theirs.closeAll() }
      (theirs.input, ours.input) = Self.pipe()
      (ours.errors, theirs.errors) = Self.pipe()
      var output = theirs.output
      switch request.output {
      // Nothing is between the command and its reader.
      case .descriptor(let number): output = number
      case .collected:
        (ours.output, theirs.output) = Self.pipe()
        output = theirs.output
      }
      var process = pid_t()
      let status = Self.spawn(words, [theirs.input, output, theirs.errors], &process)
      guard status == 0 else {
        ours.closeAll()
        let why = "\(words.first ?? "") cannot be started: \(String(cString: strerror(status)))"
        return .failure(TransportError(.commandNotStarted, host: host, why: why))
      }
      call.run(process)
      return .success(ours)
    }
  }

  private static func pipe() -> (read: Int32, write: Int32) {
    var ends: [Int32] = [-1, -1]
    if Glibc.pipe(&ends) == 0 { for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) } }
    return (ends[0], ends[1])
  }

  /// Starts a program that leads a process group, with these three descriptors.
  private static func spawn(_ words: [String], _ descriptors: [Int32], _ process: inout pid_t) -> Int32 {
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    for (number, descriptor) in descriptors.enumerated() {
      posix_spawn_file_actions_adddup2(&actions, descriptor, Int32(number))
    }
    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    posix_spawnattr_setflags(
      &attributes, Int16(POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF))
    var signals = sigset_t()
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    sigfillset(&signals)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    var arguments: [UnsafeMutablePointer<CChar>?] = words.map { strdup($0) } + [nil]
    defer { for argument in arguments { free(argument) } }
    return posix_spawnp(&process, words.first ?? "", &actions, &attributes, &arguments, environ)
  }
}
