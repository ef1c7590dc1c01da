import Foundation
import Testing

/// Snapshots of three members on this machine.
@Suite(.serialized, .timeLimit(.minutes(10))) struct SnapshotScenarios {
  private struct Taken: Decodable {
    var type: String
    var file: String?
    var hash: UInt32?
    var revision: Int64?
    var totalKey: Int64?
    var totalSize: Int64?
  }

  private func taken(_ ending: Program.Ending) throws -> Taken {
    let lines = ending.output.split(separator: "\n").map { Data($0.utf8) }
    let all = try lines.map { try JSONDecoder().decode(Taken.self, from: $0) }
    return try #require(all.first { $0.type == "snapshot" }, "\(ending.everything)")
  }

  @Test func `A snapshot is kept with its record, readable by its owner only, and etcdctl confirms what it says`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      for key in 0..<20 {
        try #require(try await laptop.etcdctl(0, ["put", "key\(key)", "\(key)"]).status == 0)
      }
      let saved = try taken(try await someone.quorate("snapshot", "save", "--output", "json"))
      let file = try #require(saved.file)
      #expect(saved.revision == 21)
      let judge = try await laptop.etcdctl(0, ["snapshot", "status", file, "-w", "json"])
      #expect(judge.status == 0, "\(judge.everything)")
      #expect(judge.output.contains("\"hash\":\(saved.hash ?? 0),\"revision\":21,\"totalKey\":\(saved.totalKey ?? 0)"))
      for path in [file, file + ".json"] {
        #expect(try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int == 0o600)
      }
      let again = try await someone.quorate("snapshot", "save", file)
      #expect(again.status == 1)
      #expect(again.errorOutput.contains("a snapshot is never written over another file"))
      let status = try await someone.quorate("snapshot", "status", file)
      #expect(status.status == 0)
      #expect(status.output.contains("members infra0, infra1, infra2"), "\(status.everything)")
    }
  }

  @Test func `A change goes ahead even if the name for its snapshot is taken`() async throws {
    try await Laptop.scenario(members: 1) { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      try #require(try await laptop.etcdctl(0, ["put", "kept", "yes"]).status == 0)
      let first = try #require(try taken(try await someone.quorate("snapshot", "save", "--output", "json")).file)
      let folder = URL(filePath: first).deletingLastPathComponent()
      let others = (1...4).map { seconds in
        let date = Date(timeIntervalSinceNow: Double(seconds)).ISO8601Format().filter { !"-:".contains($0) }
        return folder.appending(path: "laptop-\(date).db")
      }
      for other in others { try Data().write(to: other) }
      let restored = try await someone.quorate("restore", first, "--cluster", "laptop")
      #expect(restored.status == 0, "\(restored.everything)")
      #expect(try others.allSatisfy { try Data(contentsOf: $0).isEmpty })
      #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path).count { $0.hasSuffix(".db.json") } == 2)
    }
  }

  @Test func `Status and health show how old the last backup is, and end with 2 if that is more than the user allows`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await laptop.found()
      let without = try await someone.quorate("health")
      #expect(without.status == 0 && without.output.contains("no backup in "), "\(without.everything)")
      let missing = try await someone.quorate("health", "--max-backup-age", "1h")
      #expect(missing.status == 2, "\(missing.everything)")
      #expect(missing.errorOutput.contains("there is no backup of the cluster"), "\(missing.everything)")
      try #require(try await someone.quorate("snapshot", "save").status == 0)
      let status = try await someone.quorate("status", "--max-backup-age", "1h", "--textfile", "etcd.prom")
      #expect(status.status == 0 && status.output.contains("last backup "), "\(status.everything)")
      let metrics = try someone.read("etcd.prom")
      #expect(metrics.contains("quorate_cluster_healthy{cluster=\"laptop\"} 1\n"), "\(metrics)")
      #expect(metrics.contains(/quorate_backup_last_timestamp_seconds\{cluster="laptop"\} [1-9]/), "\(metrics)")
    }
  }

  @Test func `A truncated snapshot, or one with a flipped bit, is refused with the reason`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      try #require(try await someone.quorate("snapshot", "save", "whole.db").status == 0)
      var bytes = try Data(contentsOf: someone.folder.appending(path: "whole.db"))
      try bytes.dropLast(4096).write(to: someone.folder.appending(path: "cut.db"))
      bytes[9000] ^= 4
      try bytes.write(to: someone.folder.appending(path: "turned.db"))
      for (name, why) in [
        ("cut.db", "it is cut off"), ("turned.db", "the checksum at the end of the snapshot does not match"),
      ] {
        let status = try await someone.quorate("snapshot", "status", name)
        #expect(status.status == 1)
        #expect(
          status.errorOutput.contains("\(name) is not a complete snapshot\n  why: \(why)"), "\(status.everything)")
      }
    }
  }

  @Test(.long) func `A snapshot that is piped through a program is never on the disk in plain text`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      try #require(try await laptop.etcdctl(0, ["put", "secret", "canary-of-the-snapshot"]).status == 0)
      try someone.write("a passphrase\n", to: "passphrase", mode: 0o600)
      let cipher = "openssl enc -aes-256-cbc -pbkdf2 -pass 'file:passphrase'"
      let saved = try await someone.quorate("snapshot", "save", "--through", cipher, "backup.db.enc")
      #expect(saved.status == 0, "\(saved.everything)")
      let stored = try Data(contentsOf: someone.folder.appending(path: "backup.db.enc"))
      #expect(!stored.isEmpty && stored.range(of: Data("canary-of-the-snapshot".utf8)) == nil)
      let plain = try await someone.quorate("snapshot", "status", "backup.db.enc")
      #expect(plain.status == 1)
      #expect(plain.errorOutput.contains("it went through openssl"))
      let status = try await someone.quorate("snapshot", "status", "--through", cipher + " -d", "backup.db.enc")
      #expect(status.status == 0, "\(status.everything)")
      #expect(status.output.contains("revision  2"))
      // A program that fails, one that does not exist, and one that stops reading.
      for (program, why) in [
        ("sh -c 'echo no key >&2; exit 3'", "it ended with status 3 and said: no key"),
        ("no-such-program", "No such file or directory"), ("true", "it stopped reading before the snapshot's end"),
      ] {
        let failed = try await someone.quorate("snapshot", "save", "--through", program, "failed.db")
        #expect(failed.status == 1)
        #expect(failed.errorOutput.contains(why), "\(failed.everything)")
        #expect(failed.errorOutput.contains("no snapshot was taken"))
      }
      let left = try FileManager.default.contentsOfDirectory(atPath: someone.folder.path)
      #expect(left.filter { $0.hasPrefix("failed") } == [])
    }
  }

  @Test(.long) func `Snapshots can be taken while the leader changes, and the oldest are pruned`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      var revision: Int64 = 1
      let traffic = try await laptop.traffic()
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask {
          while !Task.isCancelled {
            for member in 0..<3 {
              let status = try await laptop.etcdctl(member, ["endpoint", "status", "-w", "json"])
              guard let leader = status.leader, leader.leads else { continue }
              let list = try await laptop.etcdctl(member, ["member", "list"])
              let ids = list.output.split(separator: "\n").compactMap { $0.split(separator: ",").first }
              guard let target = ids.first(where: { $0 != leader.id }) else { continue }
              _ = try await laptop.etcdctl(member, ["move-leader", String(target)])
            }
          }
        }
        for index in 0..<6 {
          let put = try await laptop.etcdctl(index % 3, ["put", "key\(index)", "value"])
          let name = "moving\(index).db"
          let saved = try await someone.quorate("snapshot", "save", name, "--output", "json")
          #expect(saved.status == 0, "\(saved.everything)")
          let now = try #require(try taken(saved).revision)
          // It contains everything that was acknowledged before, no matter which member leads.
          if put.status == 0 { revision += 1 }
          #expect(now >= revision)
          let judge = try await laptop.etcdctl(0, ["snapshot", "status", name])
          #expect(judge.status == 0, "\(judge.everything)")
        }
        group.cancelAll()
        while (try? await group.next()) != nil {}
      }
      try await traffic.expectAllIsWell()
      try Data("not ours".utf8).write(to: someone.folder.appending(path: "other.db"))
      let asked = try await someone.quorate("snapshot", "prune", "--keep", "2", ".")
      #expect(asked.status == 1)
      #expect(asked.errorOutput.contains("there is no terminal to ask on"), "\(asked.everything)")
      let pruned = try await someone.quorate("snapshot", "prune", "--keep", "2", "--yes", ".")
      #expect(pruned.output.contains("4 removed, 2 stay"), "\(pruned.everything)")
      let left = try FileManager.default.contentsOfDirectory(atPath: someone.folder.path).filter { $0.contains(".db") }
      #expect(left.count == 5 && left.contains("other.db"), "\(left)")
    }
  }
}

extension Program.Ending {
  /// The member that answered and whether it leads, from `etcdctl endpoint status -w json`.
  fileprivate var leader: (id: String, leads: Bool)? {
    struct Answer: Decodable {
      var Status: Status
      struct Status: Decodable {
        var header: Header
        var leader: UInt64
      }
      struct Header: Decodable { var member_id: UInt64 }
    }
    guard let answer = (try? JSONDecoder().decode([Answer].self, from: Data(output.utf8)))?.first else { return nil }
    return (String(answer.Status.header.member_id, radix: 16), answer.Status.header.member_id == answer.Status.leader)
  }
}
