import QuorateContracts
import QuorateTesting
import Synchronization
import Testing

@testable import QuoratePluginHost

/// How a call ends if several things could end it.
@Suite struct PendingCallsTests {
  /// One call, and what happened to the plugin.
  private final class Attempt: Sendable {
    let pending = PendingCalls(plugin: "acme", canEnd: true)
    let isEnded = Atomic(false)
    let isAnswered = Atomic(false)

    /// Asks, and answers some time after the deadline or before it.
    func run(deadline: Duration, late: Duration) async {
      let channel = PendingCalls.Channel(
        ask: { [self] call in
          let due = ContinuousClock.now + deadline + late
          DetachedThread.start { [self] in
            while ContinuousClock.now < due {}
            pending.answer(call, CarriedReply(status: .ok))
          }
        }, cancel: { _ in }, end: { [self] in isEnded.store(true, ordering: .relaxed) })
      let reply = try? await pending.perform("x", deadline: deadline, channel)
      isAnswered.store(reply != nil, ordering: .relaxed)
    }
  }

  @Test func `A plugin that answered in time is not ended, no matter how close the deadline was`() async {
    var attempts: [Attempt] = []
    for round in 0..<EveryTest.inputs(2000) {
      let attempt = Attempt()
      await attempt.run(deadline: .microseconds(500), late: .microseconds(round % 200))
      attempts.append(attempt)
    }
    // By now, everything that the last attempts began has ended.
    for attempt in attempts.dropLast(10) where attempt.isAnswered.load(ordering: .relaxed) {
      #expect(attempt.pending.fault == nil && !attempt.isEnded.load(ordering: .relaxed))
    }
  }
}
