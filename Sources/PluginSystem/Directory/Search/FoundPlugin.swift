public import QuorateConfiguration
public import QuoratePlan

/// A discovered manifest, valid or not.
public struct FoundPlugin: Sendable {
  /// Whether it can be used.
  public enum State: Sendable {
    /// It can be loaded.
    case usable
    /// Another one of the same name comes before it, at this path.
    case shadowed(by: String)
    /// It broke the protocol while loading, and has not changed since.
    case quarantined(QuarantineEntry)
    /// It may not be used; the findings say why.
    case refused
  }

  /// Its name: what the manifest's file is called.
  public var name: String
  /// Where it was found.
  public var place: PluginPlace
  /// The manifest's path.
  public var path: String
  /// The path with the links to its folder resolved. It is the key in the quarantine.
  public var realPath: String
  /// Whether it can be used.
  public var state: State
  /// The content of the manifest; nil if it cannot be read.
  public var manifest: PluginManifest?
  /// The findings about it.
  public var findings: [Finding]
  /// SHA-256 of the manifest; nil if it cannot be read.
  public var manifestSum: @Sendable () -> String?
  /// Where the parts of the manifest are written.
  public var positions: ConfigurationPositions

  /// Whether the file is not a manifest but a cluster's configuration, which may be next to the plugins that it uses.
  public var isConfiguration = false

  /// Whether this is the first plugin found with its name.
  public var isFirst: Bool { if case .shadowed = state { false } else { true } }

  /// The path of its library or executable, as written in the manifest, from this folder; nil if unknown.
  public var filePath: String? {
    manifest.map { $0.file.path.hasPrefix("/") ? $0.file.path : place.path + "/" + $0.file.path }
  }

  /// Why its library or executable may not be loaded, as far as that is seen without reading it; empty: nothing is wrong.
  public var fileFindings: [Finding] {
    guard let manifest else { return [] }
    do throws(FindingsError) {
      _ = try PluginLoader.file(of: self, manifest)
      return []
    } catch { return error.findings }
  }
}

/// A folder that was searched.
public struct SearchedFolder: Sendable {
  /// The folder.
  public var place: PluginPlace
  /// Whether it is there.
  public var exists: Bool
  /// Whether its manifests were read; not if that is not allowed, or its path is relative.
  public var isRead = true
  /// How many manifests were read in it.
  public var count: Int
  /// What is wrong with it.
  public var findings: [Finding]
}

/// All manifests of all folders.
public struct PluginCatalog: Sendable {
  /// The plugins, in the order of the folders, by name in each.
  public var plugins: [FoundPlugin]
  /// The folders in their order.
  public var folders: [SearchedFolder]

  /// The plugin with a name: the first one found, even if it may not be used. A later one never takes its place: the
  /// user's first choice must not be replaced silently.
  public func plugin(_ name: String) -> FoundPlugin? { plugins.first { $0.name == name && $0.isFirst } }

  /// The same for a plugin of a kind; nil if the name belongs to a bundled one. One whose manifest cannot be read may
  /// be of any kind.
  public func plugin(_ name: String, as kind: PluginKind) -> FoundPlugin? {
    plugin(name).flatMap { $0.manifest?.kinds.contains(kind) ?? true ? $0 : nil }
  }
}
