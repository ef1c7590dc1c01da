import QuorateBundle
import Testing

@testable import quorate

/// What is reported during a run.
@Suite struct EventReporterTests {
  @Test func `A member whose change was undone is not said to be updated`() {
    let reporter = EventReporter(console: Console(format: .text), journal: nil)
    let finished = ["a", "b"].map { RunEvent.hostFinished(.update, host: $0, steps: 2, seconds: 1) }
    #expect(reporter.lines(for: finished[0]).first?.contains("updated, healthy (2 steps)") == true)
    let told = reporter.lines(for: .takingBack(.update, host: "b", why: "it says nothing"))
    #expect(told.first?.contains("is being rolled back: it says nothing") == true)
    #expect(reporter.lines(for: finished[1]).first?.contains("rolled back, healthy (2 steps)") == true)
    #expect(reporter.lines(for: finished[0]).first?.contains("updated") == true)
  }

  @Test func `A control-plane node is not said to be restarted and healthy, as a member would be`() {
    let reporter = EventReporter(console: Console(format: .text), journal: nil, nodes: ["cp0"])
    func line(_ host: String, _ stage: Stage.ID) -> String {
      reporter.lines(for: .hostFinished(stage, host: host, steps: 1, seconds: 1)).joined()
    }
    #expect(line("infra0", .restoring).contains("restored, healthy (1 step)"))
    #expect(line("cp0", .stopping).contains("cp0        control plane is stopping (1 step)"))
    #expect(!line("cp0", .undoing).contains("as before") && !line("cp0", .trustBoth).contains("healthy"))
  }
}
