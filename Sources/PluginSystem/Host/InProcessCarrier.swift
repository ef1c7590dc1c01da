public import QuorateContracts
public import QuoratePluginMessages
internal import Synchronization

/// A plugin in this process, loaded with `dlopen`. If it crashes, so does this process; a hang costs only a thread.
public final class InProcessCarrier: PluginCarrier {
  /// The identity that the plugin reports.
  public let identity: PluginIdentity
  private let instance: PluginInstance
  private let pending: PendingCalls
  private let isClosed = Atomic(false)

  /// Loads a library and makes an instance.
  ///
  /// - Parameters:
  ///   - path: The library's file.
  ///   - kind: The kind to run it as.
  ///   - hostVersion: The version of Quorate.
  ///   - secrets: The source of secrets that the plugin asks for; nil: there are none.
  ///   - log: Receives the plugin's log lines, on any thread.
  public static func start(
    library path: String, kind: PluginKind, hostVersion: String, secrets: (any SecretSource)? = nil,
    log: @escaping @Sendable (PluginLogLine) -> Void
  ) async throws(PluginFault) -> InProcessCarrier {
    try await start(PluginFile(path: path), kind: kind, hostVersion: hostVersion, secrets: secrets, log: log)
  }

  /// Loads a library and makes an instance.
  ///
  /// - Parameters:
  ///   - file: The library.
  ///   - kind: The kind to run it as.
  ///   - hostVersion: The version of Quorate.
  ///   - secrets: The source of secrets that the plugin asks for; nil: there are none.
  ///   - log: Receives the plugin's log lines, on any thread.
  public static func start(
    _ file: PluginFile, kind: PluginKind, hostVersion: String, secrets: (any SecretSource)? = nil,
    log: @escaping @Sendable (PluginLogLine) -> Void
  ) async throws(PluginFault) -> InProcessCarrier {
    try await PluginFault.onThread(of: file.name) { () throws(PluginFault) in
      try InProcessCarrier(file, kind: kind, hostVersion: hostVersion, secrets: secrets, log: log)
    }
  }

  private init(
    _ file: PluginFile, kind: PluginKind, hostVersion: String, secrets: (any SecretSource)?,
    log: @escaping @Sendable (PluginLogLine) -> Void
  ) throws(PluginFault) {
    let library = try PluginLibrary(file, hostVersion: hostVersion)
    identity = library.identity
    let pending = PendingCalls(plugin: library.identity.id, canEnd: false)
    self.pending = pending
    let questions = SecretRequests(source: secrets, kind: kind, pending: pending, log: log)
    instance = try PluginInstance(
      of: library, kind: kind, hostVersion: hostVersion,
      secrets: { purpose, subject in
        guard let awaited = AwaitedSecret() else { return nil }
        Task { awaited.answer(await questions.secret(purpose: purpose, subject: subject)) }
        return awaited.wait()
      }
    ) { event in
      switch event {
      case .reply(let call, let reply): pending.answer(call, reply)
      case .fault(let call, let fault): pending.end(fault, call: call)
      case .line(let level, let isProgress, let text):
        log(PluginLogLine(level: level, isProgress: isProgress, bytes: text))
      }
    }
  }

  /// Calls a function of the plugin.
  public func call(
    _ function: String, _ message: PluginMessage, deadline: Duration?
  ) async throws(PluginFault) -> CarriedReply {
    try await pending.perform(
      function, deadline: deadline,
      PendingCalls.Channel(
        ask: { [instance] in instance.start($0, function, message, deadlineMilliseconds: deadline?.milliseconds ?? 0) },
        cancel: { [instance] call in DetachedThread.start { instance.cancel(call) } },
        end: {}))
  }

  /// Fails all calls.
  public func end(_ fault: PluginFault) { pending.end(fault, call: 0) }

  /// Destroys the instance, once. An instance with a call in progress stays, because nothing can stop it. Waits at most
  /// five seconds.
  public func close() async {
    guard !isClosed.exchange(true, ordering: .relaxed) else { return }
    pending.end(PluginFault(plugin: identity.id, .closed))
    // In its own task, so that a cancelled caller still waits.
    await Task { [instance] in
      let (over, signal) = AsyncStream.makeStream(of: Void.self)
      let isStarted = DetachedThread.start { instance.destroy { signal.finish() } }
      guard isStarted else { return }
      let timer = Task {
        try await Task.sleep(for: PluginLimits.grace)
        signal.finish()
      }
      for await _ in over {}
      timer.cancel()
    }.value
  }
}
