internal import Glibc
internal import QuorateContracts
internal import QuoratePluginMessages
internal import Synchronization

extension ExecutableCarrier {
  /// The activity of one process: the calls, and what it was asked.
  final class Connection: Sendable {
    private struct CallLog {
      var asked: [UInt64: String] = [:]
      /// The last calls that were answered, for the name of one that is answered again.
      var answered: [(call: UInt64, function: String)] = []
      /// How many questions of its own wait for an answer.
      var questions = 0
    }

    let pending: PendingCalls
    let writer: LineWriter
    let process: PluginProcess
    let mayStartPrograms: Bool
    private let questions: SecretRequests
    private let callLog = Mutex(CallLog())

    init(
      _ child: ExecutableProcess, plugin: String, kind: PluginKind, mayStartPrograms: Bool,
      secrets: (any SecretSource)?, _ log: @escaping @Sendable (PluginLogLine) -> Void
    ) {
      self.mayStartPrograms = mayStartPrograms
      pending = PendingCalls(plugin: plugin, canEnd: true)
      questions = SecretRequests(source: secrets, kind: kind, pending: pending, log: log)
      writer = LineWriter(child.input, streams: child.streams)
      process = child.process
    }

    /// Calls a function.
    func call(
      _ function: String, _ message: PluginMessage, deadline: Duration?
    ) async throws(PluginFault) -> CarriedReply {
      guard message.descriptors.isEmpty || writer.takesStreams else {
        throw PluginFault(
          plugin: pending.name, call: function,
          .notAsked(why: "an executable is given file descriptors only as a store"))
      }
      if let excess = message.excess { throw PluginFault(plugin: pending.name, call: function, .notAsked(why: excess)) }
      let milliseconds = deadline?.milliseconds ?? 0
      return try await pending.perform(
        function, deadline: deadline,
        PendingCalls.Channel(
          ask: { [self] call in
            callLog.withLock { $0.asked[call] = function }
            if !writer.ask(call, function, message, deadlineMilliseconds: milliseconds) { process.kill() }
          },
          cancel: { [writer] call in writer.cancel(call) }, end: { [process] in process.kill() }))
    }

    /// Reads the executable's output until it exits, and reports why it did. Blocks until then.
    func listen(
      _ output: OwnedDescriptor, _ errors: OwnedDescriptor, _ log: @Sendable (PluginLogLine) -> Void
    ) {
      var lines = LineReader(output, longest: PluginLine.longest)
      var words = LineReader(errors, longest: 65_536)
      var fault: PluginFault.Kind?
      // Whether the fault is an unterminated last line, which may be part of a reply.
      var isTorn = false
      var said = CrashOutput()
      var lineCount = 0
      func show(_ level: UInt32, _ isProgress: Bool, _ bytes: some Collection<UInt8>) {
        lineCount += 1
        if lineCount <= PluginLimits.logLines {
          log(PluginLogLine(level: level, isProgress: isProgress, bytes: bytes))
        } else if lineCount == PluginLimits.logLines + 1 {
          let text = "\(PluginLimits.logLines) lines were written; the others are dropped"
          log(PluginLogLine(level: 2, isProgress: false, bytes: Array(text.utf8)))
        }
      }
      var (isOutputOpen, isErrorOutputOpen) = (true, true)
      // A child may keep both open after its end: then what has already arrived is read, for this long.
      var lastMoment: ContinuousClock.Instant?
      while isOutputOpen || isErrorOutputOpen {
        if let lastMoment, ContinuousClock.now > lastMoment { break }
        var waited = [
          pollfd(fd: isOutputOpen ? lines.number : -1, events: Int16(POLLIN), revents: 0),
          pollfd(fd: isErrorOutputOpen ? words.number : -1, events: Int16(POLLIN), revents: 0),
          pollfd(fd: lastMoment == nil ? process.end?.number ?? -1 : -1, events: Int16(POLLIN), revents: 0),
        ]
        // Standard error may still have lines after standard output has closed.
        let time = lastMoment != nil ? 0 : isOutputOpen ? -1 : Int32(PluginLimits.grace.milliseconds)
        let count = poll(&waited, 3, time)
        if count == 0 { break }
        if waited[2].revents != 0 { lastMoment = ContinuousClock.now + PluginLimits.grace }
        if waited[1].revents != 0 {
          let outcome = words.read { line in
            said.take(line)
            show(1, false, line)
          }
          if outcome == .ended { isErrorOutputOpen = false }
        }
        if waited[0].revents != 0 {
          let isWell = fault == nil
          let outcome = lines.read { line in
            if fault == nil { fault = take(line, show) }
          }
          if outcome == .ended {
            isOutputOpen = false
            isTorn = isWell && fault != nil
          }
          if lines.isTooLong, fault == nil {
            fault = .tooLarge(what: "a line of more than \(PluginLine.longest) bytes", limit: PluginLine.longest)
          }
          // Further output is ignored, but standard error is still read.
          if fault != nil, !isTorn { process.kill() }
        }
      }
      let ending = process.reap(within: isErrorOutputOpen && lastMoment == nil ? .zero : PluginLimits.grace)
      // If it crashed in the middle of a reply, report the crash.
      if isTorn, ending != .exited(0), ending != .killed { fault = nil }
      let kind = fault ?? ending.fault(ifKilled: "it closed its standard output")
      pending.end(PluginFault(plugin: pending.name, kind, said: said.text, mayStartPrograms: mayStartPrograms))
      writer.close()
    }

    /// Takes a line, or returns its fault.
    private func take(
      _ line: UnsafeBufferPointer<UInt8>, _ show: (UInt32, Bool, [UInt8]) -> Void
    ) -> PluginFault.Kind? {
      if line.allSatisfy({ $0 == 32 || $0 == 13 || $0 == 9 }) { return nil }
      do throws(PluginLine.Violation) {
        switch try PluginLine.read(line) {
        case .log(let level, let isProgress, let text): show(level, isProgress, text)
        case .question(let number, let purpose, let subject):
          let open = callLog.withLock { callLog in
            callLog.questions += 1
            return callLog.questions
          }
          guard open + writer.waiting <= PluginLimits.openQuestions else {
            return .tooLarge(what: "questions that wait for an answer", limit: PluginLimits.openQuestions)
          }
          Task { [self] in
            writer.answer(number, await questions.secret(purpose: purpose, subject: subject))
            callLog.withLock { $0.questions -= 1 }
          }
        case .notStarted(let why): return .notLoadable(why: why)
        case .reply(let call, let reply): return answer(call, reply)
        }
        return nil
      } catch { return error.kind }
    }

    private func answer(_ call: UInt64, _ reply: CarriedReply) -> PluginFault.Kind? {
      let (isAsked, earlier) = callLog.withLock { callLog -> (Bool, String?) in
        if let function = callLog.asked.removeValue(forKey: call) {
          callLog.answered.append((call, function))
          if callLog.answered.count > 256 { callLog.answered.removeFirst() }
          return (true, nil)
        }
        return (false, callLog.answered.first { $0.call == call }?.function)
      }
      guard isAsked else {
        let kind: PluginFault.Kind = earlier == nil ? .repliedUnasked : .repliedTwice
        pending.end(PluginFault(plugin: pending.name, call: earlier, kind))
        return kind
      }
      pending.answer(call, reply)
      return nil
    }
  }
}
