public import QuoratePlan

/// What reading a configuration gave.
public struct LoadedConfiguration: Sendable {
  /// The cluster; nil when an error is among ``findings``.
  public var spec: ClusterSpec?
  /// Everything that was found, in the order of the text.
  public var findings: [Finding]
  /// The place of each part.
  public var positions: ConfigurationPositions
  /// The environments that the file has, in its order.
  public var environments: [String]
  /// The pipelines under `pipelines`, by name.
  public var pipelines: [Pipeline]
  /// The merged result with the origin of each value; nil when an error is among ``findings``.
  public var effective: EffectiveConfiguration?
  /// The folder that relative paths start from: the configuration file's own, absolute.
  public var baseFolder: String
  /// The folders with plugins from outside that it names (`pluginFolders`), absolute.
  public var pluginFolders: [String] = []
  /// Why its plugin folders are unknown: faults of the whole file, or of `pluginFolders`.
  public var pluginFolderErrors: [Finding] = []
  /// The policy under `spec.upkeep`; nil: there is none.
  public var upkeep: UpkeepPolicy?

  /// Whether the cluster can be worked with.
  public var isUsable: Bool { spec != nil }
}
