import Foundation
import Testing

/// Finding differences from the configuration, and removing etcd from hosts, with three members on this machine.
@Suite(.serialized, .timeLimit(.minutes(10))) struct DriftScenarios {
  @Test func `Nothing differs after apply, and every change made by hand is reported`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      let none = try await someone.quorate("diff")
      #expect(none.status == 0, "\(none.everything)")
      #expect(none.output.contains("No drift: laptop is as the configuration describes it."))
      let manifest = laptop.quorateFolder(1) + "/member.unit"
      let text = try String(contentsOfFile: manifest, encoding: .utf8)
      try Data(text.replacing("--snapshot-count=10000", with: "--snapshot-count=77").utf8).write(
        to: URL(filePath: manifest))
      try FileManager.default.setAttributes(
        [.posixPermissions: 0o644], ofItemAtPath: laptop.root(2) + "/etc/kubernetes/pki/etcd/peer.key")
      let diff = try await someone.quorate("diff")
      #expect(diff.status == 2, "\(diff.everything)")
      #expect(diff.output.contains("content differs: --snapshot-count is 77, not 10000"), "\(diff.output)")
      #expect(diff.output.contains("- argument=--snapshot-count=77"))
      #expect(diff.output.contains("+ argument=--snapshot-count=10000"))
      #expect(diff.output.contains("certificate \(laptop.root(2))/etc/kubernetes/pki/etcd/peer.key  key mode is 0644"))
      #expect(!diff.output.contains("infra0  127.0.0.1"))
      let json = try await someone.quorate("diff", "--output", "json")
      #expect(json.status == 2)
      #expect(json.output.contains(#""type":"drift","host":"infra1","kind":"manifest""#), "\(json.output)")
      #expect(json.output.contains(#""type":"summary","cluster":"laptop""#))
      #expect(try await someone.quorate("apply", "--yes").status == 0)
      #expect(try await someone.quorate("diff").status == 0)
    }
  }

  @Test func `A member is removed from the cluster before its host is reset, and never if that would cost the quorum`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      let unknown = try await someone.quorate("reset", "--hosts", "infra7")
      #expect(unknown.status == 64 && unknown.errorOutput.contains("there is no host infra7"), "\(unknown.everything)")
      let reset = try await someone.quorate("reset", "--hosts", "infra2", "--yes")
      #expect(reset.status == 0, "\(reset.everything)")
      #expect(reset.errorOutput.contains("2 voters are left (infra0, infra1), 2 of them serve, and the quorum is 2"))
      #expect(try laptop.process(2) == nil)
      let members = try await laptop.etcdctl(0, ["member", "list"])
      #expect(members.output.split(separator: "\n").count == 2, "\(members.everything)")
      let rest = try Self.files(below: laptop.root(2))
      #expect(!rest.isEmpty && rest.allSatisfy { $0.hasPrefix("var/lib/etcd/") || $0.hasPrefix("run/") }, "\(rest)")
      try await laptop.stop(1)
      let refused = try await someone.quorate("reset", "--hosts", "infra1", "--yes")
      #expect(refused.status == 1, "\(refused.everything)")
      #expect(refused.errorOutput.contains("now: nothing was changed on any host"), "\(refused.everything)")
    }
  }

  @Test func `A whole cluster is reset, with its data and CA only if the cluster is named`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      let wrong = try await someone.quorate("reset", "--delete-data", "prod", "--yes")
      #expect(wrong.status == 64 && wrong.errorOutput.contains("the cluster is laptop"), "\(wrong.everything)")
      try Data("mine\n".utf8).write(to: URL(filePath: laptop.quorateFolder(1) + "/mine"))
      let reset = try await someone.quorate("reset", "--yes")
      #expect(reset.status == 0, "\(reset.everything)")
      #expect(reset.errorOutput.contains("etcd's data and the CA stay"), "\(reset.everything)")
      #expect(reset.output.contains("once the data that was kept is moved away"), "\(reset.everything)")
      for member in 0..<3 {
        #expect(try laptop.process(member) == nil)
        let files = try Self.files(below: laptop.root(member)).filter { !$0.hasPrefix("var/lib/etcd/") }
        let kept = files.filter { !$0.hasPrefix("run/") }
        let expected: [Set<String>] = [
          ["etc/kubernetes/pki/etcd/ca.crt", "etc/kubernetes/pki/etcd/ca.key"], ["etc/kubernetes/quorate/mine"], [],
        ]
        #expect(Set(kept) == expected[member])
      }
      let again = try await someone.quorate("reset", "--delete-data", "laptop", "--yes", "--no-backup")
      #expect(again.status == 0, "\(again.everything)")
      #expect(try Self.files(below: laptop.root(0)).filter { !$0.hasPrefix("run/") } == [])
    }
  }

  @Test(.long) func `With --delete-data, nothing is left`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      let reset = try await someone.quorate("reset", "--delete-data", "laptop", "--yes")
      #expect(reset.status == 0, "\(reset.everything)")
      #expect(reset.errorOutput.contains("etcd's data is deleted"), "\(reset.everything)")
      #expect(reset.errorOutput.contains("the CA's key is deleted"), "\(reset.everything)")
      for member in 0..<3 {
        #expect(try Self.files(below: laptop.root(member)).filter { !$0.hasPrefix("run/") } == [])
      }
      let plan = try await someone.quorate("plan")
      #expect(plan.status == 0 && plan.output.contains("founding"), "\(plan.everything)")
    }
  }

  /// The files below a folder, by relative path. Empty folders do not count.
  private static func files(below folder: String) throws -> [String] {
    try FileManager.default.subpathsOfDirectory(atPath: folder).filter { path in
      var isFolder: ObjCBool = false
      return FileManager.default.fileExists(atPath: folder + "/" + path, isDirectory: &isFolder) && !isFolder.boolValue
    }.sorted()
  }
}
