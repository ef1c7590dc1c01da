import QuorateBundle
import Testing

@testable import quorate

/// How a plan shows a pipeline's commands on the operator's machine.
@Suite struct OperatorCommandTextTests {
  private func plan() throws -> Plan {
    let host = HostSpec(name: "infra0", address: try #require(IPAddress("10.0.0.6")))
    let spec = ClusterSpec(
      name: "prod", kubernetesVersion: nil, hosts: [host], transport: PluginChoice("ssh"),
      issuer: PluginChoice("openssl"), serviceManager: PluginChoice("process"),
      manifestWriter: PluginChoice("unit-file"))
    var plan = Plan(
      goal: .bootstrap, spec: spec, token: "prod-1", madeAt: Instant(secondsSinceEpoch: 0), authority: .new,
      stages: [
        Stage(
          id: .update, after: [], rollout: .together,
          hosts: [HostSteps(host: "infra0", steps: [.makeFolder(path: "/x", mode: 0o755, owner: nil)])])
      ], findings: [], alreadyRight: [:])
    let hook = { PipelineCommand(name: $0, place: .here, arguments: [$0, "etcd"]) }
    plan = plan.selecting(
      StageSelection(
        Pipeline(
          name: "p", goal: .bootstrap,
          parts: [.run(hook("open-ticket")), .stage(SelectedStage(.update, beforeEach: [hook("drain")]))])))
    return plan
  }

  @Test func `They have their own section, and appear among a host's steps at its turn`() throws {
    let text = PlanText(plan: try plan(), console: Console(format: .text), showsDifferences: false).lines()
      .joined(separator: "\n")
    for part in [
      "operator  this machine\n  run:open-ticket > run `open-ticket etcd`\n",
      "infra0  10.0.0.6\n  update     > run `drain etcd` on the operator's machine\n             + /x/",
      "\n  run:open-ticket on the operator's machine\n",
      "Plan: 1 to add, 0 to change, 0 certificates to issue, on 1 of 1 host.",
    ] {
      #expect(text.contains(part), "\(part)\n\(text)")
    }
  }
}
