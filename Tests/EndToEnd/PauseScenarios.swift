import Foundation
import Testing

/// Members that are paused for work on their hosts, on this machine.
@Suite(.timeLimit(.minutes(10))) struct PauseScenarios {
  @Test func `While a member is paused the others serve, and no second one is paused`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      try #require(try await someone.quorate("member", "move-leader", "infra1", "--yes").status == 0)
      let traffic = try await laptop.traffic([0, 2])
      let paused = try await someone.quorate("member", "pause", "infra1", "--yes")
      #expect(paused.status == 0, "\(paused.everything)")
      #expect(paused.everything.contains("so do quorate apply"), "\(paused.everything)")
      #expect(try laptop.process(1) == nil && laptop.supervisor(1) == nil)
      #expect(FileManager.default.fileExists(atPath: laptop.root(1) + "/var/lib/etcd/member/wal"))
      let written = try await laptop.etcdctl(0, ["put", "paused", "yes"])
      #expect(written.status == 0, "\(written.everything)")
      let again = try await someone.quorate("member", "pause", "infra1", "--yes")
      #expect(again.status == 0 && again.output.contains("Nothing to do"), "\(again.everything)")
      let second = try await someone.quorate("member", "pause", "infra2", "--yes", "--accept-downtime")
      #expect(second.status == 1, "\(second.everything)")
      #expect(second.errorOutput.contains("infra2 cannot be paused now"), "\(second.everything)")
      #expect(try await someone.quorate("health").status == 1)
      let resumed = try await someone.quorate("member", "resume", "infra1", "--yes")
      #expect(resumed.status == 0, "\(resumed.everything)")
      #expect(resumed.output.contains("3 members are healthy"), "\(resumed.everything)")
      let running = try await someone.quorate("member", "resume", "infra1", "--yes")
      #expect(running.status == 0 && running.output.contains("Nothing to do"), "\(running.everything)")
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
      try await traffic.expectAllIsWell()
    }
  }

  @Test func `A paused member is not taken for a crashed one, and nothing starts it silently`() async throws {
    try await Laptop.scenario(spare: 1) { laptop in
      let someone = laptop.someone
      try await laptop.found()
      try #require(try await someone.quorate("member", "pause", "infra2", "--yes").status == 0)
      // infra1 is a member and infra3 is none, so this replacement is done already.
      for command in [["status"], ["health"], laptop.replacing(3, with: 1), laptop.adding(3)] {
        let told = try await someone.start(command).ended()
        #expect(told.status == 1 && told.errorOutput.contains("is paused since 20"), "\(told.everything)")
        #expect(told.errorOutput.contains("quorate member resume infra2"), "\(told.everything)")
        #expect(
          !told.everything.contains("nothing answers") && !told.everything.contains("apply"), "\(told.everything)")
      }
      #expect(try laptop.process(2) == nil)
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 0 && apply.errorOutput.contains("and this plan starts it"), "\(apply.everything)")
      try await laptop.stop(2)
      #expect(try await !someone.quorate("status").everything.contains("paused"))
    }
  }
}
