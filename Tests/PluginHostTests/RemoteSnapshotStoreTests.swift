import Foundation
import QuorateContracts
import QuoratePluginHost
import QuoratePluginMessages
import QuorateTesting
import Testing

/// Snapshot stores from outside.
@Suite(.timeLimit(.minutes(10))) struct RemoteSnapshotStoreTests {
  private func connect(
    _ name: String, _ settings: [String: SettingsValue] = [:], start: @escaping RemotePlugin.Start
  ) -> (store: RemoteSnapshotStore, plugin: RemotePlugin) {
    let setup = PluginSetup(kind: .snapshotStore, settings: .object(settings), baseFolder: "/")
    let plugin = RemotePlugin(name: name, setup: setup, start: start)
    return (RemoteSnapshotStore(plugin), plugin)
  }

  private static let examples = [
    "swift-snapshot-store in this process", "swift-snapshot-store in a child", "python-snapshot-store",
  ]

  @Test(arguments: examples)
  func `The examples keep the contract of snapshot stores`(_ example: String) async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "quorate-store-\(UUID().uuidString)")
    defer { try? FileManager.default.removeItem(at: folder) }
    let name = String(example.prefix { $0 != " " })
    let products = URL(filePath: CompiledPlugin.quorate).deletingLastPathComponent()
    let library = products.appending(path: "lib\(name).so").path
    let program = CompiledPlugin.repository.appending(path: "examples/plugins/\(name)/\(name).py").path
    let address = "\(name)://\(folder.path)/backups"
    let (store, plugin) = connect(name, ["address": .string(address)]) { () throws(PluginFault) -> any PluginCarrier in
      if name.hasPrefix("python") {
        return try await ExecutableCarrier.start(
          executable: PluginFile(path: program), kind: .snapshotStore, hostVersion: "0.1.0",
          program: CompiledPlugin.quorate
        ) { _ in }
      }
      if example.hasSuffix("child") {
        return try await ChildCarrier.start(
          library: library, kind: .snapshotStore, hostVersion: "0.1.0", program: CompiledPlugin.quorate
        ) { _ in }
      }
      return try await InProcessCarrier.start(library: library, kind: .snapshotStore, hostVersion: "0.1.0") { _ in }
    }
    let missing = await #expect(throws: SnapshotStoreError.self) { try await store.list() }
    #expect(missing?.code == .absent)
    let first = try await store.put(PutRequest(name: "first.db", content: .bytes([1, 2, 3])))
    #expect(first == StoredFile(name: "first.db", address: "\(address)/first.db", bytes: 3))
    #expect(await SnapshotStoreConformance(store).violations() == [])
    // The state that an interrupted run leaves.
    try Data([1]).write(to: folder.appending(path: "backups/second.db.partial"))
    let listed = try await store.list().sorted { $0.name < $1.name }
    #expect(listed.map(\.name) == ["first.db", "second.db.partial"] && listed.map(\.isLeftover) == [false, true])
    await plugin.close()
  }

  private func faulty() async throws -> (store: RemoteSnapshotStore, plugin: RemotePlugin) {
    let compiled = try await CompiledPlugin(test: "store")
    return connect("faulty") { () throws(PluginFault) in try await compiled.inChild(as: .snapshotStore) }
  }

  @Test func `From a store's list, only valid file names are shown, and none can control the terminal`() async throws {
    let (store, plugin) = try await faulty()
    #expect(try await store.list() == [StoredFile(name: "a", address: "b c", bytes: 3)])
    await plugin.close()
  }

  @Test func `A store gives the reason for a refusal as a code, and in its own words`() async throws {
    let (store, plugin) = try await faulty()
    let error = await #expect(throws: SnapshotStoreError.self) { try await store.delete("a") }
    #expect(
      error
        == SnapshotStoreError(
          .locked, what: "the store faulty did not delete a", why: "it is kept until 2030", fix: "wait [31m"))
    await plugin.close()
  }

  @Test func `If a store has less of a file than it was given, the file does not count as stored`() async throws {
    let (store, plugin) = try await faulty()
    #expect(try await store.put(PutRequest(name: "a", content: .bytes([1, 2, 3]))).bytes == 3)
    for (name, bytes) in [("a", [1, 2, 3, 4]), ("b", [1, 2, 3])] as [(String, [UInt8])] {
      let error = await #expect(throws: SnapshotStoreError.self) {
        try await store.put(PutRequest(name: name, content: .bytes(bytes)))
      }
      #expect(error?.code == .damaged)
    }
    await plugin.close()
  }

  @Test func `A file is complete when the store has answered, even if it keeps the descriptor open`() async throws {
    let (store, plugin) = try await faulty()
    let reply = try await store.get(GetRequest(name: "a", output: .collected(limit: 4)))
    #expect(reply == GetReply(bytes: 4, output: Array("kept".utf8)))
    for (name, limit) in [("a", 3), ("longer", 9)] {
      let error = await #expect(throws: SnapshotStoreError.self) {
        try await store.get(GetRequest(name: name, output: .collected(limit: limit)))
      }
      #expect(error?.code == .damaged, "\(name)")
    }
    await plugin.close()
  }

  @Test func `A store that crashes ends the call, and is not asked again`() async throws {
    let (store, plugin) = try await faulty()
    let error = await #expect(throws: SnapshotStoreError.self) {
      try await store.put(PutRequest(name: "crash", content: .bytes([1])))
    }
    #expect(error?.why == "the plugin faulty crashed (SIGABRT) in snapshotStore.put")
    let next = await #expect(throws: SnapshotStoreError.self) { try await store.list() }
    #expect(next?.why.hasPrefix("the plugin faulty is no longer running in snapshotStore.list") == true)
    await plugin.close()
  }

  @Test func `An executable that is not a store gets no descriptors`() async throws {
    let script = try await Script(#"any() { ok "{\"version\":1,\"s\":\"$QUORATE_PLUGIN_STREAMS\"}"; }"#)
    let carrier = try await script.start()
    let reply = try await carrier.call("x", PluginMessage(), deadline: .seconds(30))
    #expect(String(decoding: reply.message.body, as: UTF8.self) == #"{"version":1,"s":""}"#)
    let lent = OwnedDescriptor(owning: open("/dev/null", O_RDONLY | O_CLOEXEC))
    let fault = await #expect(throws: PluginFault.self) {
      try await carrier.call("x", PluginMessage(descriptors: [lent]), deadline: .seconds(30))
    }
    #expect(fault?.kind == .notAsked(why: "an executable is given file descriptors only as a store"))
    await carrier.close()
  }

  @Test func `A request for a file is plain JSON, and the content is sent separately`() throws {
    let lent = OwnedDescriptor(owning: open("/dev/null", O_RDONLY | O_CLOEXEC))
    let message = try PluginMessage(PutQuestion(name: "a.db", bytes: 3, content: lent))
    #expect(
      String(decoding: message.body, as: UTF8.self)
        == #"{"bytes":3,"content":{"$descriptor":0},"name":"a.db","version":1}"#)
    #expect(message.descriptors.map(\.number) == [lent.number])
    let body = Array(#"{"version":1,"files":[{"name":"a","address":"a","bytes":-1}]}"#.utf8)
    #expect(throws: MessageFault("the size of a is -1")) {
      let _: StoredFileList = try PluginMessage(body: body).value()
    }
  }
}
