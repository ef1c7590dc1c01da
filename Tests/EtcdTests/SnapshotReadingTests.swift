import Foundation
import Glibc
import QuorateCore
import QuorateTesting
import Testing

@testable import QuorateEtcd

/// Compares what is read from a snapshot as it passes with what etcdctl reads from the file. Each test compacts, so
/// each has its own cluster.
@Suite(.enabled(if: EtcdCluster.isInstalled, EtcdCluster.missing), .timeLimit(.minutes(10)))
struct SnapshotReadingTests {
  /// What `etcdctl snapshot status` prints.
  private struct Status: Decodable, Equatable {
    var hash: UInt32
    var revision: Int64
    var totalKey: Int64
    var totalSize: Int64

    init(_ contents: SnapshotContents) {
      (hash, revision) = (contents.hash, contents.revision)
      (totalKey, totalSize) = (contents.keys, contents.size)
    }
  }

  private static func status(_ path: String) async throws -> Status {
    let etcdctl = ChildProcess(["env", "ETCDCTL_API=3", "etcdctl", "snapshot", "status", path, "-w", "json"])
    #expect(await etcdctl.waitForExit() == 0, "\(etcdctl.output)")
    return try JSONDecoder().decode(Status.self, from: Data(etcdctl.output.utf8))
  }

  /// A snapshot with keys and values of every size, some of them deleted, and with leases, partly compacted.
  private static func taken(_ name: String) async throws -> (path: String, contents: SnapshotContents) {
    let cluster = try EtcdCluster.current
    let client = try cluster.client()
    var random = ParserFuzzTests.Random(seed: 7)
    let sizes = [0, 1, 100, 1000, 3900, 4096, 5000, 20_000, 200_000]
    let noise = (0..<200_000).map { _ in UInt8.random(in: 0...255, using: &random) }
    for index in 0..<120 {
      let key = Array("key \(Int.random(in: 0..<80, using: &random))".utf8)
      let size = sizes[index % sizes.count]
      try await client.put(Array(noise.suffix(size)), at: key)
      if index % 5 == 0 { try await client.delete(key) }
    }
    try await client.compact(revision: client.status().revision - 40)
    let path = "\(cluster.authority.folder)/\(name).db"
    let file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    let reader = SnapshotReader()
    _ = try await client.snapshot(to: file, reader: reader)
    close(file)
    await client.close()
    return (path, try reader.finish())
  }

  @Test(.cluster(1)) func `Hash, revision, keys and size are the same as etcdctl reads from the file`() async throws {
    let (path, contents) = try await Self.taken("read")
    #expect(try await Status(contents) == Self.status(path))
    #expect(contents.members.map(\.name) == ["infra0"])
    #expect(contents.clusterVersion.flatMap { Version($0) } != nil)
    #expect(contents.compactRevision ?? 0 > 0 && contents.compactRevision ?? 0 < contents.revision)
    #expect(!contents.isAuthenticationEnabled)
  }

  @Test(.cluster(1)) func `A snapshot that is damaged or truncated anywhere is refused, and causes no crash`()
    async throws
  {
    let (path, contents) = try await Self.taken("damaged")
    let whole = try TestAuthority.bytes(path)
    func read(_ bytes: [UInt8], pieces: Int) -> (Result<EtcdSnapshot, SnapshotFault>, SnapshotContents?) {
      let reader = SnapshotReader()
      var digest = SnapshotDigest()
      var offset = 0
      while offset < bytes.count {
        let piece = bytes[offset..<min(offset + pieces, bytes.count)]
        piece.withUnsafeBytes {
          reader.take($0)
          digest.take($0)
        }
        offset += pieces
      }
      return (digest.finish(), try? reader.finish())
    }
    for pieces in [4096, 5001, 1 << 20] {
      let (sum, found) = read(whole, pieces: pieces)
      #expect(found == contents)
      #expect(throws: Never.self) { try sum.get() }
    }
    var random = ParserFuzzTests.Random(seed: 11)
    for _ in 0..<EveryTest.inputs(60) {
      var bytes = whole
      let index = Int.random(in: 0..<bytes.count, using: &random)
      if Bool.random(using: &random) {
        bytes[index] ^= 1 << UInt8.random(in: 0...7, using: &random)
      } else {
        bytes.removeLast(bytes.count - index)
      }
      let (sum, _) = read(bytes, pieces: 1 << 20)
      #expect(throws: SnapshotFault.self) { try sum.get() }
    }
    // The first pages determine how all others are read.
    for _ in 0..<EveryTest.inputs(2000) {
      var bytes = Array(whole.prefix(64 << 10))
      for _ in 0..<3 {
        bytes[Int.random(in: 0..<(16 << 10), using: &random)] = UInt8.random(in: 0...255, using: &random)
      }
      _ = read(bytes, pieces: 1 << 20)
    }
  }
}
