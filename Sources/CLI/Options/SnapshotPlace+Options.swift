internal import QuorateBackups
internal import QuorateBundle
internal import QuorateConfiguration
internal import QuorateCore
internal import QuoratePluginDirectory

/// The place that options and configuration name.
extension SnapshotPlace {
  /// The stores from outside that this program has made, which it ends with itself.
  static let running = RunningPlugins()

  /// The folder of a cluster's snapshots on this machine.
  static func ownFolder(of cluster: String) throws(RunFailure) -> String { try workFolder() + "/snapshots/\(cluster)" }

  /// The folder in which snapshots are while they are worked with.
  static func workFolder() throws(RunFailure) -> String {
    guard let state = Environment.stateFolder else {
      throw RunFailure(
        code: "snapshot.file", what: "there is no folder for snapshots", why: "HOME is not set", fix: "set HOME")
    }
    return "\(state)/quorate"
  }

  /// The place that a command names, or else the configuration; the cluster's own folder without either.
  ///
  /// - Parameter named: The value of `--store`: a folder, or `s3://…`; nil: nothing.
  init(_ named: String?, spec: ClusterSpec, loaded: LoadedConfiguration?) throws(RunFailure) {
    guard named != nil || spec.snapshotStore != nil else {
      self.init(folder: try Self.ownFolder(of: spec.name), mayBeMissing: true)
      return
    }
    try self.init(
      named, configured: spec.snapshotStore, baseFolder: loaded?.baseFolder, pluginsOf: (spec, loaded))
  }

  /// Likewise, if there may be no configuration.
  ///
  /// - Parameters:
  ///   - configured: The configuration's store, whose settings hold for another address of the same kind too.
  ///   - baseFolder: The configuration's folder.
  ///   - configuration: What says where plugins from outside are; nil: they are where they are without it.
  init(
    _ named: String?, configured: PluginChoice?, baseFolder: String?,
    pluginsOf configuration: (spec: ClusterSpec, loaded: LoadedConfiguration?)? = nil
  ) throws(RunFailure) {
    var choice = configured
    if let named {
      // It would be the root folder: a variable of a script may be unset.
      guard !named.isEmpty else {
        throw RunFailure(
          code: "usage.store", what: "--store is empty", why: "it says where the snapshots are",
          fix: "name a folder, or s3://BUCKET/FOLDER")
      }
      guard let scheme = Self.scheme(of: named) else {
        self.init(folder: named)
        return
      }
      let settings = configured?.plugin == scheme ? configured?.settings.object : nil
      choice = PluginChoice(
        scheme, settings: .object((settings ?? [:]).merging(["address": .string(named)]) { $1 }))
    }
    let base = baseFolder ?? ConfigurationOptions.workingFolder
    // A folder is written to directly, without a copy elsewhere.
    if choice?.plugin == "folder", let address = choice?.settings["address"].string {
      self.init(folder: OperatorPath.resolved(address, from: base), mayBeMissing: named == nil)
      return
    }
    let (name, settings) = (choice?.plugin ?? "folder", choice?.settings ?? .object([:]))
    let outside = Self.outside(name, configuration)
    let stores = outside.with(BundledPlugins.all).filter { $0.descriptor.kind == .snapshotStore }
    guard case .snapshotStore(let make)? = stores.first(where: { $0.descriptor.id == name })?.make else {
      if let refused = outside.refused.first(where: { $0.id == name }) {
        throw RunFailure(
          code: "plugin.refused", what: "the store \(name) cannot be used", why: refused.why, fix: refused.fix)
      }
      throw RunFailure(
        code: "usage.store", what: "there is no store `\(name)`",
        why: "known are \(stores.map(\.descriptor.id).sorted().joined(separator: ", "))",
        fix: "name a folder, or s3://BUCKET/FOLDER")
    }
    let store: any SnapshotStore
    do throws(PluginError) {
      store = try make(settings, PluginContext(baseFolder: base, secrets: ConnectionOptions.none))
    } catch {
      throw RunFailure(
        code: "plugin.refused", what: "the store \(error.plugin) cannot be used", why: error.why, fix: error.fix)
    }
    self.init(elsewhere: store, address: settings["address"].string ?? name)
  }

  /// The plugins from outside, for a store that is not bundled.
  private static func outside(
    _ name: String, _ configuration: (spec: ClusterSpec, loaded: LoadedConfiguration?)?
  ) -> OutsidePlugins {
    let console = Console(format: .text)
    guard let configuration else {
      return PluginShelf(folders: []).outside(names: [name], running: running) { console.tell($0, $1) }
    }
    return PluginShelf.outside(
      of: configuration.spec, configuration.loaded, and: [PluginChoice(name)], running: running
    ) { console.tell($0, $1) }
  }

  /// The store and the name in an address as `quorate snapshot list` prints it; nil: it is a path of this machine.
  static func parts(of address: String) -> (store: String, name: String)? {
    guard scheme(of: address) != nil, let slash = address.lastIndex(of: "/") else { return nil }
    return (String(address[..<slash]), String(address[address.index(after: slash)...]))
  }

  /// `s3` of `s3://…`; nil: it is a path.
  private static func scheme(of text: String) -> String? {
    guard let end = text.firstRange(of: "://")?.lowerBound else { return nil }
    let name = text[..<end]
    return !name.isEmpty && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }
      ? String(name) : nil
  }
}
