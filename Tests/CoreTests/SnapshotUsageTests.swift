import QuorateTesting
import SnapshotMaker
import Testing

@testable import QuorateCore
@testable import QuorateEtcdAPI

/// What fills a snapshot, from the bytes of its file.
@Suite struct SnapshotUsageTests {
  /// - Parameter capacity: How many bytes may stay in memory.
  private func usage(
    capacity: Int = 32 << 20, prefix: String = "/registry", _ fill: @escaping (inout SnapshotMaker) throws -> Void
  ) async throws -> SnapshotUsage {
    try await TemporaryFolder.with { folder in
      var maker = try SnapshotMaker("\(folder.path)/db")
      try fill(&maker)
      try await maker.finish()
      let (bytes, reader) = (try folder.read("db"), SnapshotReader())
      bytes.withUnsafeBytes { reader.take($0) }
      let contents = try reader.finish()
      var revisions = SnapshotRevisions(try reader.keyPages())
      var collector = KeyCollector(in: folder.path, digest: nil, capacity: capacity)
      try bytes.withUnsafeBytes { try revisions.take($0) { collector.add($0) } }
      return try SnapshotUsage(of: try collector.finish(), named: ObjectKeys(prefix: prefix), contents)
    }
  }

  /// Each as its name, keys, live bytes, history and changes.
  private func lines(_ shares: [SnapshotUsage.Share]) -> [String] {
    shares.map { "\($0.name): \($0.keys) \($0.liveBytes) \($0.historyBytes) \($0.changes)" }
  }

  @Test(arguments: [32 << 20, 150])
  func `Live bytes and history add up by kind and namespace, however few keys fit into memory`(capacity: Int)
    async throws
  {
    let usage = try await usage(capacity: capacity) { maker in
      func put(_ key: String, size: Int) throws {
        try maker.put(key, [UInt8](repeating: 7, count: size - key.utf8.count))
      }
      try put("/registry/configmaps/shop/prices", size: 999_000)
      try maker.endPage(isFree: true)
      for round in 1...3 {
        try put("/registry/configmaps/shop/prices", size: round * 1000)
        try put("/registry/minions/node-1", size: 100)
      }
      try put("/registry/configmaps/bank/rates", size: 5000)
      try put("/registry/cert-manager.io/certificates/shop/web", size: 400)
      // Its deletion takes the 23 bytes of its key.
      try put("/registry/pods/shop/web", size: 700)
      try maker.delete("/registry/pods/shop/web")
      try put("/calico/ipam/block", size: 60)
      try put("compact_rev_key", size: 20)
      try maker.raiseRevision(by: 1000)
    }
    #expect(lines([usage.total]) == [": 6 8580 3923 12"])
    #expect(usage.freeBytes == usage.fileBytes - 12_503 && usage.freeBytes > 999_000)
    #expect(
      lines(usage.kinds) == [
        "configmaps: 2 8000 3000 4", "pods: 0 0 723 2", "certificates.cert-manager.io: 1 400 0 1", "nodes: 1 100 200 3",
        "/calico/: 1 60 0 1", "(other keys): 1 20 0 1",
      ])
    #expect(lines(usage.namespaces) == ["shop: 2 3400 3723 6", "bank: 1 5000 0 1"])
    #expect(
      usage.largest.map(\.name) == [
        "configmaps bank/rates", "configmaps shop/prices", "certificates.cert-manager.io shop/web", "nodes node-1",
        "/calico/ipam/block", "compact_rev_key",
      ])
    #expect(
      lines(usage.mostRewritten) == [
        "configmaps shop/prices: 1 3000 3000 3", "pods shop/web: 0 0 723 2", "nodes node-1: 1 100 200 3",
      ])
  }

  @Test(arguments: [32 << 20, 150])
  func `A Secret counts as encrypted by its last value, and not at all once it is deleted`(capacity: Int) async throws {
    let (plain, encrypted) = (Array("k8s\0plain".utf8), Array("k8s:enc:aescbc:v1:key1:".utf8))
    let usage = try await usage(capacity: capacity, prefix: "/other") { maker in
      for name in ["a", "b", "c", "d"] { try maker.put("/other/secrets/shop/\(name)", plain) }
      for name in ["a", "b"] { try maker.put("/other/secrets/shop/\(name)", encrypted) }
      try maker.delete("/other/secrets/shop/c")
      // A name that is not text comes first in its folder, and hides none of the others.
      try maker.put(Array("/other/secrets/shop/0".utf8) + [0xFF], encrypted)
      try maker.put("/other/configmaps/shop/a", plain)
    }
    #expect((usage.encryptedSecrets, usage.plainSecrets) == (3, 1))
  }

  @Test func `Only the largest objects are kept, and a snapshot without keys has none`() async throws {
    let many = try await usage { maker in
      for number in 100..<200 { try maker.put("/registry/pods/a/\(number)", [UInt8](repeating: 1, count: number)) }
    }
    #expect(many.largest.map(\.name) == (180..<200).reversed().map { "pods a/\($0)" })
    #expect(many.mostRewritten.isEmpty)
    let none = try await usage { _ in }
    #expect(none.kinds.isEmpty && none.freeBytes == none.fileBytes)
  }
}
