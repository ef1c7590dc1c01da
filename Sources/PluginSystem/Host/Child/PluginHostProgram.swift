internal import CPluginProcess
internal import FoundationEssentials
internal import Glibc
internal import QuorateContracts
internal import QuoratePluginMessages

/// `quorate plugin-host`: the process of one plugin, started only by ``ChildCarrier`` and ``ExecutableCarrier``.
public enum PluginHostProgram {
  /// The first argument.
  static let argument = "plugin-host"

  private static let socketNumber: Int32 = 3

  /// Does what this process was started for, if it is to be a plugin's process; otherwise returns.
  ///
  /// - Parameter arguments: All arguments of the process.
  public static func run(ifMeantBy arguments: [String]) async {
    guard arguments.dropFirst().first == argument else { return }
    if let order = ExecRequest(arguments.dropFirst(2)) { become(order) }
    if arguments.count == 2 { await run() }
  }

  /// Confines this process and execs the executable; if that fails, prints why.
  private static func become(_ order: ExecRequest) -> Never {
    var failure = quorate_end_with_parent(order.parent)
    // There is no one left to tell.
    if failure == ESRCH { exit(127) }
    if failure == 0 {
      do throws(Unconfined) {
        if let warning = try confine(to: order.limits, mayExec: true) {
          say("{\"log\":\"\(warning)\",\"level\":\"warning\"}")
        }
      } catch { failure = error.number }
    }
    if failure == 0 {
      signal(SIGPIPE, SIG_DFL)
      var arguments: [UnsafeMutablePointer<CChar>?] = [strdup(order.path), nil]
      // A file that was just written may still be open for writing in another process's child, until that starts its
      // own program.
      for _ in 0..<40 {
        // The threads of Swift's pool block all signals, and the executable would inherit that mask.
        var signals = sigset_t()
        sigemptyset(&signals)
        pthread_sigmask(SIG_SETMASK, &signals, nil)
        execv(order.path, &arguments)
        failure = errno
        guard failure == ETXTBSY else { break }
        usleep(25_000)
      }
    }
    let why = (try? JSONEncoder().encode(reason(failure, order.path))).map { String(decoding: $0, as: UTF8.self) }
    say("{\"notStarted\":\(why ?? "\"\"")}")
    exit(127)
  }

  /// Why a file cannot be started, in a sentence without a full stop.
  private static func reason(_ failure: Int32, _ path: String) -> String {
    switch failure {
    case ENOENT where access(path, F_OK) == 0:
      let interpreter = interpreter(of: path).map { " \($0.debugDescription)" } ?? ""
      return "the interpreter\(interpreter) that it names does not exist"
    case ENOEXEC:
      return "it is not a program for this machine, and not a script: a script begins with `#!` and its interpreter"
    default: return String(cString: strerror(failure))
    }
  }

  /// The interpreter after a script's `#!`; nil: none.
  private static func interpreter(of path: String) -> String? {
    let file = open(path, O_RDONLY | O_CLOEXEC)
    guard file >= 0 else { return nil }
    defer { close(file) }
    let line = (FileDescriptors.read(128, from: file) ?? []).prefix { $0 != 10 }
    guard line.starts(with: Array("#!".utf8)) else { return nil }
    return String(decoding: line.dropFirst(2).drop { $0 == 32 }.prefix { $0 != 32 }, as: UTF8.self)
  }

  /// Writes a line at once: what waited in a buffer would be lost with this program.
  private static func say(_ line: String) {
    _ = Array((line + "\n").utf8).withUnsafeBytes { write(STDOUT_FILENO, $0.baseAddress, $0.count) }
  }

  /// Why this process cannot be limited.
  private struct Unconfined: Error {
    /// An errno.
    let number: Int32
  }

  /// Limits this process, all of its threads.
  ///
  /// - Returns: A warning about a limit that could not be applied; nil if all were.
  private static func confine(to limits: ProcessLimits, mayExec: Bool) throws(Unconfined) -> String? {
    let code = quorate_confine(limits.memoryBytes, limits.openFiles)
    guard code == 0 else { throw Unconfined(number: code) }
    let mayStartPrograms = limits.mayStartPrograms
    if mayStartPrograms && limits.mayGainPrivileges { return nil }
    let failure = mayStartPrograms ? quorate_forbid_privileges() : quorate_forbid_processes(mayExec ? 1 : 0)
    if failure == 0 { return nil }
    // A kernel without filters, or a machine whose system calls are not known: the other limits still hold.
    guard failure == ENOSYS || failure == EINVAL else { throw Unconfined(number: failure) }
    return mayStartPrograms
      ? nil
      : "its manifest does not let it start programs, but this machine cannot prevent that: it has no suitable filter "
        + "of system calls (seccomp)"
  }

  /// Serves the parent process; never returns. The socket is read on its own thread, so that the main one stays free
  /// for the plugin.
  ///
  /// - Returns: If the process was not started with a socket: then nothing talks to it.
  private static func run() async {
    var status = stat()
    guard fstat(socketNumber, &status) == 0, status.st_mode & S_IFMT == S_IFSOCK else { return }
    signal(SIGPIPE, SIG_IGN)
    // This also works while the thread that reads the socket is running plugin code.
    _ = quorate_end_group_with_parent()
    _ = fcntl(socketNumber, F_SETFD, FD_CLOEXEC)
    let socket = FrameSocket(OwnedDescriptor(owning: socketNumber))
    guard DetachedThread.start({ serve(socket) }) else { return }
    // Never resumed: `serve` ends the process.
    await withUnsafeContinuation { (_: UnsafeContinuation<Void, Never>) in }
  }

  private static func serve(_ socket: FrameSocket) -> Never {
    var instance: PluginInstance?
    var name = ""
    let questions = PendingSecrets(socket)
    while true {
      let frame: Frame
      do throws(FrameSocket.Ending) { frame = try socket.receive() } catch {
        if case .noDescriptors(let call) = error {
          send(PluginFault(plugin: name, .noDescriptors), call: call, to: socket)
          continue
        }
        // Quorate exited or closed the socket: kill everything that this process started.
        if getpgrp() == getpid() { kill(0, SIGKILL) }
        _exit(0)
      }
      switch frame.form {
      case .load where instance == nil:
        do throws(PluginFault) {
          let (made, identity) = try load(frame, socket, questions)
          instance = made
          name = identity.id
          questions.begin()
          let body = (try? JSONEncoder().encode(identity)).map { Array($0) } ?? []
          socket.send(Frame(form: .reply, call: frame.call, message: PluginMessage(body: body)))
        } catch { send(error, call: frame.call, to: socket) }
      case .call:
        instance?.start(frame.call, frame.name, frame.message, deadlineMilliseconds: UInt64(frame.code))
      case .cancel: instance?.cancel(frame.call)
      case .secret: questions.answer(frame.call, frame.message.secrets.first)
      case .close:
        questions.end()
        instance?.destroy()
        _exit(0)
      default: break
      }
    }
  }

  private static func load(
    _ frame: Frame, _ socket: FrameSocket, _ questions: PendingSecrets
  ) throws(PluginFault) -> (PluginInstance, PluginIdentity) {
    guard let order = try? JSONDecoder().decode(LoadRequest.self, from: Data(frame.message.body)) else {
      throw PluginFault(plugin: "", .notStarted(why: "its process was not told what to load"))
    }
    let warning: String?
    do throws(Unconfined) {
      warning = try confine(to: order.limits, mayExec: false)
    } catch {
      throw PluginFault(
        plugin: order.library,
        .notStarted(why: "its process cannot be limited: \(String(cString: strerror(error.number)))"))
    }
    quorate_tell_out_of_memory(order.limits.memoryBytes)
    if let warning {
      let level = PluginLogLine.Level.warning.rawValue
      socket.send(Frame(form: .line, code: level, message: PluginMessage(body: Array(warning.utf8))))
    }
    let file = PluginFile(path: order.library, descriptor: frame.message.descriptors.first)
    let library = try load(file, hostVersion: order.hostVersion)
    // Secrets come with calls only: up to here there is nothing to hide, and /proc/self is still this user's.
    _ = quorate_hide_memory()
    let instance = try PluginInstance(
      of: library, kind: order.kind, hostVersion: order.hostVersion,
      secrets: { purpose, subject in questions.ask(purpose: purpose, subject: subject) }
    ) { event in
      switch event {
      case .reply(let call, let reply):
        socket.send(Frame(form: .reply, call: call, code: reply.status.rawValue, message: reply.message))
      case .fault(let call, let fault): send(fault, call: call, to: socket)
      case .line(let level, let isProgress, let text):
        socket.send(Frame(form: isProgress ? .progress : .line, code: level, message: PluginMessage(body: text)))
      }
    }
    return (instance, library.identity)
  }

  /// Loads a library. The dynamic linker's message does not show when it ran out of memory, so that is checked here.
  private static func load(_ file: PluginFile, hostVersion: String) throws(PluginFault) -> PluginLibrary {
    do throws(PluginFault) { return try PluginLibrary(file, hostVersion: hostVersion) } catch {
      var status = stat()
      guard case .notLoadable = error.kind, stat(file.path, &status) == 0,
        quorate_lacks_memory(UInt64(clamping: status.st_size)) != 0
      else { throw error }
      throw PluginFault(plugin: error.plugin, .outOfMemory)
    }
  }

  private static func send(_ fault: PluginFault, call: UInt64, to socket: FrameSocket) {
    let body = (try? JSONEncoder().encode(fault)).map { Array($0) } ?? []
    socket.send(Frame(form: .fault, call: call, message: PluginMessage(body: body)))
  }
}
