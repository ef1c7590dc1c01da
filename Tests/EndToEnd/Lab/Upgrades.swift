import Foundation
import Testing

extension OnTheLab {
  /// Upgrades from Debian 12's etcd to Debian 13's, the next minor version, on hosts with a kubelet.
  @Suite struct Upgrades {
    /// The version of the newer etcd. The hosts have its image.
    private func version() async throws -> String {
      let said = try await Lab.run([Lab.cache + "/newer-etcd/etcd", "--version"])
      return try #require(said.firstMatch(of: /etcd Version: (\S+)/).map { String($0.output.1) })
    }

    /// A cluster with the older etcd, which a recent Kubernetes does not take by itself.
    private func founded() async throws -> Operator {
      let someone = try await Lab.blank(.lab(also: Lab.isOldest ? [] : ["etcd: {version: 3.4.23}"]))
      let apply = try await someone.quorate("apply", "--yes")
      try #require(apply.status == 0, "\(apply.everything)")
      return someone
    }

    @Test
    func `Members are upgraded to the next minor version while a client writes, and the configuration records it`()
      async throws
    {
      let someone = try await founded()
      let version = try await version()
      let image = "\(Lab.registry)/etcd:\(version)-0"
      try await Lab.hosts[1].shell(
        "ctr -n k8s.io images export /root/etcd.tar \(image); ctr -n k8s.io images rm \(image)")
      let missing = try await someone.quorate("upgrade", "--to", version, "--yes")
      #expect(missing.status == 1 && missing.errorOutput.contains("infra1 has no \(image)"), "\(missing.everything)")
      let load = try await someone.quorate("images", "load", Lab.hosts[1].disk + "/root/etcd.tar", "--to", version)
      #expect(load.status == 0, "\(load.everything)")
      try #require(try await someone.quorate("member", "move-leader", "infra0", "--yes").status == 0)
      let traffic = try await Lab.traffic([0, 1, 2], of: someone)
      let upgrade = try await someone.quorate("upgrade", "--to", version, "--yes")
      #expect(upgrade.status == 0, "\(upgrade.everything)")
      #expect(upgrade.output.contains("infra0     is the last one"), "\(upgrade.everything)")
      #expect(upgrade.output.contains("The configuration now says etcd.version: \(version)."), "\(upgrade.everything)")
      for member in Lab.hosts.indices {
        #expect(try await Lab.etcdctl(member, "endpoint status").contains(" \(version),"))
      }
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
      // Editing one line of the configuration does not cause a downgrade.
      let text = try someone.read("cluster.yaml")
      try someone.write(text.replacing("{version: \(version)}", with: "{version: 3.4.23}"), to: "cluster.yaml")
      let back = try await someone.quorate("apply", "--yes")
      #expect(back.status == 1 && back.errorOutput.contains("etcd does not go back"), "\(back.everything)")
      try await traffic.expectAllIsWell()
    }

    @Test(.long) func `If a member's new image does not run, it goes back to the old one, and so do the others`()
      async throws
    {
      let someone = try await founded()
      let version = try await version()
      let image = "\(Lab.registry)/etcd:\(version)-0"
      // Another image with that name, which does not contain etcd.
      try await Lab.hosts[2].shell("ctr -n k8s.io images tag --force \(Lab.pauseImage) \(image)")
      try #require(try await someone.quorate("member", "move-leader", "infra0", "--yes").status == 0)
      let traffic = try await Lab.traffic([0, 1, 2], of: someone)
      let upgrade = try await someone.quorate("upgrade", "--to", version, "--yes")
      #expect(upgrade.status == 1, "\(upgrade.everything)")
      #expect(upgrade.output.contains("did not start, and is being rolled back"), "\(upgrade.everything)")
      #expect(upgrade.errorOutput.contains("it was rolled back, and runs as before"), "\(upgrade.everything)")
      #expect(try await someone.quorate("health").status == 0)
      let back = try await someone.quorate("apply", "--yes")
      #expect(back.status == 0, "\(back.everything)")
      #expect(try await Lab.etcdctl(1, "endpoint status").contains(" 3.4."))
      try await traffic.expectAllIsWell()
    }
  }
}
