internal import ArgumentParser
internal import QuorateBundle
internal import QuorateConfiguration
internal import Synchronization

/// Which cluster a command is about.
struct ConfigurationOptions: ParsableArguments {
  /// A path, which tells the default from the same name typed out.
  private struct File: ExpressibleByArgument {
    var given: String?
    var defaultValueDescription: String { ConfigurationFile.defaultName }

    init() {}
    init(argument: String) { given = argument }
  }

  @Option(
    name: [.customShort("f"), .customLong("file")], help: ArgumentHelp("The configuration file.", valueName: "file"))
  private var path = File()

  @Option(name: [.customShort("e"), .long], help: "The environment in the file to apply.")
  var environment: String?

  // Not the group itself: in a debug build, the parser checks a group within a group 25 times for each command.
  @Option(name: .long, help: PluginOptions.help) var pluginDir: [String] = []

  var file: String { path.given ?? ConfigurationFile.defaultName }

  /// Where outside plugins are looked for.
  var plugins: PluginOptions { PluginOptions(pluginDir) }

  func validate() throws { try plugins.validate() }

  /// Reads and checks the configuration, and prints its faults.
  ///
  /// - Throws: The exit status for a wrong configuration.
  func load(_ console: Console) throws -> ManagedCluster {
    console.names(reference)
    let finder = plugins.finder(of: file)
    let loaded = finder.read(reference)
    for finding in loaded.findings { ProblemReport(console: console).report(finding) }
    do { return try ManagedCluster(loaded, reference, finder) } catch { throw ExitStatus(error.cause).code }
  }

  /// The cluster for a command about snapshots, which can do without one.
  ///
  /// - Parameter readsDefault: Whether cluster.yaml is read although the user has not named it. Its faults do not count.
  /// - Throws: The exit status for a wrong configuration that the user has named.
  func loadIfAny(_ console: Console, readsDefault: Bool) throws -> ManagedCluster {
    guard !isNamed else { return try load(console) }
    let finder = plugins.finder(of: file)
    let isThere = readsDefault && OperatorFiles().exists(file)
    return (isThere ? try? ManagedCluster(finder.read(reference), reference, finder) : nil)
      ?? ManagedCluster(logins: [], finder: finder)
  }

  /// Whether an option asks for a configuration, so that there must be one.
  var isNamed: Bool { path.given != nil || environment != nil }

  /// The reference, with a full path if the user has named the file.
  var namedReference: ConfigurationReference {
    path.given == ConfigurationFile.defaultName ? reference.absolute : reference
  }

  /// What names the same configuration to another command.
  var arguments: String { reference.arguments }

  var reference: ConfigurationReference {
    ConfigurationReference(file: file, environment: environment, pluginFolders: pluginDir)
  }

  /// The same, as the arguments of a program that starts elsewhere.
  var words: [String] {
    let full = reference.absolute
    return ["--file", full.file] + (full.environment.map { ["--environment", $0] } ?? [])
      + full.pluginFolders.flatMap { ["--plugin-dir", $0] }
  }
}
