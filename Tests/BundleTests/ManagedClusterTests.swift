import Foundation
import QuorateBundle
import Synchronization
import Testing

/// A cluster that a program manages itself. What that program does to a running one is shown by `ParityTests`.
@Suite struct ManagedClusterTests {
  private func withConfiguration(also line: String = "", _ body: (URL) async throws -> Void) async throws {
    try await LocalCluster.with(also: line) { try await body($0.folder) }
  }

  @Test func `A configuration with an error is refused before any host is reached, and the error says where it is`()
    async throws
  {
    try await withConfiguration(also: "  adress: 10.0.0.6") { folder in
      let path = folder.appending(path: "cluster.yaml").path
      let problem = #expect(throws: ClusterProblem.self) { try ManagedCluster(configuration: path) }
      #expect(problem?.state == .configurationUnusable)
      #expect(
        problem?.description.contains("\(path):13:3: error: unknown key `adress`") == true,
        "\(String(describing: problem))")
    }
  }

  @Test func `A pipeline that does not exist is refused with the names of those that do`() async throws {
    try await withConfiguration(also: "pipelines: {prepare: [service, files]}") { folder in
      let cluster = try ManagedCluster(configuration: folder.appending(path: "cluster.yaml").path)
      let problem = await #expect(throws: ClusterProblem.self) { try await cluster.carryOut(pipeline: "prepar") }
      #expect(problem?.state == .unchanged)
      #expect(problem?.description.contains("known: bootstrap, prepare") == true, "\(String(describing: problem))")
    }
  }

  @Test func `Only a request that installs programs has a source of them, the one that the configuration names`()
    async throws
  {
    try await withConfiguration(also: "  install: {from: upstream}") { folder in
      let spec = try ManagedCluster(configuration: folder.appending(path: "cluster.yaml").path).spec
      #expect(try ProgramSource.supply(of: spec, for: .bootstrap) != nil)
      #expect(try ProgramSource.supply(of: spec, for: .disarm) == nil)
    }
    try await withConfiguration { folder in
      let spec = try ManagedCluster(configuration: folder.appending(path: "cluster.yaml").path).spec
      #expect(try ProgramSource.supply(of: spec, for: .bootstrap) == nil)
    }
  }

  @Test func `A program gets plugins from plugins.d as the command does`() async throws {
    try await LocalCluster.with { local in
      let example = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../examples/plugins/python-snapshot-store").standardized
      let store = "plugin: python-snapshot-store, with: {address: 'python-snapshot-store://\(local.path("kept"))'}"
      let file = local.path("cluster.yaml")
      try FileManager.default.copyItem(atPath: example.path, toPath: local.path("plugins.d"))
      try String(contentsOfFile: file, encoding: .utf8).replacing(
        "plugin: folder, with: {address: ./store}", with: store
      )
      .write(toFile: file, atomically: false, encoding: .utf8)
      let finder = PluginFinder(folders: [local.path("plugins.d")], hostProgram: LocalCluster.quorate)
      let cluster = try ManagedCluster(configuration: file, finder: finder)
      try await cluster.apply()
      _ = try await cluster.saveSnapshot()
      let kept = try FileManager.default.subpathsOfDirectory(atPath: local.path("kept"))
      #expect(kept.count { $0.hasSuffix(".db") } == 1, "\(kept)")
    }
  }

  @Test func `A plan that was not approved changes nothing`() async throws {
    try await withConfiguration { folder in
      let cluster = try ManagedCluster(configuration: folder.appending(path: "cluster.yaml").path)
      let problem = await #expect(throws: ClusterProblem.self) {
        try await cluster.carryOut(pipeline: "bootstrap") { _ in
        } approve: { _ in
          false
        }
      }
      // If this machine has no etcd, the plan itself is refused.
      #expect(problem?.state == .unchanged)
      let pki = folder.appending(path: "infra0/etc/kubernetes/pki").path
      #expect(!FileManager.default.fileExists(atPath: pki))
    }
  }

  @Test func `A call that is cancelled while it holds the lock ends with CancellationError, and releases it`()
    async throws
  {
    try await LocalCluster.with { local in
      let cluster = try local.managed()
      let second = Mutex<ClusterProblem?>(nil)
      let call = Task {
        try await cluster.carryOut(pipeline: "bootstrap") { _ in
        } approve: { _ in
          let refused = await #expect(throws: ClusterProblem.self) { try await cluster.apply() }
          second.withLock { $0 = refused }
          withUnsafeCurrentTask { $0?.cancel() }
          return true
        }
      }
      await #expect(throws: CancellationError.self) { try await call.value }
      #expect(second.withLock { $0?.findings.map(\.code) } == ["run.locked"])
      #expect(try await cluster.unlock().isEmpty)
    }
  }
}
