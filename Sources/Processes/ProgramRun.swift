import Glibc
package import QuorateContracts

/// A program that was run to its end on this machine, without input and without a terminal: if it asks a question, it
/// fails instead of waiting for an answer.
package struct ProgramRun: Sendable {
  /// How it ended.
  package enum Ending: Sendable, Hashable {
    /// By itself.
    case ended(ExitStatus)
    /// It timed out.
    case timedOut
    /// It was cancelled.
    case stopped
  }

  /// How it ended.
  package private(set) var ending = Ending.stopped
  /// The end of what it wrote on its standard output.
  package private(set) var output: [UInt8] = []
  /// The end of what it wrote on its standard error.
  package private(set) var errorOutput: [UInt8] = []

  /// Waits for a process that was just started. Blocks.
  ///
  /// Processes that it leaves in the background are not waited for, even if they keep its outputs open.
  ///
  /// - Parameters:
  ///   - process: The process. It has ended when this returns.
  ///   - seconds: How long it may take.
  ///   - limit: How much of each output is kept, in bytes.
  ///   - stop: Ends it early.
  ///   - graceSeconds: How long it may take to clean up if it is ended early.
  ///   - isCancelled: Ends it early too. It is asked ten times a second.
  package init(
    of process: ChildProcess, seconds: Int, keeping limit: Int, stop: CallStop? = nil, graceSeconds: Int = 0,
    isCancelled: () -> Bool = { false }
  ) {
    close(process.pipes[0])
    var entries = process.pipes.dropFirst().map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    entries.append(pollfd(fd: stop?.descriptor ?? -1, events: Int16(POLLIN), revents: 0))
    defer { for descriptor in process.pipes.dropFirst() { close(descriptor) } }
    let clock = ContinuousClock()
    let end = clock.now + .seconds(seconds)
    var buffer = [UInt8](repeating: 0, count: 64 << 10)
    var pause: Int32 = 1
    while true {
      let hasEnded = process.hasEnded
      // By now, everything that it wrote is in the pipes. They hold at most 1 MiB, even if another process continues
      // to write.
      for index in 0..<2 {
        for _ in 0..<(hasEnded ? 16 : 1) where entries[index].fd >= 0 {
          let count = read(entries[index].fd, &buffer, buffer.count)
          if count < 0 && (errno == EINTR || errno == EAGAIN) { continue }
          if count <= 0 { entries[index].fd = -1 } else { keep(buffer[..<count], index, limit) }
        }
      }
      if hasEnded {
        ending = .ended(process.reap())
        return
      }
      let isStopped = stop?.reason != nil || isCancelled()
      if isStopped || clock.now >= end {
        ending = isStopped ? .stopped : .timedOut
        process.end(graceSeconds: isStopped ? graceSeconds : 0)
        return
      }
      // If a process has closed its outputs, or passed them to a child, `poll` does not notice when it exits.
      poll(&entries, nfds_t(entries.count), entries[0].fd < 0 ? pause : 100)
      if entries[0].fd < 0 { pause = min(pause * 2, 100) }
    }
  }

  private mutating func keep(_ bytes: ArraySlice<UInt8>, _ index: Int, _ limit: Int) {
    func add(to kept: inout [UInt8]) {
      kept += bytes
      // Trimmed now and then, not on every read.
      if kept.count > 2 * limit { kept.removeFirst(kept.count - limit) }
    }
    if index == 0 { add(to: &output) } else { add(to: &errorOutput) }
  }
}
