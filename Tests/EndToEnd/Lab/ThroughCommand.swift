import Foundation
import Testing

extension OnTheLab {
  /// The transport `command`, with the lab's own way into a host in place of `docker exec`.
  @Suite struct ThroughCommand {
    @Test(.long) func `Without sshd, a cluster is founded, backed up and restored`() async throws {
      var file = ClusterFile.lab()
      file.hosts = Lab.hosts.map { "{name: \($0.name), address: \($0.address)}" }
      file.spec[0] = #"transport: {plugin: command, with: {through: [\#(Lab.verb("enter")), "{host}"]}}"#
      let someone = try await Lab.blank(file)
      for host in Lab.hosts { try await host.shell("systemctl stop ssh") }
      func etcdctl(_ words: String...) async throws -> String {
        // The lab's own `run etcdctl` needs sshd.
        try await Lab.hosts[1].shell(
          "cd /etc/kubernetes/pki/etcd; etcdctl --endpoints https://127.0.0.1:2379 --cacert ca.crt "
            + "--cert healthcheck-client.crt --key healthcheck-client.key " + words.joined(separator: " "))
      }
      @discardableResult func succeed(_ words: String...) async throws -> Program.Ending {
        let ending = try await someone.start(words).ended()
        try #require(ending.status == 0, "\(words): \(ending.everything)")
        return ending
      }

      try await succeed("apply", "--yes")
      try await succeed("plan", "--detailed-exit-code")
      _ = try await etcdctl("put", "kept", "before")
      try await succeed("snapshot", "save", "backup.db")
      _ = try await etcdctl("put", "kept", "after")
      try await succeed("restore", "backup.db", "--cluster", "prod")
      #expect(try await etcdctl("get", "kept") == "kept\nbefore\n")

      try await Lab.call("power-cut", "host2")
      let health = try await someone.quorate("health")
      #expect(health.status != 0 && health.everything.contains("host2 is off"), "\(health.everything)")
      try await Lab.call("boot", "host2")
    }
  }
}
