import Foundation
import QuorateBundledPlugins
import QuorateContracts

/// The bundled plugins, loaded from outside: libraries and manifests in a user's `plugins.d`. They take precedence
/// over the plugins that are linked in.
enum OutsidePlugins {
  /// Whether the libraries of these plugins were built together with the tests (Tests/LoadedPlugins).
  static func areBuilt(_ names: [String]) -> Bool {
    let chosen = ProcessInfo.processInfo.environment["QUORATE_PLUGIN_LIBRARIES"] ?? ""
    return chosen == "1" || Set(names).isSubset(of: chosen.split(separator: ",").map(String.init))
  }

  /// The rest of each manifest, by plugin: only the settings that the scenarios use.
  private static let manifests = [
    "openssl": "kinds: [issuer]",
    // Processes that the plugin starts inherit its limits, and etcd maps 10 GiB.
    "local":
      "kinds: [transport]\nmayStartPrograms: true\nmayGainPrivileges: true\nlimits: {memoryMiB: 1048576, openFiles: 65536}",
    "ssh": """
    kinds: [transport]
    settings:
      user: {type: login-name}
      identityFile: {type: path}
      become: {type: one-of, words: [none, sudo]}
      agent: {type: boolean}
      knownHosts: {type: path}
    """,
    "process": "kinds: [serviceManager]\nmanifestForm: member-unit",
    "systemd-kubelet": "kinds: [serviceManager]\nmanifestForm: static-pod",
    "unit-file": "kinds: [manifestWriter]\nmanifestForm: member-unit",
    "static-pod": "kinds: [manifestWriter]\nmanifestForm: static-pod",
  ]

  /// The folder in which a user's plugins are looked up.
  static func folder(of someone: Operator) -> URL { someone.folder.appending(path: "home/.config/quorate/plugins.d") }

  /// Installs libraries and manifests there.
  static func install(_ names: [String], for someone: Operator) throws {
    let files = FileManager.default
    let folder = folder(of: someone)
    try files.createDirectory(at: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o755])
    for name in names {
      let library = "libquorate-\(name).so"
      try restore(name, of: someone)
      let version = BundledPlugins.all.first { $0.descriptor.id == name }?.descriptor.version ?? ""
      let text =
        "apiVersion: quorate-plugin/v1\nid: \(name)\nversion: \(version)\nlibrary: \(library)\nabi: 1.1\n"
        + (manifests[name] ?? "") + "\n"
      try Data(text.utf8).write(to: folder.appending(path: "\(name).yaml"))
      try files.setAttributes(
        [.posixPermissions: 0o644], ofItemAtPath: folder.appending(path: "\(name).yaml").path)
    }
  }

  /// Installs a library there.
  static func restore(_ name: String, of someone: Operator) throws {
    let library = "libquorate-\(name).so"
    let target = folder(of: someone).appending(path: library)
    let products = Repository.products
    try FileManager.default.copyItem(at: products.appending(path: library), to: target)
    try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: target.path)
  }

  /// Removes a library. Its manifest stays.
  static func remove(_ name: String, of someone: Operator) throws {
    try FileManager.default.removeItem(at: folder(of: someone).appending(path: "libquorate-\(name).so"))
  }
}
