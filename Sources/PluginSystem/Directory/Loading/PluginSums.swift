internal import QuoratePlan
public import QuoratePluginHost

/// A plugin's current checksums.
public struct PluginSums: Sendable, Hashable {
  /// SHA-256 of the manifest.
  public var manifest: String
  /// SHA-256 of its file.
  public var file: String
}

extension PluginLoader {
  /// Opens a plugin's file, checks it as for loading, and computes its checksums. No plugin code runs.
  ///
  /// - Throws: ``PluginFault`` when it would not be loaded.
  public func sums(of plugin: FoundPlugin) async throws(PluginFault) -> PluginSums {
    try await PluginFault.onThread(of: plugin.name) { () throws(PluginFault) in
      let opened = try open(plugin)
      guard let manifest = plugin.manifestSum(), let file = opened.sha256 else {
        throw PluginFault(plugin: plugin.name, .refused(why: "its files cannot be read", fix: "check the disk"))
      }
      return PluginSums(manifest: manifest, file: file)
    }
  }
}

extension PluginSearch {
  /// Reads the one manifest at a path, whatever the folder's other files are.
  ///
  /// - Parameter path: The manifest's absolute path.
  /// - Returns: What was found; nil if there is no such folder.
  public static func plugin(at path: String) -> FoundPlugin? {
    guard let slash = path.lastIndex(of: "/") else { return nil }
    let folder = slash == path.startIndex ? "/" : String(path[..<slash])
    guard let opened = try? TrustedFolder(folder) else { return nil }
    return read(String(path[path.index(after: slash)...]), in: opened, PluginPlace(.option, folder))
  }

  /// The manifests in a folder, by their absolute paths.
  public static func manifests(in folder: String) -> [String] {
    guard let opened = try? TrustedFolder(folder), let names = try? opened.names() else { return [] }
    return names.filter { name in
      name.hasSuffix(PluginManifest.suffix) && !name.hasPrefix(".")
        && !read(name, in: opened, PluginPlace(.option, folder)).isConfiguration
    }.map { folder + "/" + $0 }
  }
}
