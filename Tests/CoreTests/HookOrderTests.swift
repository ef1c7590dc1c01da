import QuorateTesting
import Testing

@testable import QuorateCore

/// Where a pipeline's commands go in the plans of other goals, and which ones an earlier run still owes.
@Suite struct HookOrderTests {
  private let inputs = PlannerInputs()

  private func command(_ name: String) -> PipelineCommand {
    PipelineCommand(name: name, place: .here, arguments: [name])
  }

  private func run(_ name: String) -> Pipeline.Part { .run(command(name)) }

  private func hooked(_ id: Stage.ID) -> Pipeline.Part {
    .stage(SelectedStage(id, beforeEach: [command("drain")], afterEach: [command("fill")], after: [command("over")]))
  }

  /// A plan with these stages on the hosts a, b and c, as the pipeline `p` has it. The host z leaves.
  ///
  /// - Parameter owed: The hosts' lists of owed commands.
  private func plan(
    _ goal: Goal, _ stages: [Stage.ID], on hosts: [String] = ["a", "b"], _ parts: [Pipeline.Part],
    owed: [String: String] = [:]
  ) -> Plan {
    var plan = Planner(inputs.input(isFounded: true)).bootstrap()
    (plan.goal, plan.otherHosts) = (goal, [inputs.host("z")])
    plan.stages = stages.map { id in
      Stage(
        id: id, after: [], rollout: .oneAtATime(gate: GateRule()),
        hosts: hosts.map { HostSteps(host: $0, steps: [.execute(HostCommand(["work"]))]) })
    }
    return plan.selecting(StageSelection(Pipeline(name: "p", goal: goal, parts: parts)), owed: commands(owed))
  }

  private func commands(_ lists: [String: String]) -> OwedCommands {
    let observed = lists.reduce(into: [String: ObservedHost]()) { all, list in
      var answers = ProbeAnswers()
      answers.byKey[inputs.host(list.key).layout.owedCommands] = .file(inputs.seen(list.value + "\n"))
      all[list.key] = ObservedHost(name: list.key, answers: answers)
    }
    return OwedCommands(on: inputs.input().spec.hosts, observed)
  }

  private func names(_ plan: Plan) -> [String] { plan.stages.map(\.id.rawValue) }

  /// Each turn, as `HOST: STEP STEP`.
  private func turns(_ plan: Plan) -> [String] {
    plan.stages.flatMap(\.hosts).map { turn in
      let steps = turn.steps.map { if case .runHere(let command) = $0 { command.name } else { "work" } }
      return "\(turn.host): \(steps.joined(separator: " "))"
    }
  }

  @Test func `Around another goal, the stages that a pipeline does not name are carried out too`() {
    let plan = plan(
      .rotateCA, [.trustBoth, .reissue, .trustNew], [run("first"), hooked(.reissue), run("then"), .health, run("last")])
    #expect(names(plan) == ["run:first", "trust-both", "reissue", "run:over", "trust-new", "run:then", "run:last"])
    #expect(plan.stages.filter(\.followsHealth).map(\.id.rawValue) == ["run:last"])
    #expect(plan.leftOut.isEmpty && !plan.isRefused)
  }

  @Test func `A pipeline that names no stage has them all before health`() {
    let plan = plan(.defragment, [.snapshot, .defragmenting], [run("first"), .health, run("last")])
    #expect(names(plan) == ["run:first", "snapshot", "defrag", "run:last"])
  }

  @Test func `A named stage without work keeps the others in their places`() {
    let plan = plan(
      .rotateCA, [.trustBoth, .trustNew], [hooked(.reissue), run("then"), .stage(SelectedStage(.trustNew))])
    #expect(names(plan) == ["trust-both", "run:then", "trust-new"])
  }

  @Test func `If a plan has another order than its goal, each stage comes once, with its commands`() {
    let plan = plan(.upgrade, [.renewal, .update], on: ["a"], [.stage(SelectedStage(.update)), hooked(.renewal)])
    #expect(turns(plan) == ["a: drain work fill", "operator: over", "a: work"])
  }

  @Test(arguments: [Goal.bootstrap, .upgrade])
  func `Owed commands are run although their stage has no work left`(_ goal: Goal) {
    #expect(plan(goal, [], [hooked(.update)]).isEmpty)
    let plan = plan(goal, [], [hooked(.update)], owed: ["a": "p update after", "b": "p update afterEach"])
    #expect(turns(plan) == ["b: fill", "operator: over"])
  }

  @Test func `A member that is still drained is filled before another one is drained`() {
    let later = plan(.defragment, [.defragmenting], [hooked(.defragmenting)], owed: ["b": "p defrag afterEach"])
    #expect(turns(later) == ["b: fill", "a: drain work fill", "b: drain work fill", "operator: over"])
    #expect(later.stages[1].after.contains(.owed))
    let first = plan(.defragment, [.defragmenting], [hooked(.defragmenting)], owed: ["a": "p defrag afterEach"])
    #expect(turns(first) == ["a: drain work fill", "b: drain work fill", "operator: over"])
  }

  @Test func `A host that is owed the commands of two stages has one turn for both`() {
    let parts = [hooked(.trustBoth), hooked(.trustNew)]
    let plan = plan(.rotateCA, [], parts, owed: ["a": "p trust-both afterEach\np trust-new afterEach"])
    #expect(turns(plan) == ["a: fill fill"])
    #expect(plan.stages.first?.hosts.first?.owes?.count == 2)
  }

  @Test func `A member that has left gets its owed commands, or a warning if it is not known any more`() {
    #expect(turns(plan(.removeMember, [], [hooked(.leaving)], owed: ["a": "p leaving afterEach z"])) == ["z: fill"])
    let gone = plan(.removeMember, [], [hooked(.leaving)], owed: ["a": "p leaving afterEach y"])
    #expect(gone.isEmpty && gone.findings.contains { $0.code == "pipeline.owed" && $0.what.hasSuffix("for y") })
  }

  @Test func `What another pipeline owes is a warning, and is not run`() {
    let owed = ["b": "q update afterEach"]
    #expect(plan(.upgrade, [], [hooked(.update)], owed: owed).isEmpty)
    let findings = commands(owed).findings(on: inputs.input().spec.hosts, besides: nil)
    #expect(findings.map(\.what) == ["the pipeline q has not run `afterEach` of the stage update"])
    #expect(findings.map(\.host) == ["b"])
  }
}
