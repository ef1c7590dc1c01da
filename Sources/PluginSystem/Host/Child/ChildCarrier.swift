internal import CPluginProcess
internal import FoundationEssentials
internal import Glibc
public import QuorateContracts
public import QuoratePluginMessages

/// A plugin in its own process, which runs this program again (`quorate plugin-host`). A fault of the plugin ends
/// only that process, and is reported as a ``PluginFault``. This isolates faults, not malice: the process belongs to
/// the same user.
public final class ChildCarrier: PluginCarrier {
  /// What the process may do.
  public struct Limits: Sendable {
    /// The most memory that it may map, in bytes; 0: no limit.
    public var memoryBytes: UInt64
    /// The most descriptors that it may have open; 0: no limit.
    public var openFiles: UInt64
    /// Whether it may start programs.
    public var mayStartPrograms: Bool
    /// Whether those may act as another user, as sudo does.
    public var mayGainPrivileges: Bool
    /// The timeout for loading the library.
    public var loading: Duration

    /// Makes limits.
    public init(
      memoryBytes: UInt64 = 4 << 30, openFiles: UInt64 = 256, mayStartPrograms: Bool = false,
      mayGainPrivileges: Bool = false,
      loading: Duration = .seconds(10)
    ) {
      self.memoryBytes = memoryBytes
      self.openFiles = openFiles
      self.mayStartPrograms = mayStartPrograms
      self.mayGainPrivileges = mayGainPrivileges
      self.loading = loading
    }
  }

  /// The identity that the plugin reports.
  public let identity: PluginIdentity
  private let pending: PendingCalls
  private let child: PluginChild
  /// Whether it may start programs.
  public let mayStartPrograms: Bool

  /// Starts a process, loads a library in it and makes an instance.
  ///
  /// - Parameters:
  ///   - path: The library's file.
  ///   - kind: The kind to run it as.
  ///   - hostVersion: The version of Quorate.
  ///   - limits: What the process may do.
  ///   - program: The program to run as `quorate plugin-host`; this program.
  ///   - secrets: The source of secrets that the plugin asks for; nil: there are none.
  ///   - log: Receives the plugin's log lines, on any thread.
  public static func start(
    library path: String, kind: PluginKind, hostVersion: String, limits: Limits = Limits(),
    program: String = "/proc/self/exe", secrets: (any SecretSource)? = nil,
    log: @escaping @Sendable (PluginLogLine) -> Void
  ) async throws(PluginFault) -> ChildCarrier {
    try await start(
      PluginFile(path: path), kind: kind, hostVersion: hostVersion, limits: limits, program: program,
      secrets: secrets, log: log)
  }

  /// Starts a process, loads a library in it and makes an instance.
  ///
  /// - Parameters:
  ///   - file: The library.
  ///   - kind: The kind to run it as.
  ///   - hostVersion: The version of Quorate.
  ///   - limits: What the process may do.
  ///   - program: The program to run as `quorate plugin-host`; this program.
  ///   - secrets: The source of secrets that the plugin asks for; nil: there are none.
  ///   - log: Receives the plugin's log lines, on any thread.
  public static func start(
    _ file: PluginFile, kind: PluginKind, hostVersion: String, limits: Limits = Limits(),
    program: String = "/proc/self/exe", secrets: (any SecretSource)? = nil,
    log: @escaping @Sendable (PluginLogLine) -> Void
  ) async throws(PluginFault) -> ChildCarrier {
    let name = file.name
    let child = try await PluginFault.onThread(of: name) { () throws(PluginFault) in
      try PluginChild(program: program, kind: kind, plugin: name)
    }
    let pending = PendingCalls(plugin: name, canEnd: true)
    let questions = SecretRequests(source: secrets, kind: kind, pending: pending, log: log)
    let mayStartPrograms = limits.mayStartPrograms
    guard DetachedThread.start({ listen(to: child, pending, questions, mayStartPrograms: mayStartPrograms, log) })
    else {
      child.process.kill()
      _ = child.process.reap(within: .zero)
      throw PluginFault(plugin: name, .noThreads)
    }
    let order = LoadRequest(library: file.path, kind: kind, hostVersion: hostVersion, limits: ProcessLimits(limits))
    do throws(PluginFault) {
      let body = (try? JSONEncoder().encode(order)).map { Array($0) } ?? []
      let reply = try await pending.perform(
        PluginFault.loading, deadline: limits.loading,
        channel(
          to: child,
          Frame(form: .load, message: PluginMessage(body: body, descriptors: file.descriptor.map { [$0] } ?? []))))
      guard let identity = try? JSONDecoder().decode(PluginIdentity.self, from: Data(reply.message.body)) else {
        throw PluginFault(plugin: name, .garbage(why: "it wrote to the connection of its process"))
      }
      pending.name = identity.id
      return ChildCarrier(identity: identity, pending: pending, child: child, mayStartPrograms: mayStartPrograms)
    } catch {
      // Nothing is left of a plugin that did not load.
      child.process.kill()
      throw error
    }
  }

  private init(identity: PluginIdentity, pending: PendingCalls, child: PluginChild, mayStartPrograms: Bool) {
    self.mayStartPrograms = mayStartPrograms
    self.identity = identity
    self.pending = pending
    self.child = child
  }

  // The reader thread sees the socket close, and reaps the process.
  deinit { child.socket.shutDown() }

  /// The number of its process.
  public var processID: Int32 { child.process.id }

  /// Calls a function of the plugin.
  public func call(
    _ function: String, _ message: PluginMessage, deadline: Duration?
  ) async throws(PluginFault) -> CarriedReply {
    if let excess = message.excess { throw PluginFault(plugin: identity.id, call: function, .notAsked(why: excess)) }
    let frame = Frame(
      form: .call, code: UInt32(clamping: deadline?.milliseconds ?? 0), name: function, message: message)
    return try await pending.perform(function, deadline: deadline, Self.channel(to: child, frame))
  }

  /// Fails all calls and kills the plugin's process.
  public func end(_ fault: PluginFault) {
    pending.end(fault, call: 0)
    child.end()
  }

  /// Asks the plugin's process to exit, and kills it after five seconds.
  public func close() async {
    pending.end(PluginFault(plugin: identity.id, .closed))
    child.socket.queue(Frame(form: .close))
    _ = await DetachedThread.value { [child] in
      if !child.process.awaitReaped(within: PluginLimits.grace) { child.end() }
    }
  }

  private static func channel(to child: PluginChild, _ frame: Frame) -> PendingCalls.Channel {
    let socket = child.socket
    // If the child does not receive a frame, the reader thread notices.
    return PendingCalls.Channel(
      ask: { call in
        var frame = frame
        frame.call = call
        if !socket.queue(frame) { socket.shutDown() }
      },
      cancel: { call in socket.queue(Frame(form: .cancel, call: call)) },
      end: { child.end() })
  }

  /// Reads the child's frames until it exits, and reports why it did.
  private static func listen(
    to child: PluginChild, _ pending: PendingCalls, _ questions: SecretRequests, mayStartPrograms: Bool,
    _ log: @Sendable (PluginLogLine) -> Void
  ) {
    var fault: PluginFault.Kind?
    do throws(FrameSocket.Ending) {
      while true { try take(child.socket.receive(), child, questions, log) }
    } catch {
      switch error {
      case .closed: break
      case .garbage(let why): fault = .garbage(why: why)
      case .noDescriptors: fault = .noDescriptorsHere
      }
    }
    if fault != nil { child.process.kill() }
    let ending = child.process.reap(within: PluginLimits.grace)
    let kind = fault ?? ending.fault(ifKilled: "it closed the connection of its process")
    let said: String? =
      switch kind {
      case .crashed, .exited: child.errors.crashOutput()
      default: nil
      }
    pending.end(PluginFault(plugin: pending.name, kind, said: said, mayStartPrograms: mayStartPrograms))
  }

  private static func take(
    _ frame: Frame, _ child: PluginChild, _ questions: SecretRequests, _ log: @Sendable (PluginLogLine) -> Void
  ) throws(FrameSocket.Ending) {
    let pending = questions.pending
    switch frame.form {
    case .reply:
      guard let status = CarriedReply.Status(rawValue: frame.code) else {
        throw .garbage("an answer with the status \(frame.code)")
      }
      pending.answer(frame.call, CarriedReply(status: status, message: frame.message))
    case .fault:
      guard let fault = try? JSONDecoder().decode(PluginFault.self, from: Data(frame.message.body)) else {
        throw .garbage("a fault that cannot be read")
      }
      pending.end(fault, call: frame.call)
      child.process.kill()
    case .line, .progress:
      log(PluginLogLine(level: frame.code, isProgress: frame.form == .progress, bytes: frame.message.body))
    case .askSecret:
      let subject = String(decoding: frame.message.body.prefix(4096), as: UTF8.self)
      Task { [socket = child.socket] in
        let secret = await questions.secret(purpose: frame.name, subject: subject)
        socket.queue(
          Frame(form: .secret, call: frame.call, message: PluginMessage(secrets: secret.map { [$0] } ?? [])))
      }
    case .load, .call, .cancel, .close, .secret: throw .garbage("it wrote to the connection of its process")
    }
  }
}

/// The process of a library, which runs this program again, and our end of the socket that it has as descriptor 3.
private struct PluginChild: Sendable {
  let process: PluginProcess
  let socket: FrameSocket
  let errors: ErrorReader

  /// Starts it. Blocks for a few milliseconds.
  init(program: String, kind: PluginKind, plugin: String) throws(PluginFault) {
    let (ours, theirs) = try OwnedDescriptor.socketPair(for: plugin)
    let nothing = try PluginProcess.nothing(plugin: plugin)
    let (errors, words) = try ErrorReader.start(plugin: plugin)
    self.errors = errors
    process = try PluginProcess(
      program: program, arguments: [PluginHostProgram.argument], descriptors: [nothing, nothing, words, theirs],
      environment: PluginProcess.environment(for: kind), plugin: plugin)
    socket = FrameSocket(ours, peerEnd: process.end)
  }

  /// Kills it. A process that it started and that cannot be killed may still hold the other end of the socket.
  func end() {
    process.kill()
    socket.shutDown()
  }
}
