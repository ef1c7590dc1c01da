public import QuoratePlan

/// A plugin from outside that is there and cannot be used.
public struct RefusedPlugin: Sendable, Hashable {
  /// Its name.
  public var id: String
  /// The kinds that it would have; empty: unknown.
  public var kinds: [PluginKind]
  /// Why not, in a sentence without a full stop.
  public var why: String
  /// What the user can do about it.
  public var fix: String

  /// Makes a value.
  public init(id: String, kinds: [PluginKind] = [], why: String, fix: String) {
    self.id = id
    self.kinds = kinds
    self.why = why
    self.fix = fix
  }
}

/// The plugins that a configuration may name.
public struct PluginOffer: Sendable {
  /// Those that can be used.
  public var descriptors: [PluginDescriptor]
  /// Those that cannot.
  public var refused: [RefusedPlugin]
  /// The faults of folders that were named explicitly; those of the configuration by their path.
  public var folders: [(path: String, finding: Finding)]

  /// Makes a value.
  public init(
    _ descriptors: [PluginDescriptor], refused: [RefusedPlugin] = [], folders: [(path: String, finding: Finding)] = []
  ) {
    self.descriptors = descriptors
    self.refused = refused
    self.folders = folders
  }
}
