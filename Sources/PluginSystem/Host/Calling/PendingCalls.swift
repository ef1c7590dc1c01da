internal import QuorateContracts
internal import Synchronization

/// A carrier's pending calls. Each completes once: with a reply, a timeout, a cancellation or the plugin's exit.
final class PendingCalls: Sendable {
  /// How to talk to the plugin. None of these blocks.
  struct Channel: Sendable {
    /// Sends a call.
    var ask: @Sendable (_ call: UInt64) -> Void
    /// Cancels a call.
    var cancel: @Sendable (_ call: UInt64) -> Void
    /// Ends the plugin, if that is possible.
    var end: @Sendable () -> Void
  }

  private struct Waiting {
    var function: String
    var channel: Channel
    var continuation: CheckedContinuation<Result<CarriedReply, PluginFault>, Never>
    /// nil: never.
    var deadline: Duration?
    var timer: Task<Void, Never>?
    /// When it was sent, and how long deadlines had been paused until then.
    var since = ContinuousClock.now
    var pausedTime: Duration
    /// Its timer fired while deadlines were paused; it gets a new one when they resume.
    var isPaused = false
    var isCancelled = false
    var isAsked = false
  }

  private struct State {
    var waiting: [UInt64: Waiting] = [:]
    var fault: PluginFault?
    /// How many of the plugin's requests for secrets are pending, and since when.
    var held = 0
    var heldSince = ContinuousClock.now
    /// How long deadlines were paused before that.
    var pausedTime = Duration.zero

    /// How much time a call has left; nil: no limit.
    func left(_ entry: Waiting) -> Duration? {
      let now = ContinuousClock.now
      let pausedTime = pausedTime + (held > 0 ? now - heldSince : .zero) - entry.pausedTime
      return entry.deadline.map { $0 - (now - entry.since - pausedTime) }
    }
  }

  private static let lastCall = Atomic<UInt64>(0)

  /// The plugin's id, or the name of its library while it is loaded.
  private let plugin: Mutex<String>
  private let canEnd: Bool
  private let state = Mutex(State())

  /// Creates an empty table.
  ///
  /// - Parameter canEnd: Whether a plugin can be made to stop.
  init(plugin: String, canEnd: Bool) {
    self.plugin = Mutex(plugin)
    self.canEnd = canEnd
  }

  /// The plugin's name in faults.
  var name: String {
    get { plugin.withLock { $0 } }
    set { plugin.withLock { $0 = newValue } }
  }

  /// Why the plugin accepts no more calls; nil: it does.
  var fault: PluginFault? { state.withLock { $0.fault } }

  /// Sends a call and waits for the reply.
  ///
  /// - Parameter function: The function's name, or ``PluginFault/loading``.
  func perform(_ function: String, deadline: Duration?, _ channel: Channel) async throws(PluginFault) -> CarriedReply {
    let call = Self.lastCall.add(1, ordering: .relaxed).newValue
    let result = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        let refusal: PluginFault? = state.withLock { state in
          if Task.isCancelled { return PluginFault(plugin: name, call: function, .cancelled(stopped: true)) }
          if let fault = state.fault {
            return fault.kind == .closed ? fault : PluginFault(plugin: name, call: function, .ended(because: fault))
          }
          let pausedTime = state.pausedTime + (state.held > 0 ? ContinuousClock.now - state.heldSince : .zero)
          state.waiting[call] = Waiting(
            function: function, channel: channel, continuation: continuation, deadline: deadline, pausedTime: pausedTime
          )
          return nil
        }
        if let refusal { return continuation.resume(returning: .failure(refusal)) }
        if let deadline { setTimer(call, deadline) }
        channel.ask(call)
        let isCancelled = state.withLock { state in
          state.waiting[call]?.isAsked = true
          return state.waiting[call]?.isCancelled == true
        }
        if isCancelled { cancel(call, channel) }
      }
    } onCancel: {
      // Never cancel before the call was sent: the plugin would not know the id.
      let isAsked = state.withLock { state in
        state.waiting[call]?.isCancelled = true
        return state.waiting[call]?.isAsked == true
      }
      if isAsked { cancel(call, channel) }
    }
    return try result.get()
  }

  /// Ends one call with an answer.
  func answer(_ call: UInt64, _ reply: CarriedReply) {
    finish(call) { waiting in
      waiting.isCancelled
        ? .failure(PluginFault(plugin: name, call: waiting.function, .cancelled(stopped: true))) : .success(reply)
    }
  }

  /// Fails all pending and later calls. The first reason wins.
  ///
  /// - Parameter call: The call that caused it; nil: every call gets the fault itself.
  func end(_ fault: PluginFault, call: UInt64? = nil) {
    let (waiting, first) = state.withLock { state in
      if state.fault == nil {
        // A crash does not say which call caused it, so name the pending ones.
        let asked = Set(state.waiting.values.map(\.function)).sorted().joined(separator: ", ")
        var first = fault
        first.call = fault.call ?? (asked.isEmpty ? nil : asked)
        state.fault = first
      }
      defer { state.waiting = [:] }
      return (state.waiting, state.fault ?? fault)
    }
    for (id, entry) in waiting {
      entry.timer?.cancel()
      entry.continuation.resume(returning: .failure(told(first, to: entry, isItself: call == nil || call == id)))
    }
  }

  private func told(_ fault: PluginFault, to entry: Waiting, isItself: Bool) -> PluginFault {
    if fault.kind == .closed { return fault }
    if !isItself {
      let kind: PluginFault.Kind = entry.isCancelled ? .cancelled(stopped: canEnd) : .ended(because: fault)
      return PluginFault(plugin: name, call: entry.function, kind)
    }
    var own = fault
    (own.plugin, own.call) = (name, entry.function)
    return own
  }

  /// Pauses the deadlines: the plugin is waiting for someone. Followed by a ``release()`` for each.
  func hold() {
    state.withLock { state in
      if state.held == 0 { state.heldSince = .now }
      state.held += 1
    }
  }

  /// The plugin no longer waits: the deadlines continue.
  func release() {
    let resumed = state.withLock { state -> [(UInt64, Duration)] in
      state.held -= 1
      guard state.held == 0 else { return [] }
      state.pausedTime += ContinuousClock.now - state.heldSince
      return state.waiting.compactMap { call, entry in
        guard entry.isPaused, let left = state.left(entry) else { return nil }
        return (call, left)
      }
    }
    for (call, left) in resumed { setTimer(call, left) }
  }

  private func cancel(_ call: UInt64, _ channel: Channel) {
    setTimer(call, PluginLimits.grace, afterCancel: true)
    channel.cancel(call)
  }

  /// Times out a call if its deadline has passed.
  private func expire(_ call: UInt64) {
    enum Outcome {
      case over
      case notYet(Duration)
      case expired(Waiting)
    }
    // Decided in one step: either an answer arrived before, and the plugin continues, or the answer comes too late.
    let outcome = state.withLock { state -> Outcome in
      guard let entry = state.waiting[call] else { return .over }
      if !entry.isCancelled {
        guard let left = state.left(entry) else { return .over }
        if state.held > 0 {
          state.waiting[call]?.isPaused = true
          return .over
        }
        if left > .zero { return .notYet(left) }
      }
      state.waiting[call] = nil
      return .expired(entry)
    }
    switch outcome {
    case .over: return
    case .notYet(let left): setTimer(call, left)
    case .expired(let entry):
      let kind: PluginFault.Kind =
        entry.isCancelled
        ? .cancelled(stopped: canEnd) : .deadline(milliseconds: (entry.deadline ?? .zero).milliseconds, stopped: canEnd)
      let fault = PluginFault(plugin: name, call: entry.function, kind)
      end(fault, call: call)
      entry.continuation.resume(returning: .failure(fault))
      entry.channel.end()
    }
  }

  private func finish(_ call: UInt64, _ result: (Waiting) -> Result<CarriedReply, PluginFault>) {
    guard let entry = state.withLock({ $0.waiting.removeValue(forKey: call) }) else { return }
    entry.timer?.cancel()
    entry.continuation.resume(returning: result(entry))
  }

  /// Checks a call's deadline after some time. For a cancelled call, only the grace period counts.
  private func setTimer(_ call: UInt64, _ time: Duration, afterCancel: Bool = false) {
    let timer = Task {
      do { try await Task.sleep(for: time) } catch { return }
      expire(call)
    }
    let unused = state.withLock { state -> Task<Void, Never>? in
      guard let earlier = state.waiting[call], afterCancel || !earlier.isCancelled else { return timer }
      state.waiting[call]?.timer = timer
      state.waiting[call]?.isPaused = false
      return earlier.timer
    }
    unused?.cancel()
  }
}

extension Duration {
  /// Whole milliseconds; 0 if it is negative.
  var milliseconds: UInt64 {
    let (seconds, attoseconds) = components
    return seconds < 0 ? 0 : UInt64(seconds) * 1000 + UInt64(max(attoseconds, 0)) / 1_000_000_000_000_000
  }
}
