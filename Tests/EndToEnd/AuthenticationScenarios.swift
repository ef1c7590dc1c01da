import Foundation
import Testing

/// If a member's JSON gateway accepts no calls from Quorate, it uses gRPC.
@Suite(.timeLimit(.minutes(10))) struct AuthenticationScenarios {
  /// Types the commands that a fix suggests, and adds a password if they would ask for one.
  private func type(_ text: String, as someone: Operator) async throws {
    let lines = text.split(separator: "\n").map { $0.trimmingCharacters(in: .whitespaces) }
    let commands = lines.filter { $0.hasPrefix("export ETCDCTL") || $0.hasPrefix("etcdctl ") }
    try #require(commands.count > 1, "\(text)")
    // On a busy machine etcdctl's own five seconds can be too short.
    let script = (["export ETCDCTL_COMMAND_TIMEOUT=60s"] + commands).joined(separator: " && ").replacing(
      "--user root ", with: "--user root:secret ")
    let typed = try await someone.run("sh", "-c", script)
    #expect(typed.status == 0, "\(script): \(typed.everything)")
  }

  @Test(.long)
  func `With etcd's authentication on, the missing user is reported with its fix, and then everything works`()
    async throws
  {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try await laptop.found()
      try await laptop.authenticate()
      let lacking = try await someone.quorate("health")
      #expect(lacking.errorOutput.contains("etcd has no user kube-etcd-healthcheck-client"), "\(lacking.everything)")
      #expect(lacking.output.contains("quorum 3 of 3") && !lacking.everything.contains("quorate restore"))
      let refused = try await someone.quorate("snapshot", "save", "one.db")
      #expect(refused.status == 1, "\(refused.everything)")
      #expect(refused.errorOutput.contains("etcd has no user kube-etcd-healthcheck-client"), "\(refused.everything)")
      let asked = refused.errorOutput.split(separator: "\n").filter { $0.contains("etcd has no user") }
      #expect(asked.count == 1 && refused.errorOutput.contains("the members of infra"), "\(refused.everything)")
      // The snapshot before a change needs the user too, and does not wait until someone adds it.
      let compaction = try await someone.quorate("defrag", "--compact", "--yes")
      #expect(compaction.status == 1 && !compaction.everything.contains("after 60 s"), "\(compaction.everything)")
      #expect(compaction.errorOutput.contains("cannot take a snapshot"), "\(compaction.everything)")
      try await type(refused.errorOutput, as: someone)

      for command in [
        ["health"], ["status"], ["snapshot", "save", "one.db"], ["snapshot", "prove", "one.db"], ["alarms"],
        ["defrag", "--compact", "--yes"], ["member", "move-leader", "infra1", "--yes"],
        ["plan", "--detailed-exit-code"],
        ["restore", "one.db", "--cluster", "laptop"], ["health"],
      ] {
        let ending = try await someone.start(command, secrets: []).ended()
        #expect(ending.status == 0, "\(command): \(ending.everything)")
        #expect(!ending.everything.contains("authentication"), "\(command): \(ending.everything)")
        if command == ["health"] { #expect(ending.output.contains("hashes equal"), "\(ending.everything)") }
        if command[0] == "restore" { #expect(ending.output.contains("snapshot"), "\(ending.everything)") }
      }
    }
  }

  @Test(.long) func `With etcd's authentication on, members come and go, and are upgraded if etcd allows it`()
    async throws
  {
    try await Laptop.scenario(spare: 2) { laptop in
      let someone = laptop.someone
      try await laptop.found()
      try await laptop.authenticate(with: "kube-etcd-healthcheck-client")
      let traffic = try await laptop.traffic([0, 2])
      /// Runs a command that must succeed, with a folder's programs first in the search path.
      func succeed(_ arguments: [String], _ programs: String? = nil) async throws {
        let ending = try await someone.start(arguments, programs: programs).ended()
        try #require(ending.status == 0, "\(arguments): \(ending.everything)")
      }
      try await succeed(laptop.adding(3))
      try await succeed(laptop.replacing(1, with: 4))
      try await succeed(["member", "remove", "infra3", "--yes"])
      try await succeed(["plan", "--detailed-exit-code"])

      // The same etcd, in another folder.
      let programs = someone.folder.appending(path: "programs").path
      let copied = try await someone.run("sh", "-c", "mkdir programs && cp \"$(command -v etcd)\" programs/")
      try #require(copied.status == 0, "\(copied.everything)")
      try await succeed(["upgrade", "--to", try await version(programs, someone), "--yes"], programs)
      try await traffic.expectAllIsWell(at: [0, 2, 4].map(laptop.clientURL))

      if let newer = ProcessInfo.processInfo.environment["QUORATE_NEWER_ETCD"] {
        let upgrade = ["upgrade", "--to", try await version(newer, someone), "--yes"]
        let refused = try await someone.start(upgrade, programs: newer).ended()
        #expect(
          refused.status != 0 && refused.errorOutput.contains("etcd's authentication is on"), "\(refused.everything)")
        try await type(refused.errorOutput, as: someone)
        try await succeed(upgrade, newer)
        let enabled = try await laptop.etcdctl(0, ["auth", "enable"])
        try #require(enabled.status == 0, "\(enabled.everything)")
        for arguments in [
          ["health"], laptop.adding(3), ["member", "remove", "infra4", "--yes"], ["snapshot", "save", "one.db"],
          ["health"],
        ] { try await succeed(arguments, newer) }
      }
    }
  }

  private func version(_ programs: String, _ someone: Operator) async throws -> String {
    let said = try await someone.run("\(programs)/etcd", "--version")
    return try #require(said.output.firstMatch(of: /etcd Version: (\S+)/).map { String($0.output.1) })
  }
}

extension Laptop {
  /// Turns etcd's authentication on, with the user root and its password `secret`.
  ///
  /// - Parameter user: A user with the role root, identified by its certificate; nil: none is added.
  fileprivate func authenticate(with user: String? = nil) async throws {
    let added = user.map { [["user", "add", $0, "--no-password"], ["user", "grant-role", $0, "root"]] } ?? []
    let root = [["user", "add", "root:secret"], ["user", "grant-role", "root", "root"]]
    for arguments in root + added + [["auth", "enable"]] {
      let ending = try await etcdctl(0, arguments)
      try #require(ending.status == 0, "\(ending.everything)")
    }
  }
}
