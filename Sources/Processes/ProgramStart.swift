internal import CSpawn
import Glibc

/// A program on this machine that is about to be started. Quorate starts everything here this way
/// (`docs/decisions/small-libraries.md`).
///
/// The process receives every signal, even those that this one blocks or ignores, and has no descriptors except those
/// that it is given.
package struct ProgramStart: Sendable {
  /// Which processes share the signals that are sent to its group.
  package enum Group: Sendable {
    /// This process too: Ctrl-C at a terminal reaches both.
    case shared
    /// No other process: it leads its own group.
    case own
    /// No other process, and there is no terminal: it leads its own session.
    case session
  }

  /// The environment variables of the process.
  package enum Variables: Sendable {
    /// Those of this process, overridden by these.
    case inherited(and: [String: String])
    /// Only these.
    case only([String: String])
  }

  /// Why a program could not be started.
  package struct Failure: Error {
    /// The `errno`.
    package var code: Int32

    /// What it means.
    package var text: String { String(cString: strerror(code)) }
  }

  private let words: [String]
  private let program: String
  private let descriptors: [Int32?]
  private let group: Group
  private let variables: Variables
  private let folder: String?
  private let hasLastingParent: Bool

  /// Describes a start.
  ///
  /// - Parameters:
  ///   - words: The program's arguments, beginning with its name.
  ///   - program: The program; nil: the first of the words. It is looked up in `PATH` unless it has a slash.
  ///   - descriptors: The descriptors 0, 1, 2 and so on of the process; nil: `/dev/null`. The caller keeps them.
  ///   - group: Which processes share its signals.
  ///   - variables: Its environment.
  ///   - folder: The working folder, which also applies to a program named by a relative path; nil: this process's
  ///     folder.
  ///   - hasLastingParent: Whether to start it from a thread that lasts as long as this process. A process can ask
  ///     for a signal when its parent ends (`PR_SET_PDEATHSIG`), but gets it as soon as the thread that started it
  ///     ends.
  package init(
    _ words: [String], program: String? = nil, descriptors: [Int32?], group: Group,
    variables: Variables = .inherited(and: [:]), folder: String? = nil, hasLastingParent: Bool = false
  ) {
    self.words = words
    self.program = program ?? words.first ?? ""
    self.descriptors = descriptors
    self.group = group
    self.variables = variables
    self.folder = folder
    self.hasLastingParent = hasLastingParent
  }

  /// Starts the program. Blocks for a few milliseconds.
  package func start() -> Result<StartedProcess, Failure> {
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    var copies: [Int32] = []
    defer { for copy in copies { close(copy) } }
    let count = Int32(descriptors.count)
    for (number, descriptor) in descriptors.enumerated() {
      guard var source = descriptor else {
        posix_spawn_file_actions_addopen(&actions, Int32(number), "/dev/null", O_RDWR, 0)
        continue
      }
      if source < count {
        // Moved away, because another descriptor gets this number first.
        source = fcntl(source, F_DUPFD_CLOEXEC, count)
        guard source >= 0 else { return .failure(Failure(code: errno)) }
        copies.append(source)
      }
      posix_spawn_file_actions_adddup2(&actions, source, Int32(number))
    }
    // Descriptors that a library opened without CLOEXEC are not passed on.
    posix_spawn_file_actions_addclosefrom_np(&actions, count)
    if let folder { posix_spawn_file_actions_addchdir_np(&actions, folder) }
    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    set(&attributes)
    return spawn(&actions, &attributes)
  }

  private func set(_ attributes: inout posix_spawnattr_t) {
    let leading: Int32 =
      switch group {
      case .shared: 0
      case .own: POSIX_SPAWN_SETPGROUP
      case .session: QUORATE_SPAWN_SETSID
      }
    posix_spawnattr_setflags(&attributes, Int16(leading | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF))
    posix_spawnattr_setpgroup(&attributes, 0)
    var signals = sigset_t()
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    sigfillset(&signals)
    posix_spawnattr_setsigdefault(&attributes, &signals)
  }

  private func spawn(
    _ actions: inout posix_spawn_file_actions_t, _ attributes: inout posix_spawnattr_t
  ) -> Result<StartedProcess, Failure> {
    var arguments: [UnsafeMutablePointer<CChar>?] = words.map { strdup($0) }
    arguments.append(nil)
    defer { for argument in arguments { free(argument) } }
    let (own, isInheriting) =
      switch variables {
      case .inherited(let own): (own, true)
      case .only(let own): (own, false)
      }
    var environment: [UnsafeMutablePointer<CChar>?] = own.map { strdup("\($0.key)=\($0.value)") }
    let ownCount = environment.count
    defer { for variable in environment[..<ownCount] { free(variable) } }
    if isInheriting {
      // Passed on unchanged: a value does not have to be UTF-8.
      var next = environ
      while let variable = next.pointee {
        let isReplaced = !own.isEmpty && own[String(String(cString: variable).prefix { $0 != "=" })] != nil
        if !isReplaced { environment.append(variable) }
        next += 1
      }
    }
    environment.append(nil)
    var id = pid_t()
    let code =
      hasLastingParent
      ? quorate_spawn(&id, program, &actions, &attributes, arguments, environment)
      : posix_spawnp(&id, program, &actions, &attributes, arguments, environment)
    return code == 0 ? .success(StartedProcess(id: id)) : .failure(Failure(code: code))
  }
}
