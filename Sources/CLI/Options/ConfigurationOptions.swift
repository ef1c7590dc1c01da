internal import ArgumentParser
internal import QuorateBundle
internal import QuorateConfiguration
internal import QuorateCore
internal import Synchronization

/// Which cluster a command is about.
struct ConfigurationOptions: ParsableArguments {
  @Option(name: [.customShort("f"), .long], help: "The configuration file.")
  var file = ConfigurationFile.defaultName

  @Option(name: [.customShort("e"), .long], help: "The environment in the file to apply.")
  var environment: String?

  // Not the group itself: in a debug build, the parser checks a group within a group 25 times for each command.
  @Option(name: .long, help: PluginOptions.help) var pluginDir: [String] = []

  /// Where outside plugins are looked for.
  var plugins: PluginOptions { PluginOptions(pluginDir) }

  func validate() throws { try plugins.validate() }

  /// Reads and checks the configuration, and prints its faults.
  ///
  /// - Throws: The exit status for a wrong configuration.
  func load(_ console: Console) throws -> (spec: ClusterSpec, loaded: LoadedConfiguration) {
    console.names(reference)
    let loaded = read()
    let problems = ProblemReport(console: console)
    for finding in loaded.findings { problems.report(finding) }
    guard let spec = loaded.spec, !loaded.findings.contains(where: { $0.severity == .error }) else {
      throw ExitStatus.configuration.code
    }
    return (spec, loaded)
  }

  /// Likewise, with another version in the place of the configuration's.
  func load(
    _ console: Console, at version: TargetVersion?
  ) throws -> (spec: ClusterSpec, loaded: LoadedConfiguration) {
    let (spec, loaded) = try load(console)
    guard let version else { return (spec, loaded) }
    do { return (try version.applied(to: spec), loaded) } catch {
      ProblemReport(console: console).report(error, now: "nothing was changed on any host")
      throw ExitStatus(of: [error.code]).code
    }
  }

  /// Reads the configuration, and which plugins there are with it.
  ///
  /// - Parameter bytes: What the file is to say; nil: what it says.
  func read(_ bytes: [UInt8]? = nil) -> LoadedConfiguration {
    let shelf = plugins.shelf(of: file)
    let loader = shelf.configurationLoader
    var loaded =
      bytes.map { loader.load(file: file, bytes: $0, environment: environment) }
      ?? loader.load(path: file, environment: environment)
    loaded.spec = loaded.spec.map { shelf.completed($0, baseFolder: loaded.baseFolder) }
    return loaded
  }

  /// The default configuration, for a command that can do without one; nil: there is none, or it is wrong.
  func readDefault() -> (spec: ClusterSpec, loaded: LoadedConfiguration)? {
    guard OperatorFiles().exists(file) else { return nil }
    let loaded = read()
    return loaded.spec.map { ($0, loaded) }
  }

  /// The configuration if the user has named one, for a command that can do without one.
  ///
  /// - Throws: The exit status for a wrong configuration.
  func loadIfNamed(_ console: Console) throws -> (spec: ClusterSpec, loaded: LoadedConfiguration)? {
    file == ConfigurationFile.defaultName ? nil : try load(console)
  }

  /// What messages call the file.
  var title: String { file == ConfigurationFile.standardInput ? "standard input" : file }

  /// What names the same configuration to another command.
  var arguments: String { reference.arguments }

  var reference: ConfigurationReference {
    ConfigurationReference(file: file, environment: environment, pluginFolders: pluginDir)
  }

  /// Likewise to a command that starts elsewhere: with full paths.
  var fullReference: ConfigurationReference {
    ConfigurationReference(
      file: Self.absolute(file), environment: environment, pluginFolders: pluginDir.map(Self.absolute))
  }

  /// The same, as a program's arguments.
  var words: [String] {
    let full = fullReference
    return ["--file", full.file] + (full.environment.map { ["--environment", $0] } ?? [])
      + full.pluginFolders.flatMap { ["--plugin-dir", $0] }
  }

  /// Reads configurations with the plugins that there are without one.
  static var loader: ConfigurationLoader {
    PluginShelf(folders: []).configurationLoader
  }

  /// A path in full: a relative one starts from the current folder. An empty one names nothing, and stays so.
  static func absolute(_ path: String) -> String {
    if path.isEmpty || path.hasPrefix("/") { return path }
    var path = path[...]
    while path.hasPrefix("./") { path = path.dropFirst(2).drop { $0 == "/" } }
    return path.isEmpty || path == "." ? workingFolder : (workingFolder == "/" ? "" : workingFolder) + "/" + path
  }

  static var workingFolder: String { ThisMachine.workingFolder }
}
