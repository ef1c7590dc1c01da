import Foundation
import S3TestServer
import Testing

/// Snapshots that are kept in S3.
@Suite(
  .serialized, .timeLimit(.minutes(10)),
  .enabled("moto_server is not here") { await S3TestServer.Program.moto.isInstalled })
struct StoreScenarios {
  @Test func `A cluster and the operator's own copies are lost, and it is restored from the store`() async throws {
    let server = try await S3TestServer(.moto)
    defer { server.stop() }
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try someone.write(try someone.read("cluster.yaml") + "  \(server.setting)\n", to: "cluster.yaml")
      try someone.takeKeys(of: server)

      try #require(try await someone.quorate("apply", "--yes").status == 0)
      try #require(try await laptop.etcdctl(0, ["put", "early", "kept"]).status == 0)
      let saved = try await someone.quorate("snapshot", "save")
      #expect(saved.status == 0, "\(saved.everything)")
      let address = try #require(saved.output.firstMatch(of: #/s3://\S+/#).map { String($0.output) })
      let status = try await someone.quorate("snapshot", "status", address)
      #expect(status.status == 0 && status.output.contains("revision  2"), "\(status.everything)")
      #expect(try await someone.quorate("snapshot", "list").output.contains(address))
      let name = String(address.split(separator: "/").last ?? "")
      #expect(try await someone.quorate("snapshot", "status", name).output == status.output)
      // The snapshot is only in the store.
      let own = someone.folder.appending(path: "home/.local/state/quorate/snapshots")
      let left = FileManager.default.enumerator(atPath: own.path)?.allObjects.map { "\($0)" } ?? []
      #expect(!left.contains { $0.contains(".db") }, "\(left)")
      try? FileManager.default.removeItem(at: own)
      // An object that was cut is refused before anything is touched.
      try #require(try await someone.quorate("snapshot", "save", "whole.db").status == 0)
      let cutting = try await someone.run(
        "sh", "-ec", "head -c -4096 whole.db >cut.db; curl -sf -T cut.db \"$0/backups/prod/cut.db\"", server.url)
      try #require(cutting.status == 0, "\(cutting.everything)")
      let refused = try await someone.quorate("restore", "s3://backups/prod/cut.db", "--cluster", "laptop")
      #expect(refused.status == 1 && refused.errorOutput.contains("it is cut off"), "\(refused.everything)")
      #expect(refused.errorOutput.contains("this run changed nothing on any host"))

      try #require(try await laptop.etcdctl(0, ["put", "late", "lost"]).status == 0)
      for member in 0..<3 {
        try await laptop.stop(member)
        try FileManager.default.removeItem(atPath: laptop.root(member) + "/var/lib/etcd/member")
      }
      let restored = try await someone.quorate("restore", address, "--cluster", "laptop")
      #expect(restored.status == 0, "\(restored.everything)")
      #expect(try await laptop.etcdctl(1, ["get", "early", "--print-value-only"]).output == "kept\n")
      #expect(try await laptop.etcdctl(2, ["get", "late"]).output == "")
      #expect(!(saved.everything + restored.everything + someone.journals).contains("canary"))
      let pruned = try await someone.quorate("snapshot", "prune", "--keep", "1", "--yes")
      #expect(pruned.output.contains("Nothing to remove: 1 stays in the store"), "\(pruned.everything)")
    }
  }
}

extension S3TestServer {
  /// The line of a configuration that makes this server the cluster's store.
  var setting: String { "snapshotStore: {plugin: s3, with: {address: 's3://backups/prod', endpoint: '\(url)'}}" }
}

extension Operator {
  /// Writes the keys for a store to the place where the AWS tools look for them.
  func takeKeys(of server: S3TestServer) throws {
    try FileManager.default.createDirectory(at: folder.appending(path: "home/.aws"), withIntermediateDirectories: true)
    let keys = S3TestServer.keys.map { "\($0.key.lowercased()) = \($0.value)\n" }.joined()
    try write("[default]\n" + keys, to: "home/.aws/credentials", mode: 0o600)
  }
}
