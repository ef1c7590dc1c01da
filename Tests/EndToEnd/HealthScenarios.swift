import Foundation
import Testing

/// "Healthy" must be proven: with three members on this machine, some of which cannot serve.
@Suite(.timeLimit(.minutes(10))) struct HealthScenarios {
  /// Overwrites the first pages of a member's database and kills its process, so that it can no longer read its data.
  private func damage(_ member: Int, of laptop: Laptop) async throws {
    let file = try FileHandle(
      forUpdating: URL(filePath: laptop.root(member) + "/var/lib/etcd/member/snap/db"))
    let process = try #require(try laptop.process(member))
    kill(process, SIGKILL)
    try await laptop.awaitEnd(of: process)
    try file.write(contentsOf: Data(repeating: 0xA5, count: 5 * 4096))
    try file.close()
    // Until etcd has tried that file, the member is only one that was killed. The test's time limit bounds this.
    let log = URL(filePath: laptop.quorateFolder(member) + "/member.log")
    while try Data(contentsOf: log).range(of: Data("invalid database".utf8)) == nil {
      try Task.checkCancellation()
      await Task.yield()
    }
  }

  @Test func `No command calls a cluster healthy if its members cannot read their data`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await laptop.found()
      try await damage(2, of: laptop)
      let plan = try await someone.quorate("plan", "--detailed-exit-code")
      #expect(plan.status == 1 && !plan.output.contains("No changes"), "\(plan.everything)")
      #expect(plan.errorOutput.contains("infra2: the member does not come up"), "\(plan.everything)")
      #expect(plan.errorOutput.contains("invalid database"), "\(plan.everything)")
      #expect(plan.errorOutput.contains("quorate member rebuild infra2"), "\(plan.everything)")
      try await damage(1, of: laptop)
      for command in ["plan", "diff", "verify", "health", "status"] {
        let look = try await someone.quorate(command)
        #expect(look.status == 1, "\(command): \(look.everything)")
        #expect(look.errorOutput.contains("invalid database"), "\(command): \(look.everything)")
        #expect(!look.output.contains("is as the configuration describes it"), "\(command): \(look.everything)")
      }
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 1, "\(apply.everything)")
      #expect(apply.errorOutput.contains("invalid database"), "\(apply.everything)")
      #expect(apply.errorOutput.contains("quorate restore"), "\(apply.everything)")
      #expect(!apply.errorOutput.contains("rebuild"), "\(apply.everything)")
    }
  }

  @Test(arguments: [("wal/0000000000000000-0000000000000000.wal", 0), ("snap/db", 8_192)])
  func `An empty write-ahead log and a database that is cut off are damaged data`(_ file: String, _ size: Int)
    async throws
  {
    try await Laptop.scenario { laptop in
      try await laptop.found()
      try await laptop.stop(2)
      try await laptop.succeed(["truncate", "-s", "\(size)", laptop.root(2) + "/var/lib/etcd/member/" + file])
      let apply = try await laptop.someone.quorate("apply", "--yes")
      #expect(apply.status == 1 && apply.errorOutput.contains("quorate member rebuild infra2"), "\(apply.everything)")
    }
  }

  @Test func `A member whose process cannot work is not said to be absent`() async throws {
    try await Laptop.scenario { laptop in
      try await laptop.found()
      let process = try #require(try laptop.process(2))
      kill(process, SIGSTOP)
      let status = try await laptop.someone.quorate("status")
      #expect(status.status == 1 && status.errorOutput.contains("kill -CONT \(process)"), "\(status.everything)")
    }
  }

  @Test func `If etcd refuses to start, the wait ends at once, with etcd's own reason`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      let text = try someone.read("cluster.yaml").replacing(
        "spec:\n", with: "spec:\n  etcd: {extraArgs: {cipher-suites: TLS_OF_NOBODY}}\n", maxReplacements: 1)
      try someone.write(text, to: "cluster.yaml")
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 1, "\(apply.everything)")
      #expect(apply.errorOutput.contains("the member does not come up"), "\(apply.everything)")
      #expect(apply.errorOutput.contains("TLS_OF_NOBODY"), "\(apply.everything)")
      #expect(!apply.errorOutput.contains("after 180 s"), "\(apply.everything)")
    }
  }
}
