internal import ArgumentParser
internal import QuorateConfiguration
internal import QuorateBundle

/// The part of a pipeline, and of the hosts, to run.
struct StageOptions: ParsableArguments {
  @Option(name: .long, help: "Only these parts, by name, separated by commas (run:NAME for a command).")
  var only: String?

  @Option(name: .long, help: "This part and those after it.")
  var from: String?

  @Option(name: .long, help: "Not these parts, separated by commas.")
  var skip: String?

  @Option(
    name: .long, parsing: .upToNextOption,
    help: ArgumentHelp("Only on these hosts, separated by spaces or commas.", valueName: "host"))
  var hosts: [String] = []

  /// Whether nothing is left out.
  var isWhole: Bool { only == nil && from == nil && skip == nil && hosts.isEmpty }

  /// The selection of a pipeline.
  func selection(of name: String, in cluster: ManagedCluster) throws(ClusterProblem) -> StageSelection {
    let hosts = hosts.isEmpty ? nil : hosts.joined(separator: ",")
    for (option, value) in [("--only", only), ("--from", from), ("--skip", skip), ("--hosts", hosts)]
    where value != nil && Self.list(value).isEmpty {
      let failure = RunFailure(
        code: "usage.empty", what: "\(option) is empty", why: "an empty list would choose everything, or nothing",
        fix: "name what is meant, or leave \(option) out")
      throw ClusterProblem([failure], now: ClusterProblem.nothingDone)
    }
    return try cluster.selection(
      of: name, only: Self.list(only), from: from, skip: Self.list(skip), hosts: hosts.map(Self.list))
  }

  private static func list(_ text: String?) -> [String] { text?.partsBetweenCommas ?? [] }
}
