internal import QuorateConfiguration
internal import QuorateCore

/// Whether a saved plan is the one that a command means.
extension SavedPlan {
  /// - Throws: ``ClusterProblem`` if options name another configuration than its own. They would be ignored.
  package func checkIsMade(from given: ConfigurationReference) throws(ClusterProblem) {
    func name(_ path: String) -> Substring? { path.split(separator: "/").last }
    guard let own = configuration else { return }
    var isOwnFile = [ConfigurationFile.defaultName, ConfigurationFile.standardInput].contains(given.file)
    if !isOwnFile {
      // It may be in another folder by now, so its hosts decide. Without its variables it cannot be read.
      var named = given
      named.environment = own.environment
      let hosts = { (spec: ClusterSpec) in [spec.name] + spec.hosts.map(\.peerURL) }
      isOwnFile =
        PluginFinder().read(named).spec.map { hosts($0) == hosts(plan.spec) }
        ?? (ThisMachine.absolute(given.file) == own.file)
    }
    let hasOwnPlugins = Set(given.pluginFolders.map(name)).isSubset(of: plan.spec.pluginFolders.map(name))
    guard !isOwnFile || !hasOwnPlugins || given.environment != nil && given.environment != own.environment else {
      return
    }
    let failure = RunFailure(
      code: "usage.other-plan", what: "the saved plan is for another configuration",
      why: "it was made from \(own.file)" + (own.environment.map { ", environment \($0)" } ?? ""),
      fix: "check that it is the right plan; it needs no -f, -e or --plugin-dir")
    throw ClusterProblem([failure])
  }

  /// - Throws: ``ClusterProblem`` unless it was saved for this request.
  func checkIsMade(for asked: PlanRequest) throws(ClusterProblem) {
    guard (request ?? .bootstrap) != asked else { return }
    let failure = RunFailure(
      code: "usage.other-plan", what: "the saved plan is for another command",
      why: plan.goal == asked.goal ? "it was made with other arguments" : "it is a plan for \(plan.goal.rawValue)",
      fix: "give --plan to the command that saved it, with the same arguments; `quorate show FILE` prints it")
    throw ClusterProblem([failure])
  }

  /// - Throws: ``ClusterProblem`` if the plan takes programs from another kind of source, or from none.
  package func checkInstalls(from asked: InstallationSpec?) throws(ClusterProblem) {
    guard asked?.source != plan.spec.installation?.source else { return }
    let failure = RunFailure(
      code: "usage.other-plan", what: "the saved plan was made without this --install or --bundle",
      why: "only what it shows is carried out", fix: "leave the option out, or save a new plan with it")
    throw ClusterProblem([failure])
  }

  /// - Throws: ``ClusterProblem`` unless a new plan does the same.
  func checkDoesTheSame(as new: Plan) throws(ClusterProblem) {
    guard let difference = PlanOutline(new).difference(from: PlanOutline(plan)) else { return }
    let failure = RunFailure(
      code: "plan.outdated", what: "the plan is no longer the one that was saved", why: difference,
      fix: "save and review a new one: the same command, with --out instead of --plan")
    throw ClusterProblem([failure])
  }
}
