import Foundation
import Testing

@testable import QuorateBundle

@Suite struct SavedPlanTests {
  private let plan = Plan(
    goal: .bootstrap,
    spec: ClusterSpec(
      name: "prod", kubernetesVersion: nil, hosts: [], transport: PluginChoice("ssh"), issuer: PluginChoice("openssl"),
      serviceManager: PluginChoice("process"), manifestWriter: PluginChoice("unit-file")),
    token: "prod-1", madeAt: Instant(secondsSinceEpoch: 0), authority: .new, stages: [], findings: [],
    alreadyRight: [:])

  private func withFile(_ body: (String) throws -> Void) throws {
    let file = FileManager.default.temporaryDirectory.appending(path: "quorate-plan-\(UUID().uuidString)").path
    defer { try? FileManager.default.removeItem(atPath: file) }
    try body(file)
  }

  @Test func `A saved plan knows its configuration and the base folder of relative paths`() throws {
    let configuration = ConfigurationReference(
      file: "/srv/prod/etcd.yaml", environment: "eu", pluginFolders: ["/srv/plugins"])
    try withFile { file in
      try SavedPlan(plan, baseFolder: "/srv/prod", configuration: configuration).write(to: file)
      let read = try SavedPlan.read(file)
      #expect(read.baseFolder == "/srv/prod")
      #expect(read.configuration == configuration)
      #expect(read.plan == plan)
    }
  }

  @Test func `The commands advised after a saved plan are for its own cluster`() throws {
    let planned = ConfigurationReference(
      file: "/srv/prod/etcd.yaml", environment: "eu", pluginFolders: ["/srv/plug ins"])
    #expect(planned.seen(from: "/srv/prod").arguments == " -f etcd.yaml -e eu --plugin-dir '/srv/plug ins'")
    #expect(planned.seen(from: "/srv/pro").arguments.hasPrefix(" -f /srv/prod/etcd.yaml "))
    let usual = ConfigurationReference(file: "/cluster.yaml", environment: nil, pluginFolders: [])
    #expect(usual.seen(from: "/").arguments.isEmpty)
  }

  @Test func `A plan that was saved without its folder can still be read`() throws {
    try withFile { file in
      try JSONEncoder().encode(plan).write(to: URL(filePath: file))
      let read = try SavedPlan.read(file)
      #expect(read.baseFolder == nil)
      #expect(read.plan == plan)
    }
  }
}
