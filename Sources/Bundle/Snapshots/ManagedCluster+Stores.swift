internal import QuorateConfiguration
internal import QuorateBackups
internal import QuoratePluginDirectory

/// Where snapshots are, according to arguments and the configuration.
extension ManagedCluster {
  /// Opens the store that is named, or else the configuration's, or else the cluster's own folder.
  ///
  /// - Parameter named: A folder, or `s3://…`. The settings of the configuration's store hold for another address of the
  ///   same kind too.
  func snapshotPlace(_ named: String?, _ running: RunningPlugins) throws(RunFailure) -> SnapshotPlace {
    var choice = spec.snapshotStore
    if let named {
      // It would be the root folder: a variable of a script may be unset.
      guard !named.isEmpty else {
        throw RunFailure(
          code: "usage.store", what: "--store is empty", why: "it says where the snapshots are",
          fix: "name a folder, or s3://BUCKET/FOLDER")
      }
      guard let scheme = SnapshotReference.scheme(of: named) else { return SnapshotPlace(folder: named) }
      let settings = choice?.plugin == scheme ? choice?.settings.object : nil
      choice = PluginChoice(scheme, settings: .object((settings ?? [:]).merging(["address": .string(named)]) { $1 }))
    }
    guard let choice else {
      return SnapshotPlace(folder: try ThisMachine.snapshotFolder(of: spec.name), mayBeMissing: true)
    }
    let address = choice.settings["address"].string
    // A folder is written to directly, without a copy elsewhere.
    if choice.isFolderStore, let address {
      return SnapshotPlace(folder: OperatorPath.resolved(address, from: baseFolder), mayBeMissing: named == nil)
    }
    return SnapshotPlace(elsewhere: try store(choice, running), address: address ?? choice.plugin)
  }

  private func store(_ choice: PluginChoice, _ running: RunningPlugins) throws(RunFailure) -> any SnapshotStore {
    let name = choice.plugin
    let outside = outsidePlugins(and: [choice], running: running)
    let stores = outside.with(plugins).filter { $0.descriptor.kind == .snapshotStore }
    let refusal = { (why: String, fix: String) in
      RunFailure(code: "plugin.refused", what: "the store \(name) cannot be used", why: why, fix: fix)
    }
    guard case .snapshotStore(let make)? = stores.first(where: { $0.descriptor.id == name })?.make else {
      if let refused = outside.refused.first(where: { $0.id == name }) { throw refusal(refused.why, refused.fix) }
      throw RunFailure(
        code: "usage.store", what: "there is no store `\(name)`",
        why: "known are \(stores.map(\.descriptor.id).sorted().joined(separator: ", "))",
        fix: "name a folder, or s3://BUCKET/FOLDER")
    }
    do { return try make(choice.settings, pluginContext) } catch { throw refusal(error.why, error.fix) }
  }

  /// Finds a snapshot.
  func input(_ snapshot: SnapshotReference, _ running: RunningPlugins) throws(RunFailure) -> SnapshotInput {
    let parts = SnapshotReference.parts(of: snapshot.name)
    let (named, name) = (parts?.store ?? snapshot.store, parts?.name ?? snapshot.name)
    guard named != nil || snapshot.needsStore && spec.snapshotStore != nil else {
      return SnapshotInput(path: snapshot.name, through: snapshot.through)
    }
    let place = try snapshotPlace(named, running)
    guard let folder = place.folder else {
      return SnapshotInput(path: snapshot.name, through: snapshot.through, stored: .init(name, in: place))
    }
    // A name has no slash: with one it is the path that `quorate snapshot list` prints.
    return SnapshotInput(path: name.contains("/") ? name : "\(folder)/\(name)", through: snapshot.through)
  }

  /// - Throws: `RunFailure` if the named store cannot exist. Any other fault of it is reported with the backups' state.
  func backupWatch(store named: String?, _ running: RunningPlugins) throws(RunFailure) -> BackupWatch {
    let place = Result { () throws(RunFailure) in try snapshotPlace(named, running) }
    if case .failure(let error) = place, named != nil, error.subject == .usage { throw error }
    return BackupWatch(of: spec, in: place)
  }

  /// Passes on what happens to snapshots.
  var backupReport: BackupReport {
    { event in
      switch event {
      case .step(let text): emit(.step(text))
      case .note(let text): emit(.note(text))
      case .finding(let finding): warn([finding])
      case .failures(let failures, let now): warn([], failures, now: now)
      }
    }
  }
}

extension PluginChoice {
  /// Whether it is a store that is a folder of this machine.
  package var isFolderStore: Bool { BundledPlugins.all.map(\.descriptor).plugin(plugin, has: .storesInLocalFolder) }
}
