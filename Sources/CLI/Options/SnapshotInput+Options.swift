internal import QuorateBackups
internal import QuorateConfiguration
internal import QuorateCore

/// The snapshot that arguments name.
extension SnapshotInput {
  /// Finds out where a snapshot is.
  ///
  /// - Parameters:
  ///   - text: What the user calls it: a path, an address as `quorate snapshot list` prints it, or a name in the store.
  ///   - store: The value of `--store`; nil: nothing.
  ///   - through: The value of `--through`; nil: nothing.
  ///   - configuration: Reads the configuration, which may know how the store is reached.
  static func find(
    _ text: String, in store: String?, through: String?,
    configuration: () -> (spec: ClusterSpec, loaded: LoadedConfiguration)?
  ) throws(RunFailure) -> SnapshotInput {
    let words = try CommandWords.through(through)
    let parts = SnapshotPlace.parts(of: text)
    guard let address = parts?.store ?? store ?? Self.address(for: text, configuration) else {
      return SnapshotInput(path: text, through: words)
    }
    let read = configuration()
    let place = try SnapshotPlace(
      address, configured: read?.spec.snapshotStore, baseFolder: read?.loaded.baseFolder,
      pluginsOf: read.map { ($0.spec, $0.loaded) })
    let name = parts?.name ?? text
    // A name has no slash: with one it is the path that `quorate snapshot list` prints.
    if let folder = place.folder {
      return SnapshotInput(path: name.contains("/") ? name : "\(folder)/\(name)", through: words)
    }
    return SnapshotInput(path: text, through: words, stored: Stored(name, in: place))
  }

  /// The address of the configuration's store, for a name that no file here has.
  private static func address(
    for name: String, _ configuration: () -> (spec: ClusterSpec, loaded: LoadedConfiguration)?
  ) -> String? {
    guard !name.contains("/"), !OperatorFiles().exists(name), let (spec, loaded) = configuration(),
      let address = spec.snapshotStore?.settings["address"].string
    else { return nil }
    return address.contains("://") ? address : OperatorPath.resolved(address, from: loaded.baseFolder)
  }
}
