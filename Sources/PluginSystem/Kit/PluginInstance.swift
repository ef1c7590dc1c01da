internal import CPluginABI
internal import QuorateContracts
internal import QuoratePluginMessages
internal import Synchronization

/// One instance of an exported plugin. Each call runs as a task.
final class PluginInstance: Sendable {
  private let registration: PluginRegistration
  private let host: HostFunctions
  private let work = Mutex(Work())

  private struct Work {
    var tasks: [UInt64: Task<Void, Never>] = [:]
    /// Calls that one thread cancelled while another was still starting them.
    var cancelledEarly: Set<UInt64> = []
  }

  private let handlers = Mutex<[String: Handler]?>(nil)

  init(_ registration: PluginRegistration, host: HostFunctions) {
    self.registration = registration
    self.host = host
  }

  /// Starts handling a request.
  func start(_ call: IncomingCall) {
    work.withLock { work in
      // The task removes this entry when it ends. It needs this lock to do so, so the entry exists by then.
      let task = Task { [self] in
        let (status, message) = await IncomingCall.$current.withValue(call.id) { await answer(call) }
        self.work.withLock { _ = $0.tasks.removeValue(forKey: call.id) }
        host.reply(call.id, status: status, message)
      }
      work.tasks[call.id] = task
      if work.cancelledEarly.remove(call.id) != nil { task.cancel() }
    }
  }

  /// Cancels a call.
  func cancel(_ call: UInt64) {
    work.withLock { work in
      if let task = work.tasks[call] { return task.cancel() }
      // Most of these calls have already ended, and call numbers are never reused.
      if work.cancelledEarly.count >= 1024 { work.cancelledEarly = [] }
      work.cancelledEarly.insert(call)
    }
  }

  private func answer(_ call: IncomingCall) async -> (UInt32, PluginMessage) {
    do throws(Failure) {
      guard let handler = handler(of: call.function) else { return (QUORATE_STATUS_UNKNOWN_FUNCTION, .init()) }
      return (QUORATE_STATUS_OK, try await handler(call.message))
    } catch {
      if Task.isCancelled { return (QUORATE_STATUS_CANCELLED, PluginMessage()) }
      return (QUORATE_STATUS_FAILED, (try? PluginMessage(error)) ?? PluginMessage())
    }
  }

  /// The handler for a request; nil if there is none.
  private func handler(of function: String) -> Handler? {
    let configure = PluginFunction<PluginSetup, NoAnswer>.configure.name
    guard function == configure else { return handlers.withLock { $0 }?[function] }
    return { [self] message throws(Failure) in
      let setup: PluginSetup = try message.question(configure, of: registration.descriptor.id)
      let made: [String: Handler]
      do throws(PluginError) { made = try make(setup) } catch { throw Failure(error) }
      handlers.withLock { $0 = made }
      return try PluginMessage.answer(NoAnswer(), of: registration.descriptor.id)
    }
  }

  /// Creates the plugin and its handlers.
  private func make(_ setup: PluginSetup) throws(PluginError) -> [String: Handler] {
    let context = PluginContext(
      baseFolder: setup.baseFolder, secrets: HostSecrets(host: host), log: { [host] in host.log($0) },
      progress: { [host] in host.progress($0) })
    let id = registration.descriptor.id
    switch registration.make {
    case .certIssuer(let make): return issuerHandlers(try make(setup.settings, context), id)
    case .serviceManager(let make): return serviceManagerHandlers(try make(setup.settings, context), id)
    case .manifestWriter(let make): return manifestWriterHandlers(try make(setup.settings, context), id)
    case .transport(let make): return transportHandlers(try make(setup.settings, context), id)
    case .snapshotStore(let make): return snapshotStoreHandlers(try make(setup.settings, context), id)
    }
  }

}
