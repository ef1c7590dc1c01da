internal import Glibc
internal import QuorateBundle
internal import Synchronization

/// The only owner of Ctrl-C, termination and hangup. They reach every listener. Without a listener, they end the program.
///
/// The handler writes the signal's number into a socket, which a thread reads. (A Dispatch source listens some time after it
/// was resumed; a signal that comes before is lost.)
enum Signals {
  typealias Action = @Sendable () -> Void

  private struct Entry {
    var action: Action
    /// Whether the program lives on.
    var isListener: Bool
  }

  private static let entries = Mutex<(last: Int, all: [Int: Entry])>((0, [:]))
  /// Where the handler writes to.
  private static let descriptor = Atomic<Int32>(-1)

  /// Calls a listener for each signal.
  ///
  /// - Returns: What ends that.
  @Sendable static func listen(_ listener: @escaping Action) -> Action {
    add(Entry(action: listener, isListener: true))
  }

  /// Cleans up before a signal ends the program.
  ///
  /// - Returns: What takes that back.
  static func beforeEnding(_ cleanup: @escaping Action) -> Action { add(Entry(action: cleanup, isListener: false)) }

  private static func add(_ entry: Entry) -> Action {
    let id = entries.withLock { entries in
      entries.last += 1
      entries.all[entries.last] = entry
      return entries.last
    }
    _ = ignoredAtStart
    return { entries.withLock { $0.all[id] = nil } }
  }

  /// The signals that this program was started to ignore. Finding them installs the handler.
  private static let ignoredAtStart: Set<Int32> = {
    var ends: [Int32] = [-1, -1]
    // Without a socket, a signal ends the program as it usually does.
    guard socketpair(AF_UNIX, Int32(bitPattern: SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      return []
    }
    descriptor.store(ends[1], ordering: .sequentiallyConsistent)
    DetachedThread.start { [reader = ends[0]] in
      var byte: UInt8 = 0
      while case let count = read(reader, &byte, 1), count == 1 || count < 0 && errno == EINTR {
        if count == 1 { receive(Int32(byte)) }
      }
    }
    return Set(
      [SIGINT, SIGTERM, SIGHUP].filter { number in
        let before = signal(number) { number in
          let saved = errno
          var byte = UInt8(truncatingIfNeeded: number)
          _ = write(Signals.descriptor.load(ordering: .sequentiallyConsistent), &byte, 1)
          errno = saved
        }
        return unsafeBitCast(before, to: Int.self) == unsafeBitCast(SIG_IGN, to: Int.self)
      })
  }()

  private static func receive(_ number: Int32) {
    let all = entries.withLock { $0.all.values }
    let listeners = all.filter(\.isListener)
    // Under nohup, a hangup stops nothing.
    if ignoredAtStart.contains(number), number == SIGHUP || listeners.isEmpty { return }
    guard listeners.isEmpty else {
      for listener in listeners { listener.action() }
      return
    }
    for cleanup in all { cleanup.action() }
    signal(number, SIG_DFL)
    kill(getpid(), number)
  }
}
