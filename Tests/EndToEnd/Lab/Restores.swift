import Foundation
import Testing

extension OnTheLab {
  /// Snapshots, and restoring clusters from them, on hosts with a kubelet.
  @Suite struct Restores {
    @Test(.long)
    func `A cluster that lost all data is restored from a snapshot, with the image's tools if a host has none`()
      async throws
    {
      let someone = try await Lab.founded(altering: true)
      #expect(try await someone.quorate("unlock").output.contains("No lock is held."))
      try await Lab.etcdctl(0, "put early kept")
      let saved = try await someone.quorate("snapshot", "save", "backup.db")
      #expect(saved.status == 0, "\(saved.everything)")
      let status = try await someone.quorate("snapshot", "status", "backup.db")
      #expect(status.status == 0 && status.output.contains("revision  2"), "\(status.everything)")
      try await Lab.etcdctl(0, "put late lost")
      try await Lab.hosts[2].shell("mv /usr/bin/etcdctl /root/")
      for host in Lab.hosts { try await host.loseData() }
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 1 && apply.errorOutput.contains("the member has lost its data"), "\(apply.everything)")
      let restored = try await someone.quorate("restore", "backup.db", "--cluster", "prod")
      #expect(restored.status == 0, "\(restored.everything)")
      #expect(restored.output.contains("3 members are healthy"), "\(restored.everything)")
      try await Lab.hosts[2].shell("mv /root/etcdctl /usr/bin/")
      try await expectRestored(someone)
    }

    @Test(.long) func `A running cluster goes back to a snapshot and forward again, under kubelets`() async throws {
      let someone = try await Lab.founded(altering: true)
      try await Lab.etcdctl(0, "put early kept")
      try #require(try await someone.quorate("snapshot", "save", "backup.db").status == 0)
      try await Lab.etcdctl(0, "put late lost")
      let killed = try someone.start(["restore", "backup.db", "--cluster", "prod", "--no-backup"])
      #expect(await killed.wrote("Swap in the restored data"))
      killed.signal(SIGKILL)
      _ = await killed.ended()
      let undone = try await Program.unlocked { try await someone.quorate("restore", "--undo", "--cluster", "prod") }
      #expect(undone.status == 0, "\(undone.everything)")
      while try await someone.quorate("health").status != 0 { try Task.checkCancellation() }
      #expect(try await Lab.etcdctl(1, "get late --print-value-only") == "lost\n")
      let restored = try await someone.quorate("restore", "backup.db", "--cluster", "prod")
      #expect(restored.status == 0, "\(restored.everything)")
      try await expectRestored(someone)
    }

    @Test(.long) func `The cluster is rebuilt from one survivor, with reinstalled hosts as its other members`()
      async throws
    {
      let someone = try await Lab.founded(altering: true)
      try await Lab.etcdctl(0, "put early kept")
      for host in Lab.hosts.dropFirst() {
        try await host.loseData()
        try await host.shell(
          "rm -rf /etc/kubernetes /etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf")
        try await host.shell("mkdir -p /etc/kubernetes/manifests; systemctl daemon-reload")
      }
      let restored = try await someone.quorate("restore", "--from-member", "infra0", "--cluster", "prod")
      #expect(restored.status == 0, "\(restored.everything)")
      try await expectRestored(someone)
    }

    /// Expects that every member has the snapshot's key and not the later one, and that nothing is left to do.
    private func expectRestored(_ someone: Operator) async throws {
      for member in Lab.hosts.indices {
        #expect(try await Lab.etcdctl(member, "get early --print-value-only") == "kept\n")
        #expect(try await Lab.etcdctl(member, "get late") == "")
      }
      let plan = try await someone.quorate("plan", "--detailed-exit-code")
      #expect(plan.status == 0, "\(plan.everything)")
      let left = try await Lab.hosts[0].shell("ls /etc/kubernetes/quorate /var/lib/etcd")
      #expect(!left.contains("restore"), "\(left)")
    }
  }
}

extension Lab {
  /// Runs etcdctl on a member's host, against that member. Returns what it prints.
  @discardableResult
  static func etcdctl(_ member: Int, _ words: String) async throws -> String {
    try await hosts[member].shell(
      "cd /etc/kubernetes/pki/etcd; ETCDCTL_API=3 etcdctl --endpoints=https://\(hosts[member].address):2379 "
        + "--cacert=ca.crt --cert=healthcheck-client.crt --key=healthcheck-client.key \(words)")
  }
}

extension LabHost {
  /// Removes the member and its data.
  func loseData() async throws {
    try await shell("systemctl stop kubelet; pkill -x etcd; while pidof etcd; do :; done; rm -rf /var/lib/etcd/member")
  }
}
