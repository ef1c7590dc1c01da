import Testing

@testable import QuorateBundle

/// What is said about the state that an unfinished restore left.
@Suite struct RestoreStateTests {
  private static let stages: [Stage.ID] = [.preparing, .stopping, .restoring, .finishing]

  /// - Parameters:
  ///   - finished: How many of the stages were completed.
  ///   - failing: Whether the next one was begun, and failed on the last host.
  ///   - exchanged: The hosts on which an earlier run had already exchanged the data.
  ///   - planned: The stages of the plan.
  private func text(
    finished: Int, failing: Bool = false, exchanged: [String] = [], planned: [Stage.ID] = stages
  ) throws -> String {
    let address = try #require(IPAddress("10.0.0.6"))
    let hosts = ["infra0", "infra1"].map { HostSpec(name: $0, address: address) }
    let stages = planned.map { id in
      Stage(
        id: id, after: [], rollout: .together,
        hosts: hosts.map { host in
          let swap = Step.execute(HostCommand(["sh", "/restore.sh", "swap", "/var/lib/etcd", "0123abcd"]))
          let swaps = id == .restoring && !exchanged.contains(host.name)
          return HostSteps(host: host.name, steps: swaps ? [swap] : [])
        })
    }
    let plan = Plan(
      goal: .restore,
      spec: ClusterSpec(
        name: "prod", kubernetesVersion: nil, hosts: hosts, transport: PluginChoice("ssh"), issuer: PluginChoice("csr"),
        serviceManager: PluginChoice("process"), manifestWriter: PluginChoice("unit-file")),
      token: "prod-1", madeAt: Instant(secondsSinceEpoch: 0), authority: .new, stages: stages, findings: [],
      alreadyRight: [:])
    var report = RunReport(outcome: failing ? .failed : .interrupted, finished: Array(planned.prefix(finished)))
    for (index, id) in planned.enumerated() {
      report.outcomes[id.rawValue] = index < finished ? "done" : index == finished && failing ? "failed" : "not-begun"
    }
    if failing {
      report.failures = [
        RunFailure(host: "infra1", stage: planned[finished], code: "host.execute", what: "it failed", why: "")
      ]
      report.doneHosts = ["infra0"]
    }
    return RunState(report: report, plan: plan).text
  }

  @Test func `A restore that was stopped after exchanging the data does not call the members stopped`() throws {
    let started = try text(finished: 3)
    #expect(started.contains("the members run on the restored data") && !started.contains("stopped"), "\(started)")
    #expect(started.contains("quorate restore --undo undoes it"), "\(started)")
    let within = try text(finished: 2, failing: true)
    #expect(within.contains("members may be stopped, or already run on the restored data"), "\(within)")
  }

  @Test func `Members are called stopped only if all are, and only by the run that saw it`() throws {
    #expect(try text(finished: 2).contains("; members are stopped, and the old data is kept"))
    #expect(try text(finished: 1, failing: true).contains("; members may be stopped, and the old data is kept"))
    #expect(try text(finished: 1).contains("; this run stopped no member and touched no data"))
    let later = try text(finished: 1, exchanged: ["infra0"])
    #expect(later.contains("; this run stopped no member; infra0 already had the restored data"), "\(later)")
  }

  @Test func `Undoing a restore is not advised after one host has finished it`() throws {
    #expect(try !text(finished: 3, failing: true).contains("--undo"))
    let last = try text(finished: 0, failing: true, planned: [.finishing])
    #expect(last.contains("the members run on the restored data") && !last.contains("--undo"), "\(last)")
  }
}
