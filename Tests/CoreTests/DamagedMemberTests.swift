import Testing

@testable import QuorateCore

/// Members that cannot read their data, in a plan with changes.
@Suite struct DamagedMemberTests {
  private static let diagnosis = MemberDiagnosis(
    logs: [HostCommand(["echo", "panic: failed to open database: invalid database"])],
    failure: HostCommand(["echo", "etcd ended with status 2"]))

  /// Reports for every member that it does not start, and why.
  private struct Manager: ServiceManager {
    func probes(for member: MemberContext) async throws(PluginError) -> [Probe] { [] }
    func service(for member: MemberContext, answers: ProbeAnswers) async throws(PluginError) -> ServiceReply {
      ServiceReply(diagnosis: DamagedMemberTests.diagnosis)
    }
  }

  @Test func `If damaged data stops a start, the error names the command that rebuilds the member`() async throws {
    try await TemporaryFolder.with { folder in
      let trial = try TrialRun(in: folder)
      var plan = trial.execution.plan
      plan.diagnoses = ["infra1": Self.diagnosis]
      // So the other members are not asked for their state.
      plan.spec.hosts = []
      let execution = PlanExecution(
        plan: plan, settings: trial.execution.settings, sessions: trial.execution.sessions, stop: StopSignal())
      func fix(in stage: Stage.ID) async -> String? {
        let wait = Step.awaitHealth(
          endpoint: NetworkEndpoint(address: .loopbackV4, port: 1), seconds: 600, restarted: false)
        let result = await execution.runSteps(of: HostSteps(host: "infra1", steps: [wait]), stage, SlotValues())
        guard case .failure(let failure) = result else { return nil }
        #expect(failure.why.contains("etcd ended with status 2; its log says: failed to open database"))
        return failure.fix
      }
      #expect(await fix(in: .update)?.contains("quorate member rebuild infra1") == true)
      // After a restore, the other members do not have this data yet, so a rebuild would not help.
      #expect(await fix(in: .restoring)?.contains("rebuild") == false)
    }
  }

  @Test func `The error of a failed start does not point to a log that says nothing`() async throws {
    try await TemporaryFolder.with { folder in
      let trial = try TrialRun(in: folder)
      var plan = trial.execution.plan
      plan.diagnoses = [
        "infra1": MemberDiagnosis(
          logs: [HostCommand(["true"])], failure: HostCommand(["echo", "the container runtime cannot start it"]))
      ]
      let execution = PlanExecution(
        plan: plan, settings: trial.execution.settings, sessions: trial.execution.sessions, stop: StopSignal())
      let wait = Step.awaitHealth(
        endpoint: NetworkEndpoint(address: .loopbackV4, port: 1), seconds: 600, restarted: false)
      let result = await execution.runSteps(of: HostSteps(host: "infra1", steps: [wait]), .update, SlotValues())
      guard case .failure(let failure) = result else {
        Issue.record("it did not fail")
        return
      }
      #expect(failure.why.hasSuffix("the member does not come up: the container runtime cannot start it"))
      #expect(failure.fix.hasPrefix("no log gives a reason: check the host itself"))
    }
  }

  @Test func `A plan with changes says first which members cannot read their data`() async throws {
    try await TemporaryFolder.with { folder in
      let trial = try TrialRun(in: folder)
      var settings = trial.execution.settings
      settings.plugins.serviceManager = Manager()
      let run = ClusterRun(settings)
      #expect(await run.connect().isEmpty)
      var observed: [String: ObservedHost] = [:]
      for host in settings.spec.hosts {
        var seen = ObservedHost(name: host.name)
        // Missing data is reported in another way.
        if host.name != "infra0" { seen.answers.holdData(host.layout) }
        observed[host.name] = seen
      }
      let survey = ClusterSurvey(observed: observed, failures: [])
      // A member that joins again gets new data from the plan anyway.
      var plan = trial.execution.plan
      let joining = HostSteps(host: "infra1", steps: [])
      plan.stages = [Stage(id: .joining, after: [], rollout: .together, hosts: [joining])]
      let findings = await run.damagedMembers(in: survey, before: plan)
      #expect(findings.map(\.host) == ["infra2"] && findings.map(\.severity) == [.warning])
      #expect(findings.first?.why == "etcd ended with status 2: failed to open database: invalid database")
      #expect(findings.first?.fix.contains("quorate member rebuild infra2") == true)
      plan.stages = []
      plan.goal = .restore
      #expect(await run.damagedMembers(in: survey, before: plan).isEmpty)
      await run.close()
    }
  }

  @Test func `Rebuilding a member is not advised before the others are a quorum`() {
    let broken = MemberTrouble(failure: "etcd ended with status 2", reason: "failed to open database: invalid database")
    func fixes(_ states: [ObservedClusters.State], damaged: [String]) -> [String] {
      let trouble = Dictionary(uniqueKeysWithValues: damaged.map { ($0, broken) })
      return ClusterHealth(ObservedClusters(states: states).observation, trouble: trouble).damage(trouble).map(\.fix)
    }
    let rebuild = "quorate member rebuild infra2 gives it the others' data, and keeps its own in another folder"
    #expect(fixes([.healthy, .healthy, .unreachable], damaged: ["infra2"]) == [rebuild])
    #expect(
      fixes([.unhealthy, .unreachable, .unreachable], damaged: ["infra2"]) == [
        "when the other members serve: \(rebuild)"
      ])
    let lost = fixes([.unhealthy, .unreachable, .unreachable], damaged: ["infra1", "infra2"])
    #expect(lost.contains { $0.contains("quorate restore") } && !lost.contains { $0.contains("rebuild") })
  }
}
