import Foundation
import QuorateContracts
import QuoratePluginHost
import QuoratePluginMessages
import QuorateTesting

/// A plugin made from one C file, in its own folder, which is removed when this value is released.
final class CompiledPlugin: Sendable {
  /// The repository.
  static let repository = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent()
  /// The program that runs plugins in a child.
  static let quorate = URL(filePath: CommandLine.arguments.first ?? "").deletingLastPathComponent()
    .appending(path: "quorate").path

  /// The compiled library, or the program if one was wanted.
  let library: String
  private let folder: URL

  /// Compiles a file.
  ///
  /// - Parameters:
  ///   - source: Its path, below the repository.
  ///   - libraries: The libraries to link with.
  ///   - include: The folder of its header, below the repository.
  ///   - form: What to compile it to; by default a library.
  init(
    _ source: String, libraries: [String] = [], include: String = "Sources/PluginSystem/ABI/include",
    form: [String] = ["-fPIC", "-shared", "-fvisibility=hidden"]
  ) async throws {
    folder = FileManager.default.temporaryDirectory.appending(path: "quorate-plugin-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    library = folder.appending(path: "plugin.so").path
    let include = Self.repository.appending(path: include).path
    let result = await LocalProgram.run(
      [
        "cc", "-std=c11", "-Wall", "-Wextra", "-Werror", "-I\(include)", "-o", library,
        Self.repository.appending(path: source).path,
      ] + form + libraries)
    guard result.status == 0 else { throw NotCompiled(description: result.errorText) }
  }

  /// A plugin from the folder `Plugins`.
  convenience init(test name: String) async throws {
    try await self.init("Tests/PluginHostTests/Plugins/\(name).c")
  }

  deinit { try? FileManager.default.removeItem(at: folder) }

  /// Starts it in a child process.
  func inChild(
    as kind: PluginKind = .certIssuer, limits: ChildCarrier.Limits = .init(), program: String = quorate,
    secrets: (any SecretSource)? = nil, log: @escaping @Sendable (PluginLogLine) -> Void = { _ in }
  ) async throws(PluginFault) -> ChildCarrier {
    try await ChildCarrier.start(
      library: library, kind: kind, hostVersion: "0.1.0", limits: limits, program: program, secrets: secrets, log: log)
  }

  /// Starts it in this process.
  func inProcess(
    as kind: PluginKind = .certIssuer, secrets: (any SecretSource)? = nil,
    log: @escaping @Sendable (PluginLogLine) -> Void = { _ in }
  ) async throws(PluginFault) -> InProcessCarrier {
    try await InProcessCarrier.start(library: library, kind: kind, hostVersion: "0.1.0", secrets: secrets, log: log)
  }

  /// A program that starts `quorate` like a kernel without system call filters.
  static func withoutFilters() async throws -> CompiledPlugin {
    try await CompiledPlugin(
      "Tests/PluginHostTests/Plugins/without-filter.c", form: ["-DPROGRAM=\"\(quorate)\""])
  }

  /// An issuer that uses the plugin through a carrier.
  static func issuer(
    _ name: String, deadline: Duration = .seconds(60), start: @escaping RemotePlugin.Start
  ) -> RemoteCertIssuer {
    RemoteCertIssuer(
      RemotePlugin(
        name: name, setup: PluginSetup(kind: .certIssuer, settings: .object([:]), baseFolder: "/"), deadline: deadline,
        start: start))
  }

  struct NotCompiled: Error, CustomStringConvertible { let description: String }
}
