import Foundation
import QuorateTesting
import Testing

/// Trial restores of a cluster's snapshots.
@Suite(.serialized, .timeLimit(.minutes(10))) struct ProofScenarios {
  private struct Line: Decodable {
    var type: String
    var file: String?
    var revision: Int64?
    var keys: Int64?
    var hash: UInt32?
  }

  private func line(_ type: String, of ending: Program.Ending) throws -> Line {
    let lines = try ending.output.split(separator: "\n").map {
      try JSONDecoder().decode(Line.self, from: Data($0.utf8))
    }
    return try #require(lines.first { $0.type == type }, "\(ending.everything)")
  }

  /// The folders of trials that exist, and the processes that work for one.
  private func left(by someone: Operator) throws -> [String] {
    let state = someone.folder.appending(path: "home/.local/state/quorate").path
    let folders = try FileManager.default.contentsOfDirectory(atPath: state).filter { $0.hasPrefix("trial-") }
    let processes = try FileManager.default.contentsOfDirectory(atPath: "/proc").filter { number in
      guard Int(number) != nil, let words = FileManager.default.contents(atPath: "/proc/\(number)/cmdline") else {
        return false
      }
      return words.range(of: Data((state + "/trial-").utf8)) != nil
    }
    return folders + processes
  }

  @Test func `The latest snapshot is proven, a damaged one is not, and nothing is left of either`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      for key in 0..<12 { try #require(try await laptop.etcdctl(0, ["put", "key\(key % 10)", "\(key)"]).status == 0) }
      try #require(try await laptop.etcdctl(0, ["del", "key3"]).status == 0)
      try #require(try await laptop.etcdctl(0, ["compact", "9"]).status == 0)
      let none = try await someone.quorate("snapshot", "prove")
      #expect(none.status == 1 && none.errorOutput.contains("there is no snapshot of laptop to prove"))

      let saved = try await someone.quorate("snapshot", "save", "--output", "json")
      let file = try #require(try line("snapshot", of: saved).file)
      let proven = try await someone.quorate("snapshot", "prove", "--output", "json")
      #expect(proven.status == 0, "\(proven.everything)")
      let proof = try line("proof", of: proven)
      #expect(proof.file == file && proof.revision == 14 && proof.keys == 9)
      let judge = try await laptop.etcdctl(1, ["endpoint", "hashkv", "-w", "json"])
      #expect(judge.output.contains("\"hash\":\(proof.hash ?? 0),"), "\(judge.everything)")
      #expect(try left(by: someone) == [])

      // What this machine lacks says nothing about the snapshot.
      let limited = try await someone.run("sh", "-c", #"ulimit -f 10000; exec "$0" snapshot prove"#, Repository.quorate)
      #expect(limited.errorOutput.contains("neither proven nor refuted"), "\(limited.everything)")

      var bytes = try Data(contentsOf: URL(filePath: file))
      bytes[9000] ^= 4
      try FileManager.default.removeItem(atPath: file)
      try bytes.write(to: URL(filePath: file))
      let refuted = try await someone.quorate("snapshot", "prove")
      #expect(refuted.status == 1, "\(refuted.everything)")
      #expect(refuted.errorOutput.contains("  why: the checksum at the end of the snapshot does not match"))
      #expect(try left(by: someone) == [])
      let folder = URL(filePath: file).deletingLastPathComponent().path
      let proofs = try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0.contains(".proof-") }
      #expect(proofs.count == 1, "the second trial's proof takes the place of the first one's: \(proofs)")
    }
  }

  private static let newer = ProcessInfo.processInfo.environment["QUORATE_NEWER_ETCD"]

  @Test(.enabled(if: newer != nil, "QUORATE_NEWER_ETCD names no folder"))
  func `Whole snapshots of etcd 3.5 are proven, with the etcd that --install brings`() async throws {
    let newer = try #require(Self.newer)
    try await Laptop.scenario(members: 1) { laptop in
      let someone = laptop.someone
      let said = try await someone.run(newer + "/etcd", "--version").output
      let version = String(try #require(said.firstMatch(of: /etcd Version: (\S+)/)).output.1)
      let port = LoopbackPorts.free(1)[0]
      let file = try someone.read("cluster.yaml")
      try someone.write(file + "  etcd: {version: \(version)}\n", to: "cluster.yaml")
      let applied = try await someone.start(["apply", "--yes"], programs: newer).ended()
      try #require(applied.status == 0, "\(applied.everything)")
      // Compaction keeps this deletion, and etcd's hash leaves it out.
      for words in [["put", "a", "1"], ["del", "a"], ["compact", "--physical", "3"]] {
        try #require(try await laptop.etcdctl(0, words).status == 0)
      }
      try #require(try await someone.quorate("snapshot", "save", "deleted.db").status == 0)
      // In its first second, a cluster calls itself 3.0.
      let prepared = try await someone.run(
        "sh", "-ec",
        #"""
        head -c -32 deleted.db | sed 's/clusterVersion3\.5\.0/clusterVersion3.0.0/g' >young.db
        sha256sum young.db | cut -c -64 | tr a-f A-F | basenc -d --base16 >sum; cat sum >>young.db
        name=etcd-v$1-linux-$(dpkg --print-architecture) release=mirror/github.com/etcd-io/etcd/releases/download/v$1
        mkdir -p "$release"; ln -s "$0" "$name"; tar -ch "$name" | gzip -1 >"$release/$name.tar.gz"
        cd "$release"; sha256sum "$name.tar.gz" >SHA256SUMS
        """#, newer, version)
      try #require(prepared.status == 0, "\(prepared.everything)")
      try #require(try await someone.quorate("snapshot", "status", "young.db").output.contains("etcd 3.0.0"))
      let young = try await someone.quorate("snapshot", "prove", "young.db", "--etcd", newer + "/etcd")
      #expect(young.status == 0, "\(young.everything)")

      let lacking = try await someone.quorate("snapshot", "prove", "deleted.db")
      #expect(lacking.status == 1 && lacking.errorOutput.contains("add --install"), "\(lacking.everything)")
      let mirror = try Program(
        ["python3", "-u", "-m", "http.server", "\(port)", "--bind", "127.0.0.1", "--directory", "mirror"],
        in: someone.folder,
        environment: ["PATH": "/usr/local/bin:/usr/bin:/bin"])
      defer { mirror.signal(SIGKILL) }
      try #require(await mirror.wrote("Serving HTTP"))
      try someone.write(file + "  install: {from: upstream, mirror: 'http://127.0.0.1:\(port)'}\n", to: "cluster.yaml")
      let proven = try await someone.quorate("snapshot", "prove", "deleted.db", "--install")
      #expect(proven.status == 0 && proven.output.contains("an etcd \(version) of its own"), "\(proven.everything)")
      #expect(try left(by: someone) == [])
    }
  }

  @Test(arguments: [SIGINT, SIGTERM, SIGKILL])
  func `Whatever ends a trial, its etcd and its folder go too`(_ signal: Int32) async throws {
    try await Laptop.scenario(members: 1) { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      try #require(try await someone.quorate("snapshot", "save", "a.db").status == 0)
      let proving = try someone.start(["snapshot", "prove", "a.db"])
      #expect(await proving.wrote("Restore it into an etcd"))
      proving.signal(signal)
      let ending = await proving.ended()
      #expect(ending.status == (signal == SIGKILL ? 128 + SIGKILL : 130), "\(ending.everything)")
      if signal == SIGKILL {
        // No one is left to wait for the process. The test's time limit bounds this.
        while try !left(by: someone).isEmpty {
          try Task.checkCancellation()
          await Task.yield()
        }
      }
      #expect(try left(by: someone) == [])
      let files = try FileManager.default.contentsOfDirectory(atPath: someone.folder.path)
      #expect(!files.contains { $0.contains("proof") }, "\(files)")
    }
  }
}
