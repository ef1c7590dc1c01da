internal import ArgumentParser
internal import QuorateBundle

/// `quorate version`.
struct VersionCommand: ParsableCommand {
  static let configuration = CommandConfiguration(commandName: "version", abstract: "Prints the version.")

  func run() { Console(format: .text).result(Product.versionAndCommit) }
}
