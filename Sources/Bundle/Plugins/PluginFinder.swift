internal import Glibc
package import QuorateConfiguration
public import QuorateCore
package import QuoratePluginDirectory
package import QuoratePluginHost
internal import Synchronization

/// Finds plugins: those that are linked in, and those of the folders that are searched (`plugins.d`).
public struct PluginFinder: Sendable {
  /// The plugins that are linked in. One from outside overrides a bundled one with its name, but not one of your own.
  public var linked: [PluginRegistration]
  /// Folders that are searched before all others, absolute.
  public var folders: [String]
  /// The command `quorate`, in whose processes plugins from outside run; nil: there is none, and they are refused.
  public var hostProgram: String?

  /// Whether the folders in the environment are searched; not if they are among ``folders`` already.
  var readsEnvironment = true
  /// What makes another command find the same plugins: empty, or with a blank before it.
  package var arguments = ""
  /// Called before a library is loaded into this process.
  package var preparesProcess: @Sendable () -> Void = {}
  private let cache = Cache()

  /// Makes a finder.
  ///
  /// - Parameter hostProgram: Nil: `quorate` is looked for in `PATH`.
  public init(linked: [PluginRegistration] = BundledPlugins.all, folders: [String] = [], hostProgram: String? = nil) {
    (self.linked, self.folders) = (linked, folders.map(ThisMachine.absolute))
    self.hostProgram =
      hostProgram
      ?? (ThisMachine.variable("PATH") ?? "").split(separator: ":").lazy.map { "\($0)/quorate" }.first {
        $0.hasPrefix("/") && access($0, X_OK) == 0
      }
  }

  /// The options that name a configuration and folders of plugins to another command, each with a blank before it.
  package static func arguments(file: String?, folders: [String]) -> String {
    (file.map { $0 == ConfigurationFile.defaultName ? "" : " -f \(ShellWord.quoted($0))" } ?? "")
      + folders.map { " --plugin-dir \(ShellWord.quoted($0))" }.joined()
  }

  /// The folders, in their order.
  ///
  /// - Parameter configured: Those that the configuration names.
  package func places(configured: [String] = []) -> [PluginPlace] {
    PluginSearchPath(
      options: folders, variable: readsEnvironment ? ThisMachine.variable(PluginSearchPath.variable) : nil,
      configHome: ThisMachine.variable("XDG_CONFIG_HOME"), home: ThisMachine.homeFolder,
      program: hostProgram.flatMap(ThisMachine.resolved)
    ).places(configured: configured)
  }

  /// What was found; each list of folders is searched once.
  ///
  /// - Parameters:
  ///   - configured: The folders that the configuration names.
  ///   - names: The plugins that are named; nil: all. An unknown name means all too, so that the existing ones can be
  ///     listed. If many are installed, only the relevant ones are read.
  package func catalog(configured: [String] = [], names: Set<String>? = nil) -> PluginCatalog {
    let bundled = Set(linked.map(\.descriptor.id))
    // One of a bundled plugin's name comes before it.
    let wanted = names.map { $0.union(bundled) }
    let question = Question(places: places(configured: configured), names: wanted)
    let found = cache.known.withLock { known in
      if let catalog = known[question] { return catalog }
      let catalog = PluginSearch(places: question.places, quarantine: Self.quarantine).catalog(of: wanted)
      known[question] = catalog
      return catalog
    }
    guard let wanted, !wanted.subtracting(bundled).isSubset(of: Set(found.plugins.map(\.name))) else { return found }
    return catalog(configured: configured)
  }

  private struct Question: Hashable {
    var places: [PluginPlace]
    var names: Set<String>?
  }

  private final class Cache: Sendable {
    let known = Mutex<[Question: PluginCatalog]>([:])
  }

  /// Which plugins are not loaded.
  package static var quarantine: Quarantine {
    Quarantine(
      path: ThisMachine.stateFolder.map { $0 + "/quorate/plugin-quarantine.json" },
      lack: "HOME is not set, so there is no folder for it")
  }

  /// Loads plugins.
  ///
  /// - Parameter lock: The lock file; nil: there is none.
  package func loader(lock: String?) -> PluginLoader {
    var loader = PluginLoader(
      hostVersion: Product.version, sums: PluginLoader.Sums(of: lock), quarantine: Self.quarantine)
    loader.arguments = arguments
    loader.preparesProcess = preparesProcess
    loader.program = hostProgram ?? "quorate"
    return loader
  }

  /// The plugins from outside.
  package func outside(
    configured: [String] = [], names: Set<String>? = nil, lock: String? = nil,
    running: RunningPlugins = RunningPlugins(),
    tell: @escaping @Sendable (String, PluginLogLine) -> Void = { _, _ in }
  ) -> OutsidePlugins {
    var outside = OutsidePlugins(
      catalog(configured: configured, names: names), loader: loader(lock: lock), running: running, tell: tell)
    outside.registrations.removeAll { isOwn($0.descriptor.id) }
    outside.refused.removeAll { isOwn($0.id) }
    guard hostProgram == nil else { return outside }
    outside.refused += outside.registrations.map(\.descriptor).map {
      RefusedPlugin(
        id: $0.id, kinds: [$0.kind], why: "it runs in a process of the command `quorate`, which is not in PATH",
        fix: "install Quorate, or set `hostProgram` of the PluginFinder")
    }
    outside.registrations = []
    return outside
  }

  /// Whether a plugin is linked in, and is not one of Quorate's.
  func isOwn(_ name: String) -> Bool {
    linked.contains { $0.descriptor.id == name } && !BundledPlugins.all.contains { $0.descriptor.id == name }
  }

  /// Reads configurations that name these plugins.
  package var configurationLoader: ConfigurationLoader {
    var loader = ConfigurationLoader(
      plugins: [], workingFolder: ThisMachine.workingFolder, homeFolder: ThisMachine.homeFolder)
    loader.offer = { configured, names in
      let outside = outside(configured: configured, names: names)
      let named = catalog(configured: configured, names: names).folders.filter(\.place.origin.isNamed)
      return PluginOffer(
        outside.with(linked).map(\.descriptor), refused: outside.refused,
        folders: named.flatMap { folder in folder.findings.map { (folder.place.path, $0) } })
    }
    return loader
  }

  /// Reads a configuration, and which plugins there are with it.
  ///
  /// - Parameter bytes: What the file is to say; nil: what it says.
  package func read(_ reference: ConfigurationReference, _ bytes: [UInt8]? = nil) -> LoadedConfiguration {
    let (loader, file, environment) = (configurationLoader, reference.file, reference.environment)
    var loaded =
      bytes.map { loader.load(file: file, bytes: $0, environment: environment) }
      ?? loader.load(path: file, environment: environment)
    loaded.spec = loaded.spec.map { completed($0, baseFolder: loaded.baseFolder) }
    return loaded
  }

  /// The specification with the folders and the lock that it was read with.
  func completed(_ spec: ClusterSpec, baseFolder: String) -> ClusterSpec {
    var spec = spec
    // Relative ones were not searched.
    spec.pluginFolders = places(configured: spec.pluginFolders).filter { $0.origin.isNamed }.map(\.path)
      .filter { $0.hasPrefix("/") }
    spec.pluginLock = Self.lock(in: baseFolder).existing
    return spec
  }

  /// The path of a configuration's lock file, and the same path if something exists there. A broken link counts as an
  /// unreadable lock file, not as none: plugins are not loaded unchecked because of it.
  package static func lock(in baseFolder: String) -> (path: String, existing: String?) {
    let path = (baseFolder == "/" ? "" : baseFolder) + "/" + PluginLock.fileName
    var status = stat()
    return (path, lstat(path, &status) == 0 ? path : nil)
  }
}
