internal import ArgumentParser
internal import QuorateBundle

/// Which clusters a command is about.
struct FleetOptions: ParsableArguments {
  @Argument(
    help: ArgumentHelp(
      "Configuration files and folders. A folder stands for its .yaml and .yml files, and for each cluster.yaml below it.",
      valueName: "path"), completion: .file())
  var paths: [String]

  @Option(
    name: [.customShort("e"), .long], help: "The environment to apply in each file; may be given more than once.")
  var environment: [String] = []

  @Flag(name: .long, help: "Take every environment of each file as a cluster.")
  var allEnvironments = false

  @Option(name: .long, help: ArgumentHelp("How many clusters are looked at at once.", valueName: "count"))
  var parallel = Fleet.defaultParallelism

  // Not the group itself: see `ConfigurationOptions`.
  @Option(name: .long, help: PluginOptions.help) var pluginDir: [String] = []

  func validate() throws {
    try PluginOptions(pluginDir).validate()
    if !(1...256).contains(parallel) { throw ValidationError("--parallel takes 1 to 256, not \(parallel).") }
    if allEnvironments, !environment.isEmpty {
      throw ValidationError("--all-environments and --environment exclude each other.")
    }
  }

  /// Reads the configurations.
  func load() -> Fleet {
    var fleet = Fleet(
      paths: paths, environments: allEnvironments ? .all : .named(environment),
      finder: PluginOptions(pluginDir).finder())
    fleet.parallelism = parallel
    return fleet
  }
}
