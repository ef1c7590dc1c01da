internal import CPluginProcess
internal import Glibc
internal import QuorateContracts
internal import QuoratePluginMessages
internal import QuorateProcesses
internal import Synchronization

/// A plugin's process: leader of its own session, with only the descriptors that it is given.
final class PluginProcess: Sendable {
  private let process: StartedProcess
  /// Becomes readable when it exits, whatever its children do; nil before Linux 5.3.
  let end: OwnedDescriptor?
  private let isReaped = Mutex(false)

  /// Starts one. Blocks for a few milliseconds.
  ///
  /// - Parameters:
  ///   - program: What is started.
  ///   - arguments: Its arguments.
  ///   - descriptors: What it has as 0, 1, 2 and so on.
  ///   - environment: All variables that it gets.
  ///   - plugin: The plugin's name, for errors.
  init(
    program: String, arguments: [String], descriptors: [OwnedDescriptor], environment: [String: String], plugin: String
  ) throws(PluginFault) {
    let start = ProgramStart(
      ["quorate"] + arguments,
      // A file, never looked up in PATH.
      program: program.contains("/") ? program : "./\(program)", descriptors: descriptors.map { $0.number },
      group: .session, variables: .only(environment), hasLastingParent: true)
    // The numbers do not keep the descriptors open: an optimized build would close them before the process has them.
    switch withExtendedLifetime(descriptors, { start.start() }) {
    case .success(let started): process = started
    case .failure(let error): throw PluginFault(plugin: plugin, .notStarted(why: "\(program): \(error.text)"))
    }
    let end = quorate_process_end(process.id)
    self.end = end < 0 ? nil : OwnedDescriptor(owning: end)
  }

  /// Its number, which is also its group's.
  var id: pid_t { process.id }

  /// `/dev/null`, to be given to a process.
  static func nothing(plugin: String) throws(PluginFault) -> OwnedDescriptor {
    let number = open("/dev/null", O_RDWR | O_CLOEXEC)
    guard number >= 0 else { throw PluginFault(plugin: plugin, .notStarted(why: "/dev/null cannot be opened")) }
    return OwnedDescriptor(owning: number)
  }

  /// The variables that a plugin's process inherits: none that points to secrets or changes what is loaded.
  ///
  /// - Parameter kind: What the plugin is; nil: not a transport. A transport also gets what ssh and similar programs
  ///   need.
  static func environment(for kind: PluginKind?) -> [String: String] {
    var variables = ["PATH": "/usr/local/bin:/usr/bin:/bin", "LANG": "C.UTF-8", "SWIFT_BACKTRACE": "enable=no"]
    // LD_LIBRARY_PATH: if this program needs it, so does its child.
    let names = ["HOME", "TZ", "LD_LIBRARY_PATH"]
    let further = ["LOGNAME", "PATH", "SSH_AUTH_SOCK", "TMPDIR", "USER", "XDG_RUNTIME_DIR"]
    for name in names + (kind == .transport ? further : []) {
      if let value = getenv(name) { variables[name] = String(cString: value) }
    }
    return variables
  }

  /// Kills it and everything that it started.
  func kill() {
    isReaped.withLock { isReaped in
      if !isReaped { _ = Glibc.kill(-id, SIGKILL) }
    }
  }

  /// How it ended.
  enum Ending: Sendable, Hashable {
    case exited(Int32)
    case signalled(String)
    /// It crashed because it ran out of memory (`quorate_tell_out_of_memory`).
    case outOfMemory
    /// It was alive, and was ended here.
    case killed

    /// - Parameter why: What it did wrong if it had to be killed.
    func fault(ifKilled why: String) -> PluginFault.Kind {
      switch self {
      case .exited(let status): .exited(status: status)
      case .signalled(let signal): .crashed(signal: signal)
      case .outOfMemory: .outOfMemory
      case .killed: .garbage(why: why)
      }
    }
  }

  /// Waits for it to exit, kills it after the timeout, and reaps it. Blocks.
  func reap(within time: Duration) -> Ending {
    var waited: UInt64 = 0
    while !process.hasEnded, waited < time.milliseconds {
      let pause = max(1, min(waited / 4, 50))
      poll(nil, 0, Int32(pause))
      waited += pause
    }
    let wasAlive = !process.hasEnded
    // Its group too: what it started must not outlive it.
    kill()
    process.awaitEnd()
    let status = isReaped.withLock { isReaped in
      defer { isReaped = true }
      return process.reap()
    }
    if wasAlive { return .killed }
    if status.signal == QUORATE_OUT_OF_MEMORY { return .outOfMemory }
    return switch status.exitStatus {
    case .exited(let code): .exited(code)
    case .signalled(let name): .signalled(name)
    }
  }

  /// Waits until ``reap(within:)``, on the reader thread, is done; kills the process after the timeout. Blocks.
  ///
  /// - Returns: Whether it is done; false if that thread is still waiting after three times the timeout, for a child
  ///   process that cannot be killed.
  func awaitReaped(within time: Duration) -> Bool {
    var waited: UInt64 = 0
    while !isReaped.withLock({ $0 }) {
      if waited >= 3 * time.milliseconds { return false }
      poll(nil, 0, 2)
      waited += 2
      if waited >= time.milliseconds { kill() }
    }
    return true
  }
}
