import Foundation
import Testing

/// Repairing and moving members on this machine, while a client writes.
@Suite(.timeLimit(.minutes(10))) struct MemberRepairScenarios {
  @Test func `The page's commands compare two members' data, and leave a member that does not differ alone`()
    async throws
  {
    try await Laptop.scenario { laptop in
      try #require(try await laptop.someone.quorate("apply", "--yes").status == 0)
      let before = try await laptop.memberIDs()
      let followed = try await laptop.someone.follow(.operation("rebuild-a-member", 1))
      #expect(followed.everything.contains("infra1 is healthy, and is not rebuilt"), "\(followed.everything)")
      #expect(try await laptop.memberIDs() == before)
    }
  }

  @Test func `A damaged member is rebuilt from the others, and its old data is kept`() async throws {
    try await Laptop.scenario { laptop in
      try await laptop.found()
      try await laptop.damage(2)
      // The damage shows only when the member is restarted.
      let log = "until grep -q \"invalid database\" \"$0\"; do sleep 0.1; done"
      try #require(
        try await laptop.someone.run("timeout", "60", "sh", "-c", log, laptop.quorateFolder(2) + "/member.log").status
          == 0)
      // A pending change in the configuration does not get in the way, before or after the repair.
      let text = try laptop.someone.read("cluster.yaml").replacing(
        "spec:\n", with: "spec:\n  etcd: {extraArgs: {max-txn-ops: 256}}\n", maxReplacements: 1)
      try laptop.someone.write(text, to: "cluster.yaml")
      for command in [["plan"], ["apply", "--yes"]] {
        let told = try await laptop.someone.start(command).ended()
        #expect(told.status == (command == ["plan"] ? 0 : 1), "\(told.everything)")
        #expect(told.errorOutput.contains("invalid database"), "\(told.everything)")
        #expect(told.errorOutput.contains("quorate member rebuild infra2"), "\(told.everything)")
      }
      let traffic = try await laptop.traffic([0, 1])
      let rebuild = try await laptop.someone.quorate("member", "rebuild", "infra2", "--yes")
      #expect(rebuild.status == 0, "\(rebuild.everything)")
      #expect(rebuild.output.contains("3 members are healthy"), "\(rebuild.everything)")
      #expect(try laptop.keptData(2).count == 1)
      #expect(try await laptop.someone.quorate("plan", "--detailed-exit-code").status == 0)
      try await traffic.expectAllIsWell()
      let again = try await laptop.someone.quorate("member", "rebuild", "infra2", "--yes")
      #expect(
        again.status == 0 && again.everything.contains("infra2 is healthy, and is not rebuilt"), "\(again.everything)")
    }
  }

  @Test func `A log that cannot be read is not taken for lost, and its member stays`() async throws {
    try await Laptop.scenario { laptop in
      try await laptop.found()
      // A link to itself gives an error even to root, as a failing disk does.
      let breaking = #"cd "$0"/../../../var/lib/etcd/member && mv wal wal.kept && ln -s wal wal"#
      try #require(try await laptop.someone.run("sh", "-c", breaking, laptop.quorateFolder(2)).status == 0)
      let applied = try await laptop.someone.quorate("apply", "--yes")
      #expect(applied.status == 1 && applied.errorOutput.contains("wal cannot be read"), "\(applied.everything)")
      #expect(try laptop.keptData(2).isEmpty)
    }
  }

  @Test(
    .long,
    arguments: ["\"what\":\"remove the member", "as a learner, without a vote", "\"what\":\"give infra2 its vote"])
  func `If rebuilding a member is killed, the same command finishes it`(_ moment: String) async throws {
    try await Laptop.scenario { laptop in
      try await laptop.found()
      try await laptop.damage(2)
      let killed = try laptop.someone.start(["member", "rebuild", "infra2", "--yes", "--output", "json"])
      #expect(await killed.wrote(moment))
      killed.signal(SIGKILL)
      _ = await killed.ended()
      // If only the final check was missing, the member is healthy and nothing is left to do.
      let again = try await Program.unlocked {
        try await laptop.someone.quorate("member", "rebuild", "infra2", "--yes")
      }
      #expect(again.status == 0, "\(again.everything)")
      let apply = try await laptop.someone.quorate("apply", "--yes")
      #expect(apply.status == 0, "\(apply.everything)")
    }
  }

  @Test func `Members move to another address and data folder one at a time, and keep their identity`() async throws {
    try await Laptop.scenario { laptop in
      try await laptop.found()
      let before = try await laptop.memberIDs()
      let traffic = try await laptop.traffic([0, 1])
      try laptop.configure([0, 1, 2], addresses: [2: "127.0.0.2"])
      let moved = try await laptop.someone.quorate("apply", "--yes")
      #expect(moved.status == 0, "\(moved.everything)")
      #expect(
        moved.everything.contains("tell the other members that infra2 is at https://127.0.0.2"), "\(moved.everything)")
      try laptop.configure([0, 1, 2], addresses: [2: "127.0.0.2"], dataFolders: [1: "/data/etcd", 2: "/data/etcd"])
      let data = try await laptop.someone.quorate("apply", "--yes")
      #expect(data.status == 0, "\(data.everything)")
      for member in [1, 2] {
        #expect(FileManager.default.fileExists(atPath: laptop.root(member) + "/data/etcd/member/wal"))
        #expect(!FileManager.default.fileExists(atPath: laptop.root(member) + "/var/lib/etcd/member"))
      }
      #expect(try await laptop.memberIDs() == before)
      try await traffic.expectAllIsWell(at: [0, 1].map(laptop.clientURL))
      try laptop.configure([0, 1, 2], addresses: [0: "127.0.0.3", 1: "127.0.0.3", 2: "127.0.0.3"])
      let all = try await laptop.someone.quorate("apply", "--yes")
      #expect(
        all.status == 1 && all.everything.contains("cannot all change address or port at once"),
        "\(all.everything)")
    }
  }

  @Test(.long) func `If a run is killed between removing a member and stopping it, the same command does the rest`()
    async throws
  {
    try await Laptop.scenario(spare: 1) { laptop in
      try await laptop.found()
      let killed = try laptop.someone.start(laptop.replacing(2, with: 3) + ["--output", "json"])
      #expect(await killed.wrote("\"what\":\"remove the member infra2"))
      killed.signal(SIGKILL)
      _ = await killed.ended()
      let again = try await Program.unlocked { try await laptop.replace(2, with: 3) }
      #expect(again.status == 0, "\(again.everything)")
      #expect(try laptop.process(2) == nil && laptop.supervisor(2) == nil && laptop.keptData(2).count == 1)
    }
  }
}

extension Laptop {
  /// Overwrites the first pages of a member's database and kills its process. Its supervisor then tries in vain to
  /// restart it.
  func damage(_ member: Int) async throws {
    let file = try FileHandle(forWritingTo: URL(filePath: root(member) + "/var/lib/etcd/member/snap/db"))
    try file.write(contentsOf: Data(repeating: 0x5a, count: 5 * 4096))
    try file.close()
    let process = try #require(try process(member))
    kill(process, SIGKILL)
    try await awaitEnd(of: process)
  }

  /// The members' ids, as listed by the first member.
  func memberIDs() async throws -> [String] {
    let list = try await etcdctl(0, ["member", "list"])
    try #require(list.status == 0, "\(list.everything)")
    return list.output.split(separator: "\n").compactMap { $0.split(separator: ",").first.map(String.init) }.sorted()
  }
}
