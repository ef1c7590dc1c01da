internal import ArgumentParser
internal import Glibc
internal import QuorateBundle
internal import QuorateConfiguration
internal import QuoratePluginDirectory

/// Which plugins a command is about: those that a configuration would find.
struct PluginLookupOptions: ParsableArguments {
  @Option(
    name: [.customShort("f"), .long],
    help:
      "The configuration whose `pluginFolders` and lock file are used. The default is cluster.yaml, if there is one."
  )
  var file: String?

  @Option(name: [.customShort("e"), .long], help: "The environment in the configuration to apply.")
  var environment: String?

  // Not the group itself: see `ConfigurationOptions`.
  @Option(name: .long, help: PluginOptions.help) var pluginDir: [String] = []

  private var plugins: PluginOptions { PluginOptions(pluginDir) }

  func validate() throws { try plugins.validate() }

  /// Looks for them.
  ///
  /// - Throws: The exit status if there is a configuration whose plugin folders cannot be read, after printing the
  ///   reason: otherwise their plugins would silently be missing.
  func look(_ console: Console) throws -> PluginLookup {
    let finder = plugins.finder(of: file)
    let name = file ?? ConfigurationFile.defaultName
    guard file != nil || environment != nil || access(name, F_OK) == 0 else {
      return PluginLookup(finder: finder, configured: [], baseFolder: ThisMachine.workingFolder, loaded: nil)
    }
    let loaded = finder.configurationLoader.load(path: name, environment: environment)
    let isUnknown = environment.map { !loaded.environments.contains($0) } ?? false
    guard loaded.pluginFolderErrors.isEmpty, !isUnknown else {
      ProblemReport(console: console).report(isUnknown ? loaded.findings : loaded.pluginFolderErrors)
      throw ExitStatus.configuration.code
    }
    return PluginLookup(
      finder: finder, configured: loaded.pluginFolders, baseFolder: loaded.baseFolder, loaded: loaded)
  }
}

/// What was found.
struct PluginLookup {
  let finder: PluginFinder
  let configured: [String]
  let baseFolder: String
  /// The configuration; nil: there is none.
  let loaded: LoadedConfiguration?

  var catalog: PluginCatalog { finder.catalog(configured: configured) }

  /// The path of the lock file, even if it does not exist.
  var lockPath: String { PluginFinder.lock(in: baseFolder).path }

  /// The lock file, if there is one.
  var existingLock: String? { PluginFinder.lock(in: baseFolder).existing }

  /// The state of the lock file if nothing was written.
  var lockState: String {
    existingLock.map { "\($0) is as it was" } ?? "no \(PluginLock.fileName) was written"
  }

  /// Loads plugins as a run would.
  var loader: PluginLoader { finder.loader(lock: existingLock) }

  /// What makes another command find the same plugins: empty, or with a blank before it.
  var arguments: String { finder.arguments }

  /// The lock file's content and its faults; nil: there is none.
  var readLock: (lock: PluginLock?, findings: [Finding])? {
    existingLock.flatMap { PluginLock.read($0, arguments: arguments) }
  }

  /// The outside plugin with a name; nil: a bundled plugin has the name.
  ///
  /// - Throws: The exit status if nothing has the name, after printing that.
  func find(_ name: String, _ console: Console) throws -> FoundPlugin? {
    let problems = ProblemReport(console: console)
    guard PluginName.isName(name) else {
      problems.report(
        Finding(
          .error, code: "usage.plugin-name", what: "`\(name)` is not a valid plugin name", why: PluginName.rule,
          fix: "`quorate plugins list` has the names"))
      throw ExitStatus.usage.code
    }
    let catalog = catalog
    if let found = catalog.plugin(name) { return found }
    let bundled = BundledPlugins.all.map(\.descriptor)
    if bundled.contains(where: { $0.id == name }) { return nil }
    let near = NearestName.find(name, among: bundled.map(\.id) + catalog.plugins.map(\.name))
    let folders = finder.places(configured: configured).map(\.path)
    problems.report(
      Finding(
        .error, code: "plugin.unknown", what: "there is no plugin `\(name)`",
        why: "none is bundled, and no manifest is in \(folders.joined(separator: ", "))",
        fix: near.map { "did you mean `\($0)`?" } ?? "name its folder with --plugin-dir"))
    throw ExitStatus.configuration.code
  }

  /// The names of the plugins from outside that the configuration uses, in all its environments and pipelines; and why it
  /// cannot be said of all of them.
  var used: (names: [String], errors: [Finding]) {
    guard let loaded else { return ([], []) }
    var names: Set<String> = []
    var errors = loaded.findings.filter { $0.severity == .error }
    let catalog = catalog
    func add(_ loaded: LoadedConfiguration) {
      guard let spec = loaded.spec else { return }
      var choices: [(kind: PluginKind, choice: PluginChoice?)] = spec.choices.map { ($0.kind, $0.choice) }
      for pipeline in loaded.pipelines {
        for part in pipeline.parts {
          guard case .stage(let stage) = part else { continue }
          choices += [(.certIssuer, stage.issuer), (.transport, stage.transport)]
        }
      }
      // A bundled plugin and one from outside may have one name, as plugins of two kinds.
      for (kind, choice) in choices {
        if let name = choice?.plugin, catalog.plugin(name, as: kind) != nil { names.insert(name) }
      }
    }
    add(loaded)
    for environment in loaded.environments {
      let own = finder.configurationLoader.load(path: path, environment: environment)
      add(own)
      for var finding in own.findings where finding.severity == .error && !loaded.findings.contains(finding) {
        finding.what = "in the environment \(environment), \(finding.what)"
        errors.append(finding)
      }
    }
    return (names.sorted(), errors)
  }

  /// Whether a plugin that is installed needs no sum, since nothing uses it: there is a lock file, and it is not in there.
  func isUnused(_ plugin: FoundPlugin) -> Bool {
    guard let lock = readLock?.lock, lock.plugins[plugin.name] == nil else { return false }
    let used = used
    return used.errors.isEmpty && !used.names.contains(plugin.name)
  }

  /// The configuration's file, as positions name it.
  private var path: String { loaded?.positions[""]?.file ?? ConfigurationFile.defaultName }
}
