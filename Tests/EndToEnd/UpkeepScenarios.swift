import Foundation
import Testing

/// Maintenance of the members' databases, on this machine.
@Suite(.timeLimit(.minutes(10))) struct UpkeepScenarios {
  @Test func `Space is freed one member at a time, the leader last`() async throws {
    try await Laptop.scenario { laptop in
      try await laptop.found()
      let someone = laptop.someone
      try #require(try await someone.quorate("member", "move-leader", "infra0", "--yes").status == 0)
      let traffic = try await laptop.traffic()
      let defrag = try await someone.quorate("defrag", "--yes", "--compact")
      #expect(defrag.status == 0, "\(defrag.everything)")
      #expect(defrag.errorOutput.contains("note: the history of all keys is dropped"), "\(defrag.everything)")
      let order = defrag.output.split(separator: "\n").filter { $0.contains("defragmented (1 step)") }
        .compactMap { line in (0..<3).first { line.contains("infra\($0)") } }
      #expect(order == [1, 2, 0], "\(defrag.everything)")
      // The databases are small, so the leader keeps its role.
      #expect(!defrag.output.contains("is about to stop"), "\(defrag.everything)")
      try await traffic.expectAllIsWell()
    }
  }

  /// Sets the members' quota, in bytes, in the configuration.
  private func setQuota(_ bytes: Int, of laptop: Laptop) throws {
    let lines = try laptop.someone.read("cluster.yaml").split(separator: "\n", omittingEmptySubsequences: false)
    let text = lines.filter { !$0.contains("quota-backend-bytes") }.joined(separator: "\n")
    try laptop.someone.write(
      text.replacing("spec:\n", with: "spec:\n  etcd: {extraArgs: {quota-backend-bytes: \(bytes)}}\n"),
      to: "cluster.yaml")
  }

  /// Writes until an alarm is active: either the same key again and again, or always new ones.
  private func fill(_ laptop: Laptop, withNewKeys isNew: Bool = false) async throws {
    let someone = laptop.someone
    try someone.write(String(repeating: "0123456789abcdef", count: 32_768), to: "value")
    for number in 0... {
      try Task.checkCancellation()
      let file = someone.folder.appending(path: "value").path
      let put = try await laptop.etcdctl(0, ["put", isNew ? "big\(number)" : "big"], input: file)
      if put.everything.contains("database space exceeded") { break }
      try #require(put.status == 0, "\(put.everything)")
    }
  }

  @Test func `An alarm is cleared only after its cause is gone`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try setQuota(4_194_304, of: laptop)
      try await laptop.found()
      #expect(try await someone.quorate("alarms").status == 0)
      try await fill(laptop)
      let list = try await someone.quorate("alarms")
      #expect(list.status == 1 && list.output.contains("NOSPACE"), "\(list.everything)")
      #expect(list.errorOutput.contains("quorate defrag --compact"), "\(list.everything)")
      let early = try await someone.quorate("alarms", "disarm", "--yes")
      #expect(early.status == 1, "\(early.everything)")
      #expect(early.errorOutput.contains("database has reached its quota"), "\(early.everything)")
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 1 && apply.errorOutput.contains("quorate alarms"), "\(apply.everything)")
      let defrag = try await someone.quorate("defrag", "--compact", "--yes")
      #expect(defrag.errorOutput.contains("warning: the NOSPACE alarm is active on infra"), "\(defrag.everything)")
      #expect(defrag.output.contains("defragmented"), "\(defrag.everything)")
      let disarm = try await someone.quorate("alarms", "disarm", "--yes")
      #expect(disarm.status == 0, "\(disarm.everything)")
      #expect(try await someone.quorate("health").status == 0)
      let traffic = try await laptop.traffic()
      try await traffic.expectAllIsWell()
    }
  }

  @Test(.long) func `An alarm can be cured while a member is dead, and only then can that member be replaced`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try setQuota(4_194_304, of: laptop)
      try await laptop.found()
      try await fill(laptop)
      try await laptop.stop(2)
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 1 && apply.errorOutput.contains("the NOSPACE alarm is active"), "\(apply.everything)")
      let refused = try await someone.quorate("defrag", "--compact", "--yes")
      #expect(refused.status == 1 && refused.errorOutput.contains("--accept-downtime"), "\(refused.everything)")
      let defrag = try await someone.quorate("defrag", "--compact", "--yes", "--accept-downtime")
      #expect(defrag.status == 0, "\(defrag.everything)")
      let disarm = try await someone.quorate("alarms", "disarm", "--yes")
      #expect(disarm.output.contains("2 members are healthy"), "\(disarm.everything)")
      #expect(try await laptop.etcdctl(0, ["put", "after", "the alarm"]).status == 0)
      let plan = try await someone.quorate("plan")
      #expect(plan.status == 0 && plan.output.contains("infra2"), "\(plan.everything)")
    }
  }

  @Test(.long) func `A larger quota reaches the members while the alarm is active`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try setQuota(4_194_304, of: laptop)
      try await laptop.found()
      try await fill(laptop, withNewKeys: true)
      try setQuota(67_108_864, of: laptop)
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 1 && apply.errorOutput.contains("fix: quorate alarms"), "\(apply.everything)")
      let disarm = try await someone.quorate("alarms", "disarm", "--yes")
      #expect(disarm.status == 0, "\(disarm.everything)")
      #expect(disarm.errorOutput.contains("the member gets the configured quota: 64 MiB, not 4 MiB"))
      #expect(disarm.output.contains("3 members are healthy"), "\(disarm.everything)")
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
      let traffic = try await laptop.traffic()
      try await traffic.expectAllIsWell()
    }
  }
}
