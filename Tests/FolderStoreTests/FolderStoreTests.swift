import FolderStore
import Foundation
import LoadedPlugins
import QuorateContracts
import QuorateTesting
import Testing

/// The store `folder`.
@Suite struct FolderStoreTests {
  private func withFolder(_ body: (URL) async throws -> Void) async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "quorate-store-\(UUID().uuidString)")
    defer { try? FileManager.default.removeItem(at: folder) }
    try await body(folder)
  }

  @Test func `It keeps the contract of stores, in a folder that does not exist yet`() async throws {
    try await withFolder { folder in
      let store = FolderStore(folder.appending(path: "a/b").path)
      try await store.put(PutRequest(name: "first", content: .bytes([1])))
      #expect(await SnapshotStoreConformance(store).violations() == [])
      #expect(try await store.list().map(\.name) == ["first"])
    }
  }

  @Test func `A file that cannot be looked at is an error, and is not left out of the list`() async throws {
    try await withFolder { folder in
      let store = FolderStore(folder.path)
      try await store.put(PutRequest(name: "a.db", content: .bytes([1])))
      try FileManager.default.createSymbolicLink(atPath: folder.path + "/b.db", withDestinationPath: "b.db")
      let error = await #expect(throws: SnapshotStoreError.self) { try await store.list() }
      #expect(error?.what == "cannot look at \(folder.path)/b.db")
    }
  }

  @Test(.enabled(if: LoadedPlugin.isBuilt("folder")), arguments: [false, true])
  func `It also keeps it when loaded from its library`(isolated: Bool) async throws {
    try await withFolder { folder in
      let store = LoadedPlugin.snapshotStore("folder", isolated: isolated, ["address": .string(folder.path)])
      try await store.put(PutRequest(name: "first", content: .bytes([1])))
      #expect(await SnapshotStoreConformance(store).violations() == [])
    }
  }

  @Test func `Its files are for this user alone, and those of interrupted runs are marked`() async throws {
    try await withFolder { folder in
      let store = FolderStore(folder.path)
      let file = try await store.put(PutRequest(name: "a.db", content: .bytes([1, 2])))
      let attributes = try FileManager.default.attributesOfItem(atPath: file.address)
      #expect(attributes[.posixPermissions] as? Int == 0o600)
      try Data([1]).write(to: folder.appending(path: "b.db.partial"))
      try FileManager.default.createDirectory(
        at: folder.appending(path: "folder"), withIntermediateDirectories: false)
      let files = try await store.list().sorted { $0.name < $1.name }
      #expect(files.map(\.name) == ["a.db", "b.db.partial"])
      #expect(files.map(\.isLeftover) == [false, true])
    }
  }

  @Test func `An unreadable folder is reported with its path`() async throws {
    try await withFolder { folder in
      let error = await #expect(throws: SnapshotStoreError.self) { try await FolderStore(folder.path).list() }
      #expect(error?.code == .file && error?.what == "cannot read the folder \(folder.path)")
    }
  }
}
