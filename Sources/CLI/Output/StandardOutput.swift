internal import Glibc
internal import QuorateBundle
internal import Synchronization

/// The standard output of this program, which a plugin in its process must not write into.
enum StandardOutput {
  private static let own = Mutex(STDOUT_FILENO)

  /// Where results are written.
  static var descriptor: Int32 { own.withLock { $0 } }

  private static let firstError = Mutex<Int32?>(nil)

  /// Notes that a result could not be written. A reader that has gone, as `head` does, wants no more.
  static func note(_ error: Int32) { firstError.withLock { if error != EPIPE { $0 = $0 ?? error } } }

  /// Why a result is not complete; nil: it is.
  static var failure: RunFailure? {
    firstError.withLock(\.self).map {
      RunFailure(
        code: "operator.file", what: "cannot write to standard output", why: String(cString: strerror($0)),
        fix: "the output is incomplete: do not use it")
    }
  }

  /// Keeps it for this program alone, from here on: what a library prints goes nowhere, as it does in a process of its own.
  static func keepFromPlugins() {
    own.withLock { own in
      guard own == STDOUT_FILENO else { return }
      let nothing = open("/dev/null", O_WRONLY | O_CLOEXEC)
      guard nothing >= 0 else { return }
      let copy = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3)
      if copy >= 0, dup2(nothing, STDOUT_FILENO) >= 0 { own = copy }
      close(nothing)
    }
  }
}
