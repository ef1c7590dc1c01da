import Foundation
import QuorateContracts
import QuoratePluginHost
import QuoratePluginMessages

/// An issuer from a library that was built with the tests, loaded as from `plugins.d`.
enum LoadedIssuer {
  private static let products = URL(filePath: CommandLine.arguments.first ?? "").deletingLastPathComponent()

  /// Loads it.
  ///
  /// - Parameters:
  ///   - name: The plugin's name.
  ///   - isolated: Whether it runs in its own process.
  ///   - settings: The settings under `with:`.
  ///   - folder: Where relative paths start from.
  ///   - log: Receives its messages for people.
  static func make(
    _ name: String, isolated: Bool, settings: [String: SettingsValue], in folder: String,
    log: @escaping @Sendable (PluginLogLine) -> Void = { _ in }
  ) -> RemoteCertIssuer {
    let library = products.appending(path: "libquorate-\(name).so").path
    let setup = PluginSetup(kind: .certIssuer, settings: .object(settings), baseFolder: folder)
    return RemoteCertIssuer(
      RemotePlugin(name: name, setup: setup, deadline: .seconds(120)) { () throws(PluginFault) in
        guard isolated else {
          return try await InProcessCarrier.start(
            library: library, kind: .certIssuer, hostVersion: "0.1.0", log: log)
        }
        return try await ChildCarrier.start(
          library: library, kind: .certIssuer, hostVersion: "0.1.0", program: products.appending(path: "quorate").path,
          log: log)
      })
  }
}
