import Testing

@testable import QuorateCore

/// Free space on the hosts' disks.
@Suite struct RoomTests {
  /// The output of `df` for the disks with the files and with the data, in KiB.
  private func free(files: Int, data: Int) -> ProbeAnswer {
    let head = "Filesystem 1024-blocks Used Available Capacity Mounted on\n"
    return .command(status: 0, output: Array("\(head)/dev/a 9 9 \(files) 1% /\n\(head)/dev/b 9 9 \(data) 1% /\n".utf8))
  }

  /// - Parameter isDue: Whether certificates are to be replaced on every host.
  private func input(isFounded: Bool, isDue: Bool = false, files: Int = 1 << 20, data: Int) -> PlanInput {
    var input = PlannerInputs().input(isFounded: isFounded)
    for index in input.hosts.indices {
      let layout = input.hosts[index].host.layout
      if isFounded {
        input.hosts[index].observed.answers.byKey[layout.dataFolder + "/member/"] = .folder(["wal"])
        input.hosts[index].observed.answers.byKey[layout.dataFolder + "/member/wal/"] = .folder(["0-0.wal"])
      }
      for pair in input.hosts[index].pairs.indices where isDue {
        input.hosts[index].pairs[pair].renewal = ["expires soon"]
      }
    }
    input.hosts[1].observed.answers.byKey[ObservedHost.freeSpaceProbe] = free(files: files, data: data)
    return input
  }

  private func full(_ plan: Plan) -> [Finding] {
    plan.findings.filter { $0.code == "host.disk" && $0.severity == .error }
  }

  @Test func `Certificates are renewed even if the data's disk is full`() {
    let plan = Planner(input(isFounded: true, isDue: true, data: 0)).renew(RenewalRequest())
    #expect(!plan.isRefused && plan.leftOut.isEmpty, "\(plan.findings)")
    #expect(plan.stages.first?.hosts.map(\.host) == ["a", "b", "c"])
  }

  @Test func `A host without room for certificates is left out, and does not hold up the others`() {
    let plan = Planner(input(isFounded: true, isDue: true, files: 8, data: 1 << 20)).renew(RenewalRequest())
    #expect(!plan.isRefused, "\(plan.findings)")
    #expect(plan.stages.first?.hosts.map(\.host) == ["a", "c"] && plan.leftOut.flatMap(\.hosts) == ["b"])
    #expect(plan.findings.first { $0.code == "host.disk" }?.what.hasPrefix("8 KiB are free") == true)
  }

  @Test func `A healthy member on a full disk does not block changes on other hosts`() {
    var input = input(isFounded: true, data: 0)
    input.hosts[2].pairs[0].renewal = ["expires soon"]
    let plan = Planner(input).bootstrap()
    #expect(!plan.isRefused && plan.steps(for: "b").isEmpty && !plan.steps(for: "c").isEmpty, "\(plan.findings)")
  }

  @Test func `A member is founded only if there is room for its log`() {
    #expect(full(Planner(input(isFounded: false, data: 600 << 10)).bootstrap()).isEmpty)
    let refused = full(Planner(input(isFounded: false, data: 200 << 10)).bootstrap())
    #expect(refused.map(\.host) == ["b"] && refused.first?.what.hasPrefix("200 MiB are free") == true)
  }

  @Test func `Space that a first run's own log took does not end the run with an error`() {
    let spec = PlannerInputs().input().spec
    var seen = ObservedHost(name: "a")
    seen.answers.byKey[ObservedHost.freeSpaceProbe] = free(files: 1 << 20, data: 400 << 10)
    let identity = ClusterIdentity(spec: spec, records: [:], newToken: "t")
    let found = Preflight(spec: spec, observed: ["a": seen], identity: identity).findings
    #expect(found.filter { $0.code == "host.disk" }.map(\.severity) == [.warning])
  }
}
