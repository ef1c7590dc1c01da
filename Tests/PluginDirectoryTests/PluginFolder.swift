import Foundation
import QuoratePlan
import QuoratePluginDirectory
import QuorateTesting

/// A folder of plugins, with other folders next to it for what a test needs. It is removed when this value is
/// released.
final class PluginFolder: Sendable {
  static let repository = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent().path
  /// The command, built together with the tests.
  static let quorate = URL(filePath: CommandLine.arguments.first ?? "").deletingLastPathComponent()
    .appending(path: "quorate").path

  let root: String
  /// `plugins.d` below the root.
  let path: String

  init() throws {
    root = FileManager.default.temporaryDirectory.appending(path: "quorate-plugins-\(UUID().uuidString)").path
    path = root + "/plugins.d"
    try FileManager.default.createDirectory(
      atPath: path, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o755])
    chmod(root, 0o755)
  }

  deinit { try? FileManager.default.removeItem(atPath: root) }

  /// Writes a file.
  @discardableResult
  func write(_ name: String, _ text: String, mode: mode_t = 0o644) throws -> String {
    let file = name.hasPrefix("/") ? name : path + "/" + name
    try FileManager.default.createDirectory(
      atPath: URL(filePath: file).deletingLastPathComponent().path, withIntermediateDirectories: true,
      attributes: [.posixPermissions: 0o755])
    // Not inherited by programs that other tests start meanwhile: the kernel does not start a file that is open for
    // writing.
    let descriptor = open(file, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, mode)
    let handle = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
    try handle.write(contentsOf: Data(text.utf8))
    try handle.close()
    chmod(file, mode)
    return file
  }

  /// Writes a manifest of an issuer.
  @discardableResult
  func manifest(_ name: String, version: String = "1.0.0", library: String? = nil, more: String = "") throws -> String {
    try write(
      "\(name).yaml",
      """
      apiVersion: quorate-plugin/v1
      id: \(name)
      version: \(version)
      kinds: [issuer]
      library: \(library ?? name + ".so")
      abi: 1.0
      \(more)
      """)
  }

  /// Compiles a C file of the repository to a library in the folder.
  func compile(_ source: String, to name: String, _ more: [String] = []) async throws {
    let result = await LocalProgram.run(
      [
        "cc", "-std=c11", "-fPIC", "-shared", "-fvisibility=hidden", "-Wall", "-Wextra", "-Werror",
        "-I\(Self.repository)/Sources/PluginSystem/ABI/include", "-I\(Self.repository)/Tests/PluginHostTests/Plugins",
        "-o", "\(path)/\(name)", "\(Self.repository)/\(source)",
      ] + more)
    guard result.status == 0 else { throw NotCompiled(description: result.errorText) }
    chmod("\(path)/\(name)", 0o755)
  }

  struct NotCompiled: Error, CustomStringConvertible { let description: String }

  /// The list of plugins that crashed.
  var quarantine: Quarantine { Quarantine(path: root + "/state/quarantine.json") }

  /// The plugins found in it.
  func catalog() -> PluginCatalog {
    PluginSearch(places: [PluginPlace(.option, path)], quarantine: quarantine).catalog()
  }

  /// A loader for its plugins.
  func loader(_ sums: PluginLoader.Sums = .none) -> PluginLoader {
    PluginLoader(hostVersion: "0.1.0", sums: sums, quarantine: quarantine, program: Self.quorate)
  }
}

/// Findings as a reader sees them, with the folder's own path left out.
func lines(_ findings: [Finding], in folder: PluginFolder) -> [String] {
  findings.map { finding in
    let place = finding.position.map { "\($0.description.split(separator: "/").last ?? ""): " } ?? ""
    return (place + finding.what).replacing(folder.path, with: "DIR").replacing(folder.root, with: "ROOT")
  }
}
