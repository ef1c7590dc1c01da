public import QuorateContracts
public import QuoratePluginMessages
internal import Synchronization

/// An external plugin, whatever its kind and wherever it runs: started and configured once, before the first call.
///
/// The adapter for a kind (``RemoteCertIssuer``) needs one line for each requirement of its contract.
public final class RemotePlugin: Sendable {
  /// Starts the plugin.
  public typealias Start = @Sendable () async throws(PluginFault) -> any PluginCarrier

  /// How long a plugin may take for one answer by default.
  public static let answering = Duration.seconds(300)
  /// The timeout for configuring a plugin. One with a longer timeout for answers gets that here too.
  ///
  /// - Parameter deadline: How long it may take for an answer.
  public static func configuring(answering deadline: Duration) -> Duration {
    deadline > answering ? deadline : .seconds(30)
  }

  let name: String
  private let setup: PluginSetup
  /// How long it may take for one answer.
  let deadline: Duration
  private let start: Start
  private let starting = Mutex<Starting?>(nil)

  /// The start, which all calls share.
  private struct Starting {
    var task: Task<Result<any PluginCarrier, PluginError>, Never>
    /// How many calls are waiting for it, or waited until it completed.
    var waiting = 0
  }

  /// Creates a value; starts nothing.
  ///
  /// - Parameters:
  ///   - name: The plugin's name in the configuration, for errors.
  ///   - setup: What it is made with.
  ///   - deadline: How long it may take for one answer.
  ///   - start: Starts it.
  public init(name: String, setup: PluginSetup, deadline: Duration = answering, start: @escaping Start) {
    self.name = name
    self.setup = setup
    self.deadline = deadline
    self.start = start
  }

  /// Calls a function and decodes the reply.
  public func call<Question, Answer>(
    _ function: PluginFunction<Question, Answer>, _ question: Question
  ) async throws(PluginError) -> Answer {
    do throws(CallFailure) { return try await ask(function, question, deadline: deadline) } catch {
      throw error.pluginError(name)
    }
  }

  /// The same; nil if the plugin does not have the function.
  func callIfKnown<Question, Answer>(
    _ function: PluginFunction<Question, Answer>, _ question: Question
  ) async throws(PluginError) -> Answer? {
    do throws(CallFailure) { return try await ask(function, question, deadline: deadline) } catch {
      if case .fault(let fault) = error, fault.kind == .unknownFunction { return nil }
      throw error.pluginError(name)
    }
  }

  /// Why a call failed.
  enum CallFailure: Error {
    /// The plugin cannot be started, or the request cannot be encoded.
    case unusable(PluginError)
    /// The plugin broke the protocol.
    case fault(PluginFault)
    /// The plugin reported an error.
    case said(Failure)

    /// The failure as a ``PluginError``.
    func pluginError(_ name: String) -> PluginError {
      switch self {
      case .unusable(let error): error
      case .fault(let fault): fault.pluginError
      case .said(let failure):
        PluginError(plugin: name, why: failure.why, fix: failure.fix, setting: failure.setting)
      }
    }
  }

  /// Calls a function and decodes the reply, with its own timeout; nil: none.
  func ask<Question, Answer>(
    _ function: PluginFunction<Question, Answer>, _ question: Question, deadline: Duration?
  ) async throws(CallFailure) -> Answer {
    let carrier: any PluginCarrier
    do throws(PluginError) { carrier = try await self.carrier() } catch { throw .unusable(error) }
    return try await Self.ask(carrier, name, function, question, deadline: deadline)
  }

  /// Whether it was started.
  var isStarted: Bool { starting.withLock { $0 != nil } }

  /// Ends the plugin, if it was started.
  public func close() async {
    guard let task = starting.withLock({ $0?.task }), case .success(let carrier) = await task.value else { return }
    await carrier.close()
  }

  private func carrier() async throws(PluginError) -> any PluginCarrier {
    let task = starting.withLock { starting in
      if let task = starting?.task {
        starting?.waiting += 1
        return task
      }
      let task = Task { [name, setup, deadline, start] () -> Result<any PluginCarrier, PluginError> in
        do throws(PluginError) {
          let carrier: any PluginCarrier
          do throws(PluginFault) { carrier = try await start() } catch { throw error.pluginError }
          do throws(CallFailure) {
            _ = try await Self.ask(
              carrier, name, .configure, setup, deadline: Self.configuring(answering: deadline))
          } catch {
            // Let it clean up what it started while it was configured.
            await carrier.close()
            throw error.pluginError(name)
          }
          return .success(carrier)
        } catch { return .failure(error) }
      }
      starting = Starting(task: task, waiting: 1)
      return task
    }
    return try await withTaskCancellationHandler {
      await task.value
    } onCancel: {
      // The last waiting call cancels the start.
      let isWanted = starting.withLock { starting in
        starting?.waiting -= 1
        return starting.map { $0.waiting > 0 } ?? false
      }
      if !isWanted { task.cancel() }
    }.get()
  }

  private static func ask<Question, Answer>(
    _ carrier: any PluginCarrier, _ name: String, _ function: PluginFunction<Question, Answer>, _ question: Question,
    deadline: Duration?
  ) async throws(CallFailure) -> Answer {
    let message: PluginMessage
    do throws(MessageFault) { message = try PluginMessage(question) } catch {
      throw .unusable(
        PluginError(plugin: name, why: "cannot ask \(name) the question \(function.name): \(error.why)"))
    }
    let reply: CarriedReply
    do throws(PluginFault) {
      reply = try await carrier.call(function.name, message, deadline: deadline)
    } catch { throw .fault(error) }
    if reply.status == .unknownFunction {
      throw .fault(PluginFault(plugin: name, call: function.name, .unknownFunction))
    }
    var failure: Failure
    do throws(MessageFault) {
      switch reply.status {
      case .ok: return try reply.message.value()
      case .failed: failure = try reply.message.value()
      case .cancelled, .unknownFunction:
        throw MessageFault("it says that the call was cancelled, but it was not")
      }
    } catch {
      let fault = PluginFault(plugin: name, call: function.name, .garbage(why: error.why))
      carrier.end(fault)
      throw .fault(fault)
    }
    if failure.fix.isEmpty, !carrier.mayStartPrograms, ForbiddenProgram.isBlamed(in: failure.why) {
      failure.fix = ForbiddenProgram.fix
    }
    throw .said(failure)
  }
}
