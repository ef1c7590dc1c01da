internal import Glibc
internal import QuorateCore
internal import QuorateProcesses
internal import Synchronization

/// A program of this machine that bytes go through on their way into a file: age, gpg. Its output is written on a thread of
/// its own; what it says goes into the error, if there is one.
final class SnapshotFilter: Sendable {
  private let program: String
  private let process: ChildProcess
  private let done: AsyncStream<Result<Void, RunFailure>>
  private let isInputOpen = Mutex(true)
  private let release: Release

  /// Whether the process was waited for: its number may be another one's from then on.
  private final class Release: Sendable {
    let isDone = Mutex(false)
  }

  /// Where the bytes go in; non-blocking.
  var input: Int32 { process.pipes[0] }

  /// Starts the program, without a terminal: what would ask cannot wait for an answer.
  ///
  /// - Parameters:
  ///   - words: The program and its arguments.
  ///   - output: Where its output goes; it stays the caller's.
  init(_ words: [String], output: Int32) throws(RunFailure) {
    let program = words.first ?? ""
    self.program = program
    switch ChildProcess.start(words, isDetached: true) {
    case .success(let started): process = started
    case .failure(let error):
      throw RunFailure(
        code: .snapshotCommand, what: "cannot start \(program)", why: error.text,
        fix: "install it, or correct its name")
    }
    let (stream, continuation) = AsyncStream.makeStream(of: Result<Void, RunFailure>.self)
    done = stream
    let process = process
    let release = Release()
    self.release = release
    let isStarted = DetachedThread.start {
      continuation.yield(Self.relay(process, release, program, to: output))
      continuation.finish()
    }
    guard isStarted else {
      for descriptor in process.pipes { close(descriptor) }
      process.end()
      throw .noThread
    }
  }

  /// Ends the input, and waits until the program has written all.
  ///
  /// - Throws: ``RunFailure`` when it failed.
  func finish() async throws(RunFailure) {
    closeInput()
    for await result in done { return try result.get() }
  }

  /// Gives it a file as its input, and waits until it has written all.
  ///
  /// - Returns: Why it failed; nil: it did not.
  func feed(from file: Int32) async -> RunFailure? {
    let input = input
    let why = await DetachedThread.value { () -> String? in
      var buffer = [UInt8](repeating: 0, count: 128 << 10)
      while true {
        let count = read(file, &buffer, buffer.count)
        if count < 0 && errno == EINTR { continue }
        guard count > 0 else { return count == 0 ? nil : String(cString: strerror(errno)) }
        var offset = 0
        while offset < count {
          var wish = pollfd(fd: input, events: Int16(POLLOUT), revents: 0)
          poll(&wish, 1, -1)
          let written = buffer[offset..<count].withUnsafeBytes { Glibc.write(input, $0.baseAddress, $0.count) }
          if written < 0 && (errno == EINTR || errno == EAGAIN) { continue }
          // If the program does not want the rest, its exit status says so.
          guard written > 0 else { return nil }
          offset += written
        }
      }
    }
    do throws(RunFailure) { try await finish() } catch { return error }
    return why.flatMap { $0 }.map {
      RunFailure(code: .snapshotFile, what: "the snapshot cannot be read", why: $0, fix: "check the file")
    }
  }

  /// Ends it early.
  ///
  /// - Parameter error: Why no more comes.
  /// - Returns: Why the program failed by itself, if it did; else that error.
  func abandon(after error: RunFailure) async -> RunFailure {
    let hadEnded = release.isDone.withLock { $0 || process.hasEnded }
    let hasStoppedReading = hasStoppedReading
    closeInput()
    release.isDone.withLock { isDone in
      if !hadEnded, !isDone { process.signal(SIGTERM) }
    }
    for await case .failure(let failure) in done where failure.subject == .snapshot(.program) { return failure }
    guard error.subject == .etcd(.noSnapshot), hasStoppedReading else { return error }
    return RunFailure(
      code: .snapshotCommand, what: "\(program) did not take the whole snapshot",
      why: "it stopped reading before the snapshot's end", fix: "try the command by itself")
  }

  /// Whether the program has closed its end of the input.
  private var hasStoppedReading: Bool {
    isInputOpen.withLock { isOpen in
      var entry = pollfd(fd: input, events: 0, revents: 0)
      return isOpen && poll(&entry, 1, 0) == 1
    }
  }

  private func closeInput() {
    isInputOpen.withLock { isOpen in
      if isOpen { close(input) }
      isOpen = false
    }
  }

  private static func relay(
    _ process: ChildProcess, _ release: Release, _ program: String, to output: Int32
  ) -> Result<Void, RunFailure> {
    let (standard, errors) = (process.pipes[1], process.pipes[2])
    defer {
      close(standard)
      close(errors)
    }
    var entries = [
      pollfd(fd: standard, events: Int16(POLLIN), revents: 0), pollfd(fd: errors, events: Int16(POLLIN), revents: 0),
    ]
    var said: [UInt8] = []
    var failure: RunFailure?
    var buffer = [UInt8](repeating: 0, count: 128 << 10)
    while entries.contains(where: { $0.fd >= 0 }) {
      poll(&entries, 2, -1)
      for index in 0..<2 where entries[index].fd >= 0 && entries[index].revents != 0 {
        let count = read(entries[index].fd, &buffer, buffer.count)
        if count < 0 && (errno == EAGAIN || errno == EINTR) { continue }
        guard count > 0 else {
          entries[index].fd = -1
          continue
        }
        if index == 1 {
          said.append(contentsOf: buffer[..<min(count, max(0, 4096 - said.count))])
        } else if failure == nil, let error = write(buffer[..<count], to: output) {
          failure = RunFailure(
            code: .snapshotFile, what: "cannot write the snapshot", why: error, fix: "check the space there")
          process.signal(SIGTERM)
        }
      }
    }
    process.awaitEnd()
    let status = release.isDone.withLock { isDone in
      isDone = true
      return process.reap()
    }
    if let failure { return .failure(failure) }
    guard status != .exited(0) else { return .success(()) }
    let how =
      switch status {
      case .exited(let number): "it ended with status \(number)"
      case .signalled(let name): "signal \(name) ended it"
      }
    let text = String(decoding: said.filter { $0 >= 32 || $0 == 10 }.prefix(600), as: UTF8.self).split(separator: "\n")
      .joined(separator: "; ")
    return .failure(
      RunFailure(
        code: status == .signalled("TERM") ? "snapshot.ended" : FindingCode.snapshotCommand.rawValue,
        what: "\(program) failed",
        why: text.isEmpty ? how : "\(how) and said: \(text)", fix: "try the command by itself"))
  }

  /// - Returns: Why it failed; nil: all is written.
  static func write(_ bytes: ArraySlice<UInt8>, to output: Int32) -> String? {
    bytes.withUnsafeBytes { bytes in
      var offset = 0
      while offset < bytes.count {
        let count = Glibc.write(output, bytes.baseAddress?.advanced(by: offset), bytes.count - offset)
        if count < 0 && errno == EINTR { continue }
        guard count > 0 else { return String(cString: strerror(errno)) }
        offset += count
      }
      return nil
    }
  }
}
