import Foundation
import Testing

extension OnTheLab {
  /// Adding, removing and replacing members on hosts with a kubelet, while a client writes.
  @Suite struct Members {
    /// A configuration that allows two members.
    private static let file = ClusterFile.lab(also: ["allowEvenMembers: true"])

    @Test(.long)
    func `A member leaves, another is replaced, one comes back, and one without its data joins again`()
      async throws
    {
      let someone = try await Lab.founded(altering: true)
      try someone.write(Self.file.text, to: "cluster.yaml")
      let moved = try await someone.quorate("member", "move-leader", "infra2", "--yes")
      #expect(moved.status == 0, "\(moved.everything)")
      let defrag = try await someone.quorate("defrag", "--yes")
      #expect(defrag.status == 0, "\(defrag.everything)")
      #expect(try await someone.quorate("alarms").output.contains("no active alarm"))
      try await Lab.raiseAlarm(1)
      let alarms = try await someone.quorate("alarms")
      #expect(alarms.status == 1 && alarms.output.contains("NOSPACE"), "\(alarms.everything)")
      let disarm = try await someone.quorate("alarms", "disarm", "--yes")
      #expect(disarm.status == 0, "\(disarm.everything)")
      try #require(try await someone.quorate("member", "move-leader", "infra2", "--yes").status == 0)

      var traffic = try await Lab.traffic([0, 1], of: someone)
      // With two members left, each restart with the new list stops the cluster while it lasts.
      let remove = try await someone.quorate("member", "remove", "infra2", "--yes", "--accept-downtime")
      #expect(remove.status == 0, "\(remove.everything)")
      #expect(remove.output.contains("is about to stop"), "\(remove.everything)")
      #expect(try await Lab.hosts[2].shell("pidof etcd || ls /var/lib/etcd").contains("member.removed-"))
      let replace = try await someone.quorate(
        "member", "replace", "infra1", "infra2=\(Lab.hosts[2].address)", "--yes", "--accept-downtime")
      #expect(replace.status == 0, "\(replace.everything)")
      // A cluster of two stops while either restarts: nothing is lost, but clients wait.
      try await traffic.expectAllIsWell(at: [0, 2].map { "https://\(Lab.hosts[$0].address):2379" }, within: 60)

      traffic = try await Lab.traffic([0, 2], of: someone)
      let add = try await someone.quorate("member", "add", "infra1=\(Lab.hosts[1].address)", "--yes")
      #expect(add.status == 0, "\(add.everything)")
      #expect(add.output.contains("3 members are healthy"))
      for host in Lab.hosts {
        #expect(try await host.read("/etc/kubernetes/manifests/etcd.yaml").contains("infra2=https://"))
      }

      // Editing the configuration is enough: a member that is no longer in it is stopped, and its data is kept.
      var two = Self.file
      two.hosts.removeLast()
      try someone.write(two.text, to: "cluster.yaml")
      let fewer = try await someone.quorate("apply", "--yes", "--accept-downtime")
      #expect(fewer.status == 0, "\(fewer.everything)")
      #expect(try await Lab.hosts[2].shell("pidof etcd || ls /var/lib/etcd").contains("member.removed-"))
      try someone.write(Self.file.text, to: "cluster.yaml")
      let more = try await someone.quorate("apply", "--yes")
      #expect(more.status == 0 && more.output.contains("3 members are healthy"), "\(more.everything)")

      let wiped = Lab.hosts[1]
      try await wiped.shell(
        "systemctl stop kubelet; pkill -x etcd; while pidof etcd; do :; done; rm -rf /var/lib/etcd/member")
      let apply = try await someone.quorate("apply", "--yes")
      #expect(apply.status == 0, "\(apply.everything)")
      #expect(apply.output.contains("3 members are healthy"), "\(apply.everything)")
      #expect(try await someone.quorate("plan", "--detailed-exit-code").status == 0)
      try await traffic.expectAllIsWell(at: Lab.hosts.map { "https://\($0.address):2379" }, within: 60)
    }

    @Test(.long) func `apply stops a member that a killed run has removed but not stopped`() async throws {
      let someone = try await Lab.founded(altering: true)
      let list = try await Lab.call("run", "etcdctl", "host0", "member", "list")
      let id = try #require(list.firstMatch(of: /([0-9a-f]+), started, infra2,/)).output.1
      // etcd refuses while it has not known all members for five seconds. The test's time limit bounds this.
      while try await someone.run("etcdctl", "host0", "member", "remove", String(id)).status != 0 {
        try Task.checkCancellation()
        if try await !Lab.call("run", "etcdctl", "host0", "member", "list").contains(id) { break }
      }
      var two = Self.file
      two.hosts.removeLast()
      try someone.write(two.text, to: "cluster.yaml")
      let apply = try await someone.quorate("apply", "--yes", "--accept-downtime")
      #expect(apply.status == 0, "\(apply.everything)")
      let left = try await Lab.hosts[2].shell("pidof etcd || ls /var/lib/etcd /etc/kubernetes/manifests")
      #expect(left.contains("member.removed-") && !left.contains("etcd.yaml"), "\(left)\n\(apply.everything)")
    }

    @Test(.long) func `A reinstalled host takes its old member's place`() async throws {
      let someone = try await Lab.founded(altering: true)
      // The host is gone. From now on, another machine runs under its name.
      let traffic = try await Lab.traffic([0, 1], of: someone)
      try await Lab.hosts[2].shell("systemctl stop kubelet; pkill -x etcd; rm -rf /etc/kubernetes /var/lib/etcd")
      let dead = try await someone.quorate("apply", "--yes")
      #expect(dead.status == 0, "\(dead.everything)")
      try await traffic.expectAllIsWell()
    }
  }
}

extension Lab {
  /// Raises etcd's alarm that a member is out of space, as etcd does when the quota is reached.
  static func raiseAlarm(_ member: Int) async throws {
    try await hosts[member].shell(
      """
      cd /etc/kubernetes/pki/etcd
      ask() { curl -s --cacert ca.crt --cert healthcheck-client.crt --key healthcheck-client.key -d "$2" "https://\(hosts[member].address):2379$1"; }
      id=$(ask /v3/maintenance/status '{}' | sed 's/.*"member_id":"\\([0-9]*\\)".*/\\1/')
      ask /v3/maintenance/alarm "{\\"action\\": \\"ACTIVATE\\", \\"memberID\\": \\"$id\\", \\"alarm\\": \\"NOSPACE\\"}"
      """)
  }

  /// Starts a client that writes from the operator's machine, with a client certificate of the first of these members.
  /// Returns once its first write is acknowledged.
  static func traffic(_ members: [Int], of someone: Operator) async throws -> Traffic {
    let pki = hosts[members.first ?? 0].disk + "/etc/kubernetes/pki/etcd"
    let traffic = try Traffic(
      Traffic.Access(
        prefix: [verb("run")], endpoints: members.map { "https://\(hosts[$0].address):2379" },
        authority: pki + "/ca.crt", certificate: pki + "/healthcheck-client.crt", key: pki + "/healthcheck-client.key"),
      in: someone.folder)
    try #require(await traffic.begun())
    return traffic
  }
}
