import Foundation
import QuorateTesting
import Testing

@testable import QuorateBundle

/// A folder with the configuration of a cluster of one member on this machine, and ports for two more.
struct LocalCluster: Sendable {
  let folder = FileManager.default.temporaryDirectory.appending(path: "quorate-bundle-\(UUID().uuidString.prefix(8))")
  private let ports = LoopbackPorts.free(9)

  /// The command, which is built next to the tests.
  static let quorate = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath().deletingLastPathComponent()
    .appending(path: "quorate").path

  /// Runs a test, and stops the members whatever the outcome.
  static func with(also line: String = "", _ body: (LocalCluster) async throws -> Void) async throws {
    let local = LocalCluster()
    try FileManager.default.createDirectory(at: local.folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: local.folder) }
    let text = """
      apiVersion: quorate/v1
      kind: EtcdCluster
      metadata: {name: trial}
      spec:
        kubernetesVersion: v1.20.2
        allowEvenMembers: true
        transport: {plugin: local}
        serviceManager: {plugin: process}
        manifestWriter: {plugin: unit-file}
        snapshotStore: {plugin: folder, with: {address: ./store}}
        hosts:
          - {name: infra0, address: 127.0.0.1, \(local.entry(0))}
      \(line)
      """
    try text.write(toFile: local.path("cluster.yaml"), atomically: false, encoding: .utf8)
    let stop = #"for q in infra*/etc/kubernetes/quorate; do sh "$PWD/$q/supervise.sh" stop "$PWD/$q/member.unit"; done"#
    var failure: (any Error)?
    do { try await body(local) } catch { failure = error }
    _ = await local.run(["sh", "-c", stop])
    if let failure { throw failure }
  }

  func path(_ name: String) -> String { folder.appending(path: name).path }

  /// A host's keys besides name and address.
  func entry(_ number: Int) -> String {
    let own = ports[(number * 3)...].map(\.self)
    return "root: ./infra\(number), ports: {client: \(own[0]), peer: \(own[1]), metrics: \(own[2])}"
  }

  func managed() throws -> ManagedCluster {
    try ManagedCluster(configuration: path("cluster.yaml"), finder: PluginFinder(hostProgram: Self.quorate))
  }

  func run(_ words: [String]) async -> OperatorCommandResult {
    await .running(
      OperatorCommand(name: "test", arguments: words, variables: ["XDG_STATE_HOME": folder.path], timeoutSeconds: 300),
      in: folder.path)
  }
}
