internal import CPluginProcess
internal import Glibc
internal import QuorateContracts
internal import QuoratePluginMessages
internal import QuorateProcesses
internal import Synchronization

/// A plugin's process: leader of its own session, with only the descriptors that it is given.
final class PluginProcess: Sendable {
  private let process: StartedProcess
  /// Can be read from when it has ended, whatever it started; nil before Linux 5.3.
  let end: OwnedDescriptor?
  private let isReaped = Mutex(false)

  /// Starts one. Blocks for some milliseconds.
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
    // Numbers keep nothing open: an optimized build would close the descriptors before the process has them.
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

  /// The variables that a plugin's process gets of this one's: none that says where secrets are or changes what is loaded.
  ///
  /// - Parameter kind: What the plugin is; nil: no transport. A transport is given what the programs need that it starts.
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

  /// Ends it and all that it started, at once.
  func kill() {
    isReaped.withLock { isReaped in
      if !isReaped { _ = Glibc.kill(-id, SIGKILL) }
    }
  }

  /// How it ended.
  enum Ending: Sendable, Hashable {
    case exited(Int32)
    case signalled(String)
    /// It crashed as it had used up its memory (`quorate_tell_out_of_memory`).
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

  /// Waits until it has ended, which its socket or pipe said or it was told to; after the time it is made to. Blocks.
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

  /// Waits until ``reap(within:)``, on the thread that listens, is done; after the time the process is made to end. Blocks.
  ///
  /// - Returns: Whether it is done; false when that thread still waits after three times the time, for what the process
  ///   started and this cannot end.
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
