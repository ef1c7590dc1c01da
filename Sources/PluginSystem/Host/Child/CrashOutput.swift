internal import CPluginProcess
internal import Glibc
internal import QuorateContracts
internal import QuoratePluginMessages
internal import Synchronization

/// The last line that a plugin wrote to standard error before it exited, which usually says why.
struct CrashOutput {
  /// One line; nil: it wrote nothing.
  private(set) var text: String?
  /// The first line of a panic in Rust, whose second one says why.
  private var panic: String?
  private var isAfterPanic = false

  /// Takes a line.
  mutating func take(_ line: some Collection<UInt8>) {
    let line = PluginLogLine(level: 1, isProgress: false, bytes: line).text
    guard line.contains(where: { $0 != " " }) else { return }
    if let panic {
      self.panic = nil
      isAfterPanic = true
      // It follows another one, which says more.
      if text == nil || !line.hasPrefix("panic in a function that cannot unwind") { keep("\(panic) \(line)") }
      return
    }
    if line.contains(" panicked at "), line.hasSuffix(":") {
      panic = line
      return
    }
    // What Rust's runtime adds says nothing of the reason.
    let additions = ["note: run with", "stack backtrace:", "thread caused non-unwinding panic"]
    if isAfterPanic, line.hasPrefix(" ") || additions.contains(where: line.hasPrefix) { return }
    isAfterPanic = false
    keep(line)
  }

  private mutating func keep(_ line: String) { text = String(line.prefix(200)) }
}

/// Reads the standard error of a library's process on its own thread, and keeps the last line. The rest is discarded.
final class ErrorReader: Sendable {
  private struct State {
    var words = CrashOutput()
    var isDone = false
  }

  private let state = Mutex(State())

  /// Makes a pipe, and starts to read from it.
  ///
  /// - Parameter plugin: The plugin's name, for errors.
  /// - Returns: The reader, and the end that the process writes to.
  static func start(plugin: String) throws(PluginFault) -> (reader: ErrorReader, writeEnd: OwnedDescriptor) {
    let (readEnd, writeEnd) = try OwnedDescriptor.pipe(for: plugin)
    let reader = ErrorReader()
    let isStarted = DetachedThread.start {
      var lines = LineReader(readEnd, longest: 65_536)
      while lines.read({ line in reader.state.withLock { $0.words.take(line) } }) == .more {}
      reader.state.withLock { $0.isDone = true }
    }
    guard isStarted else { throw PluginFault(plugin: plugin, .noThreads) }
    return (reader, writeEnd)
  }

  /// The last line from a process that has exited. Blocks for at most half a second, if a child keeps its standard
  /// error open.
  func crashOutput() -> String? {
    for _ in 0..<250 {
      if state.withLock({ $0.isDone }) { break }
      poll(nil, 0, 2)
    }
    return state.withLock { $0.words.text }
  }
}
