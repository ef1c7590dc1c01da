import Foundation
import Testing

/// Commands that roll over the hosts of a cluster on this machine.
@Suite(.timeLimit(.minutes(10))) struct RollScenarios {
  @Test func `A roll goes host by host, stops at a failure, and continues with the hosts that are left`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await laptop.found()
      try #require(try await someone.quorate("member", "move-leader", "infra0", "--yes").status == 0)
      let script = #"cd "$0" && [ ! -e "fail-$QUORATE_MEMBER" ] && echo "$QUORATE_MEMBER $(umask) $1" >>turns"#
      let roll = ["roll", "--yes", "--", "sh", "-c", script, someone.folder.path, "a $b"]
      try someone.write("", to: "fail-infra2")
      let failed = try await someone.start(roll).ended()
      #expect(failed.status == 1 && failed.errorOutput.contains("done on infra1"), "\(failed.everything)")
      #expect(try someone.read("turns") == "infra1 0022 a $b\n")
      #expect(failed.errorOutput.contains("the whole output is in \(laptop.quorateFolder(2))/roll.log"))

      try FileManager.default.removeItem(at: someone.folder.appending(path: "fail-infra2"))
      let continued = try await someone.start(roll).ended()
      #expect(continued.status == 0, "\(continued.everything)")
      #expect(try someone.read("turns") == ["infra1", "infra2", "infra0"].map { "\($0) 0022 a $b\n" }.joined())
      for member in 0..<3 { #expect(!FileManager.default.fileExists(atPath: laptop.quorateFolder(member) + "/roll")) }

      // Without --yes, so that this machine would survive a fault in the check.
      let reboot = try await someone.quorate("roll", "--reboot", "--dry-run")
      #expect(reboot.status == 1 && reboot.errorOutput.contains("cannot be rebooted"), "\(reboot.everything)")

      try await someone.follow(.operation("patch-the-hosts", 1))
      try #require(try await someone.quorate("member", "pause", "infra2", "--yes").status == 0)
      #expect(try await someone.quorate("health", "--can-stop", "infra1").status == 1)
      #expect(try await someone.quorate("health", "--can-stop", "infra2").status == 0)
      try someone.write("", to: "turns")
      let refused = try await someone.start(roll).ended()
      #expect(refused.status == 1 && refused.errorOutput.contains("must not be changed now"), "\(refused.everything)")
      let paused = try await someone.start(["roll", "--hosts", "infra2"] + roll.dropFirst()).ended()
      #expect(paused.status == 0, "\(paused.everything)")
      #expect(try someone.read("turns") == "infra2 0022 a $b\n" && laptop.process(2) == nil)
    }
  }

  @Test(.long) func `No host may stop while a run is changing the cluster`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await laptop.found()
      let gate = someone.folder.appending(path: "gate").path
      try #require(mkfifo(gate, 0o600) == 0)
      let roll = try someone.start(["roll", "--yes", "-o", "json", "--hosts", "infra1", "--", "cat", gate])
      try #require(await roll.wrote(#""type":"host-started""#))
      #expect(try await someone.quorate("health", "--can-stop", "infra2").status == 75)
      _ = try await someone.run("sh", "-c", ": >gate")
      #expect(await roll.ended().status == 0)
    }
  }
}
