/// What a run's later commands may know of its earlier stages.
struct StageOutcomes: Sendable {
  /// A variable in a command's environment.
  typealias Variable = (name: String, value: String)

  /// How each stage ended: `done`, `failed`, `nothing` (the plan had no work for it), `left-out`.
  private(set) var outcomes: [(id: Stage.ID, outcome: String)] = []
  /// What commands wrote, by stage and host.
  private(set) var outputs: [Stage.ID: [String: String]] = [:]

  init(_ report: RunReport) {
    outcomes = report.outcomes.compactMap { name, outcome in Stage.ID(rawValue: name).map { ($0, outcome) } }
    for (name, output) in report.outputs { Stage.ID(rawValue: name).map { outputs[$0] = output } }
  }

  init(of plan: Plan, after earlier: RunReport? = nil) {
    if let earlier {
      self = StageOutcomes(earlier)
      return
    }
    for stage in plan.goal.stages where !plan.stages.contains(where: { $0.id == stage }) {
      let isLeftOut = plan.leftOut.contains { $0.id == stage }
      outcomes.append((stage, isLeftOut ? "left-out" : "nothing"))
    }
  }

  mutating func note(_ outcome: String, of stage: Stage.ID) {
    outcomes.removeAll { $0.id == stage }
    outcomes.append((stage, outcome))
  }

  mutating func note(output: [String: String], of stage: Stage.ID) { outputs[stage] = output }

  /// `QUORATE_STAGE_FILES=done`, `QUORATE_OUTPUT_LEADER=…`: for a command on several hosts, its output on the first
  /// of them.
  func variables(hosts: [HostSpec]) -> [Variable] {
    let stages = outcomes.map { (name: "QUORATE_STAGE_" + Self.word($0.id.rawValue), value: $0.outcome) }
    let places = hosts.map(\.name) + [PipelineCommand.operatorName]
    let written = outputs.compactMap { stage, byHost -> Variable? in
      guard case .command(let name) = stage, let text = places.lazy.compactMap({ byHost[$0] }).first else { return nil }
      return Self.variable(output: text, of: name)
    }
    return (stages + written).sorted { $0.name < $1.name }
  }

  /// What a command wrote, on one line, at most 4 KiB of it.
  static func variable(output: String, of command: String) -> Variable {
    let line = output.split(whereSeparator: \.isNewline).joined(separator: " ").filter { $0 != "\0" }
    return ("QUORATE_OUTPUT_" + word(command), String(decoding: line.utf8.prefix(4096), as: UTF8.self))
  }

  private static func word(_ name: String) -> String {
    String(name.uppercased().map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "_" })
  }
}

extension PipelineCommand {
  /// What runs on the operator's machine after a run, with what its stages and commands have left.
  package func operatorCommand(after report: RunReport?, of spec: ClusterSpec) -> OperatorCommand {
    var command = operatorCommand(of: spec)
    guard let report else { return command }
    for variable in StageOutcomes(report).variables(hosts: spec.hosts) {
      command.variables[variable.name] = variable.value
    }
    return command
  }
}

extension Stage {
  /// The stage with everything known by now in the environment of the user's commands: its own, or those before and
  /// after each host's steps.
  func knowing(_ variables: [StageOutcomes.Variable], of spec: ClusterSpec) -> Stage {
    var stage = self
    for index in hosts.indices {
      let own = command?.step(in: hosts[index].host, of: spec).map { [$0] }
      stage.hosts[index].steps = (own ?? hosts[index].steps).map { $0.knowing(variables) }
    }
    return stage
  }
}

extension Step {
  /// A user's command with more variables in its environment; any other step as it is.
  func knowing(_ variables: [StageOutcomes.Variable]) -> Step {
    switch self {
    case .run(var command) where command.arguments.first == "env":
      // Of two with the same name the last one counts. A program's name has no `=`.
      let place = 1 + command.arguments.dropFirst().prefix { $0.contains("=") }.count
      command.arguments.insert(contentsOf: variables.map { "\($0.name)=\($0.value)" }, at: place)
      return .run(command)
    case .runHere(var command):
      for variable in variables { command.variables[variable.name] = variable.value }
      return .runHere(command)
    default: return self
    }
  }
}
