import Foundation
import Testing

extension OnTheLab {
  /// The commands of the pages for operators, as they are written, on a cluster of three with two more hosts.
  @Suite(.long, .enabled(if: Lab.all.count >= 5, "the lab has fewer than five hosts: Tests/Lab/up --hosts 5"))
  struct Pages {
    private var fourth: String { Lab.all[3].address }
    private var fifth: String { Lab.all[4].address }

    private func expectHealth(of count: Int, _ someone: Operator) async throws {
      let health = try await someone.quorate("health")
      #expect(health.status == 0 && health.output.contains("quorum \(count) of \(count)"), "\(health.everything)")
    }

    @Test func `The commands for everyday work do what their pages say`() async throws {
      let someone = try await Lab.founded(altering: true)
      try await someone.follow(.operation("README"))
      try await someone.follow(.operation("move-the-leader"))
      try await someone.follow(.operation("defrag"))
      try await someone.follow(.operation("expired-certificates"))
      try await someone.follow(.operation("pause-a-member"))
      try await someone.follow(.operation("update-all-programs", 1))
      try await someone.follow(PageBlock("docs/hosts.md", 1), replacing: ["images.tar": Lab.cache + "/cache/pause.tar"])

      let objects = ["namespaces/shop", "configmaps/shop/prices", "configmaps/shop/hours", "secrets/shop/till"]
      for object in objects { _ = try await Lab.etcdctl(0, "put /registry/\(object) kept") }
      try #require(try await someone.quorate("snapshot", "save", "monday.db").status == 0)
      for object in objects.dropFirst() { _ = try await Lab.etcdctl(0, "del /registry/\(object)") }
      try await someone.follow(.operation("bring-back-objects"))
      let values = try await Lab.etcdctl(1, "get --prefix /registry/ --print-value-only")
      #expect(values.split(separator: "\n") == objects.map { _ in "kept" })

      let authority = "/etc/kubernetes/pki/etcd/ca.crt"
      let before = try await Lab.hosts[0].read(authority)
      try await someone.follow(.operation("rotate-the-ca"))
      let after = try await Lab.hosts[0].read(authority)
      #expect(after != before)
      #expect(try someone.read("pki/etcd/ca.crt") == after)
      try await expectHealth(of: 3, someone)
    }

    @Test func `The commands that add, remove and rebuild members do what their pages say`() async throws {
      let someone = try await Lab.founded(altering: true)
      try await someone.follow(.operation("rebuild-a-member"))
      try await someone.follow(.operation("add-a-member"), replacing: ["10.0.0.9": fourth, "10.0.0.10": fifth])
      try await expectHealth(of: 5, someone)
      // The page says that an even number must be allowed.
      let text = try someone.read("cluster.yaml")
      try someone.write(text.replacing("spec:\n", with: "spec:\n  allowEvenMembers: true\n"), to: "cluster.yaml")
      try await someone.follow(.operation("remove-a-member"))
      try await expectHealth(of: 4, someone)
    }

    @Test func `The commands for alarms do what their page says`() async throws {
      let someone = try await Lab.founded(altering: true)
      try await someone.follow(.operation("alarms", 0))
      try await Lab.raiseAlarm(1)
      try await someone.follow(.operation("alarms", 1))
      try await someone.follow(.operation("alarms", 3))
      try await expectHealth(of: 3, someone)
      try await Lab.raiseAlarm(1)
      try await Lab.call("power-cut", "host2")
      let despite = " || [ $? = 69 ]"
      try await someone.follow(
        .operation("alarms", 2),
        replacing: [
          "10.0.0.9": fourth, "--accept-downtime": "--accept-downtime" + despite, "disarm": "disarm" + despite,
        ])
      try await expectHealth(of: 3, someone)
    }

    @Test func `The command that replaces a member does what its page says`() async throws {
      let someone = try await Lab.founded(altering: true)
      try await someone.follow(.operation("replace-a-member"), replacing: ["10.0.0.9": fourth])
      try await expectHealth(of: 3, someone)
      #expect(try await Lab.etcdctl(0, "member list").contains(", infra3,"))
    }
  }
}
