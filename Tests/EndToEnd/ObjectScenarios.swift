import Foundation
import Testing

/// Single objects are restored from a snapshot into the running cluster.
@Suite(.serialized, .timeLimit(.minutes(10))) struct ObjectScenarios {
  @Test func `ConfigMaps that were deleted come back, and newer ones stay as they are`() async throws {
    try await Laptop.scenario { laptop in
      let someone = laptop.someone
      try #require(try await someone.quorate("apply", "--yes").status == 0)
      func put(_ name: String, _ value: String) async throws {
        try #require(try await laptop.etcdctl(0, ["put", "/registry/\(name)", value]).status == 0)
      }
      func value(_ name: String) async throws -> String {
        try await laptop.etcdctl(1, ["get", "/registry/\(name)", "--print-value-only"]).output
      }
      try await put("namespaces/shop", "shop")
      for name in ["hours", "prices", "settings"] { try await put("configmaps/shop/\(name)", "canary of \(name)") }
      let saved = try await someone.quorate("snapshot", "save", "backup.db")
      try #require(saved.status == 0, "\(saved.everything)")
      for name in ["hours", "prices"] {
        try #require(try await laptop.etcdctl(0, ["del", "/registry/configmaps/shop/\(name)"]).status == 0)
      }
      try await put("configmaps/shop/settings", "newer")
      try await put("configmaps/shop/offers", "new")

      let diff = try await someone.quorate("snapshot", "diff", "backup.db", "--detailed-exit-code")
      #expect(diff.status == 2 && diff.output.contains("1 came, 2 went, 1 changed"), "\(diff.everything)")
      #expect(try await someone.run("find", "home", "-name", "*.db*").output == "")

      // Without a terminal and without --yes, the plan is shown and nothing is done.
      let asked = try await someone.quorate("restore", "backup.db", "--only", "configmaps/shop/")
      #expect(asked.status == 1 && asked.output.contains("+ configmaps shop/hours"), "\(asked.everything)")
      #expect(try await value("configmaps/shop/hours") == "")

      let restored = try await someone.quorate(
        "restore", "backup.db", "--only", "/registry/configmaps/shop/", "--yes")
      #expect(restored.status == 0, "\(restored.everything)")
      #expect(restored.everything.contains("2 added"), "\(restored.everything)")
      #expect(
        restored.errorOutput.contains("something newer exists and is left as it is: configmaps shop/settings"),
        "\(restored.everything)")
      #expect(try await value("configmaps/shop/hours") == "canary of hours\n")
      #expect(try await value("configmaps/shop/prices") == "canary of prices\n")
      #expect(try await value("configmaps/shop/settings") == "newer\n")
      #expect(try await value("configmaps/shop/offers") == "new\n")
      // The previous state was saved, and no value was printed or written to a journal.
      #expect(restored.everything.firstMatch(of: /kept:\n +(\S+)\n/) != nil, "\(restored.everything)")
      #expect(!(asked.everything + restored.everything + someone.journals).contains("canary"))

      let again = try await someone.quorate("restore", "backup.db", "--only", "configmaps/shop/", "--yes")
      #expect(again.status == 0 && again.everything.contains("Nothing to do"), "\(again.everything)")
      let newer = try await someone.quorate("restore", "backup.db", "--only", "configmaps/shop/settings", "--yes")
      #expect(newer.status == 1 && newer.errorOutput.contains("something newer exists"), "\(newer.everything)")
      let none = try await someone.quorate("restore", "backup.db", "--only", "configmaps/shop/offers", "--yes")
      #expect(none.status == 1 && none.errorOutput.contains("has no objects for"), "\(none.everything)")
      for arguments in [["--only", ""], ["--only", "/registry/"], ["--cluster", "laptop", "--namespace", "shop"]] {
        let refused = try await someone.start(["restore", "backup.db"] + arguments).ended()
        #expect(refused.status == 64, "\(refused.everything)")
      }
      #expect(try await value("configmaps/shop/settings") == "newer\n")
    }
  }
}
