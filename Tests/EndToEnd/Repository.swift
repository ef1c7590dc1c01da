import Foundation

/// Paths that the scenarios use.
enum Repository {
  /// The package's root folder.
  static let folder = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent()

  /// The folder of what was built together with the tests.
  static let products = URL(filePath: CommandLine.arguments.first ?? "").deletingLastPathComponent()

  /// The command under test. `QUORATE` names another one, such as an installed package's.
  static let quorate = ProcessInfo.processInfo.environment["QUORATE"] ?? products.appending(path: "quorate").path
}
