import Foundation
import Testing

/// Backups of real clusters when something goes wrong around them.
@Suite(.serialized, .timeLimit(.minutes(10))) struct BackupScenarios {
  /// The path of the snapshot that a save has printed.
  private func path(in saved: Program.Ending) throws -> String {
    try #require(saved.status == 0, "\(saved.everything)")
    return String(try #require(saved.output.firstMatch(of: #/\S+Z\.db/#)).output)
  }

  @Test func `Two clusters of one name are told apart, and one that moves to new hosts finds its backups`() async throws
  {
    try await Laptop.scenario(members: 1) { first in
      try await Laptop.scenario(members: 1) { second in
        let store = first.someone.folder.appending(path: "store").path
        for (laptop, value) in [(first, "first"), (second, "second")] {
          try laptop.someone.write(
            try laptop.someone.read("cluster.yaml")
              + "  snapshotStore: {plugin: folder, with: {address: '\(store)'}}\n",
            to: "cluster.yaml")
          let empty = try await laptop.someone.quorate("snapshot", "list")
          #expect(empty.status == 0 && empty.output.contains("No snapshot"), "\(empty.everything)")
          try #require(try await laptop.someone.quorate("apply", "--yes").status == 0)
          try #require(try await laptop.etcdctl(0, ["put", "whose", value]).status == 0)
        }
        let snapshot = try path(in: try await first.someone.quorate("snapshot", "save"))
        #expect(try await second.someone.quorate("snapshot", "list").output.contains("of another cluster"))
        let refused = try await second.someone.quorate("restore", snapshot, "--cluster", "laptop")
        #expect(refused.status == 1 && refused.errorOutput.contains("--allow-other-cluster"), "\(refused.everything)")
        #expect(try await second.etcdctl(0, ["get", "whose", "--print-value-only"]).output == "second\n")

        // The first cluster's hosts come back blank.
        try await first.stop(0)
        try FileManager.default.removeItem(atPath: first.root(0))
        let plan = try await first.someone.quorate("plan")
        #expect(plan.errorOutput.contains("founds an empty cluster"), "\(plan.everything)")
        #expect(plan.errorOutput.contains("quorate restore \(snapshot)"))

        // It moves to the second one's, which are blank too.
        try await second.stop(0)
        try FileManager.default.removeItem(atPath: second.root(0))
        let someone = second.someone
        let restored = try await someone.quorate("restore", snapshot, "--cluster", "laptop")
        try #require(restored.status == 0, "\(restored.everything)")
        #expect(try await second.etcdctl(0, ["get", "whose", "--print-value-only"]).output == "first\n")
        let health = try await someone.quorate("health", "--max-backup-age", "1h")
        #expect(health.status == 0 && health.output.contains("last backup"), "\(health.everything)")
        for name in ["a.db", "b.db"] {
          // Two snapshots of the same data in the same second are copies, and would share a place.
          try #require(try await second.etcdctl(0, ["put", "next", name]).status == 0)
          try #require(try await someone.quorate("snapshot", "save", "\(store)/\(name)").status == 0)
        }
        let pruned = try await someone.quorate("snapshot", "prune", "--keep", "1", "--yes")
        #expect(pruned.output.contains("1 removed, 1 stays"), "\(pruned.everything)")
        #expect(!pruned.errorOutput.contains("other clusters") && FileManager.default.fileExists(atPath: snapshot))
        let proven = try await someone.quorate("snapshot", "prove")
        #expect(proven.status == 0 && proven.output.contains("b.db"), "\(proven.everything)")
      }
    }
  }

  @Test func `A program that writes elsewhere removes no backup, and a timer is rehearsed where it will run`()
    async throws
  {
    try await Laptop.scenario(members: 1) { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      for words in [["put", "a", "1"], ["put", "a", "2"], ["put", "b", "1"], ["del", "b"]] {
        try #require(try await laptop.etcdctl(0, words).status == 0)
      }
      let good = try path(in: try await someone.quorate("snapshot", "save"))
      let empty = try await someone.quorate("snapshot", "save", "--through", "dd of=elsewhere", "--keep", "1", "--yes")
      #expect(empty.status == 1 && empty.errorOutput.contains("dd made 0 bytes"), "\(empty.everything)")
      let status = try await someone.quorate("snapshot", "status", good)
      #expect(status.status == 0 && status.output.contains("  keys      1\n"), "\(status.everything)")
      // The total also counts earlier revisions, the deletion, and what etcd keeps for itself.
      let json = try await someone.quorate("snapshot", "status", good, "--output", "json")
      #expect(json.output.contains(#""totalKey":8,"#) && json.output.contains(#""liveKeys":1}"#), "\(json.everything)")

      try someone.write("exec cat\n", to: "encrypt.sh")
      let timer = try await someone.quorate("snapshot", "timer", "--through", "sh encrypt.sh")
      #expect(timer.status == 1 && timer.errorOutput.contains("with its full path"), "\(timer.everything)")
    }
  }

  @Test(.enabled(if: geteuid() == 0, "it mounts a small file system"))
  func `A full disk on the operator's machine is named, and no member is blamed`() async throws {
    try await Laptop.scenario(members: 1) { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      // The mount ends with its namespace.
      let script = #"mkdir small && mount -t tmpfs -o size=8k tmpfs small && exec "$0" snapshot save small/"#
      let full = try await someone.run("unshare", "--mount", "sh", "-c", script, Repository.quorate)
      #expect(
        full.status == 1 && full.errorOutput.contains("on this machine\n  why: No space left"), "\(full.everything)")
      #expect(!full.errorOutput.contains("infra0"))
    }
  }
}
