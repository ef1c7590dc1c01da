import Foundation
import QuoratePlan
import QuoratePluginDirectory
import QuorateTesting
import Testing

/// Snapshot stores that are found by their manifests.
@Suite(.timeLimit(.minutes(10))) struct SnapshotStoreTests {
  private struct NoSecrets: SecretSource {
    func secret(_ request: SecretRequest) async -> SecretBytes? { nil }
  }

  @Test func `A folder's store works like any other`() async throws {
    let folder = try PluginFolder()
    let example = "\(PluginFolder.repository)/examples/plugins/python-snapshot-store/python-snapshot-store"
    try folder.write("python-snapshot-store.yaml", try String(contentsOfFile: example + ".yaml", encoding: .utf8))
    try folder.write(
      "python-snapshot-store.py", try String(contentsOfFile: example + ".py", encoding: .utf8), mode: 0o755)
    let running = RunningPlugins()
    let outside = OutsidePlugins(folder.catalog(), loader: folder.loader(), running: running)
    #expect(outside.refused.isEmpty, "\(outside.refused)")
    guard case .snapshotStore(let make)? = outside.registrations.first?.make else {
      Issue.record("it is not a store")
      return
    }
    // A relative path starts from the configuration's folder.
    let store = try make(
      .object(["address": .string("python-snapshot-store://backups")]),
      PluginContext(baseFolder: folder.root, secrets: NoSecrets()))
    try await store.put(PutRequest(name: "a.db", content: .bytes(Array("a snapshot".utf8))))
    #expect(try String(contentsOfFile: folder.root + "/backups/a.db", encoding: .utf8) == "a snapshot")
    let read = try await store.get(GetRequest(name: "a.db", output: .collected(limit: 99)))
    #expect(read.output == Array("a snapshot".utf8))
    await running.close()
  }

  private func run(_ arguments: String..., in folder: PluginFolder) async -> LocalProgram.Result {
    await LocalProgram.run(
      [
        "env", "--chdir=\(folder.root)", "HOME=\(folder.root)", "XDG_STATE_HOME=\(folder.root)/state",
        "XDG_CONFIG_HOME=\(folder.root)/config", PluginFolder.quorate,
      ] + arguments)
  }

  @Test func `A new store in Python passes unchanged, and the commands for snapshots use it`() async throws {
    let folder = try PluginFolder()
    let made = await run("plugins", "new", "my-store", "--kind", "snapshot-store", "--language", "python", in: folder)
    #expect(made.status == 0, "\(made.errorText)")
    let tried = await run("plugins", "test", "my-store", in: folder)
    #expect(tried.status == 0, "\(tried.text)\(tried.errorText)")
    #expect(tried.text.contains("ok       it conforms to the snapshot store contract"), "\(tried.text)")
    #expect(tried.text.contains("ok       it streams a large file"), "\(tried.text)")
    try folder.write(
      "\(folder.root)/cluster.yaml",
      """
      apiVersion: quorate/v1
      kind: EtcdCluster
      metadata: {name: prod}
      pluginFolders: [my-store]
      spec:
        kubernetesVersion: v1.20.2
        hosts: [{name: infra0, address: 10.0.0.6}]
        snapshotStore: {plugin: my-store}
      """)
    let empty = await run("snapshot", "list", in: folder)
    #expect(empty.status == 0, "\(empty.errorText)")
    #expect(empty.text == "No snapshot of prod is in my-store.\n")
    let absent = await run("snapshot", "list", "--store", "my-store://elsewhere", in: folder)
    #expect(absent.status == 1 && absent.errorText.contains("the store my-store does not list its files"))
    let unknown = await run("snapshot", "list", "--store", "your-store://elsewhere", in: folder)
    #expect(unknown.errorText.contains("there is no store `your-store`"), "\(unknown.errorText)")
  }
}
