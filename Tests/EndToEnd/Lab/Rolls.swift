import Foundation
import Testing

extension LabHost {
  /// What tells one boot of the host from another.
  var bootID: String { get async throws { try await shell("cat /proc/sys/kernel/random/boot_id") } }
}

extension OnTheLab {
  /// Hosts that are patched and rebooted under a real control plane.
  @Suite(
    .needsNodes,
    .enabled(if: Lab.all.count >= 4 && Lab.nodes.count >= 2 && !Lab.isBare, "Tests/Lab/up --hosts 4 --nodes 2"))
  struct KubernetesRolls {
    private static let patch = "echo patched >>/var/patches"

    private func boots() async throws -> Set<String> {
      var ids: Set<String> = []
      for host in Lab.all.prefix(3) { ids.insert(try await host.bootID) }
      return ids
    }

    @Test(.long) func `No request fails while all hosts are rebooted, also if the roll is killed midway`() async throws
    {
      let site = try await KubernetesSite.found()
      let someone = site.someone
      let first = try await boots()
      let whole = try await site.plane.during("roll --reboot") {
        try await someone.follow(
          .operation("patch-the-hosts"), replacing: ["apt-get -y upgrade": "sh -c '\(Self.patch)'"])
      }
      let second = try await boots()
      #expect(whole.failed == 0 && second.isDisjoint(with: first), "\(whole.errors)")

      let roll = ["roll", "--reboot", "--yes", "-o", "json", "--", "sh", "-c", Self.patch]
      let resumed = try await site.plane.during("roll --reboot, killed") {
        let killed = try someone.start(roll)
        let came = await killed.wrote("it is rebooting")
        killed.signal(SIGKILL)
        _ = await killed.ended()
        try #require(came)
        // One host is on its way down.
        while (try? await boots())?.isSubset(of: second) != false { try Task.checkCancellation() }
        while try await someone.quorate("health").status != 0 { try Task.checkCancellation() }
        let again = try await Program.unlocked { try await someone.start(roll).ended() }
        try #require(again.status == 0, "\(again.everything)")
      }
      #expect(resumed.failed == 0, "\(resumed.errors)")
      #expect(try await boots().isDisjoint(with: second))
      for host in Lab.all.prefix(3) { #expect(try await host.read("/var/patches") == "patched\npatched\n") }
      #expect(try await site.plane.client.lost() == [])
      try await site.expectSettled()
    }
  }
}
