import Foundation
import Testing

/// Plans that are saved and carried out later.
@Suite(.serialized, .timeLimit(.minutes(10))) struct SavedPlanScenarios {
  @Test(.long) func `After a saved plan that finishes an interrupted run, no other plan is carried out`() async throws {
    try await Laptop.scenario { laptop in
      // A run that was killed before its files were complete.
      let staged = laptop.quorateFolder(0) + "/staged-files"
      try FileManager.default.createDirectory(atPath: staged, withIntermediateDirectories: true)
      let plan = try await laptop.someone.quorate("plan", "--out", "saved.plan")
      #expect(plan.status == 0, "\(plan.everything)")
      let apply = try await laptop.someone.quorate("apply", "--plan", "saved.plan", "--yes")
      #expect(apply.status == 0, "\(apply.everything)")
      #expect(apply.output.contains("Next: quorate plan"), "\(apply.everything)")
      #expect(!FileManager.default.fileExists(atPath: staged))
      for member in 0..<3 { #expect(try laptop.process(member) == nil) }
    }
  }

  @Test(.long) func `A saved plan is judged by what it promised, although this version wants more`() async throws {
    try await Laptop.scenario(members: 1) { laptop in
      let someone = laptop.someone
      try await laptop.found()
      let flag = "spec:\n  etcd: {extraArgs: {snapshot-count: 5000}}\n"
      try someone.write(try someone.read("cluster.yaml").replacing("spec:\n", with: flag), to: "cluster.yaml")
      try #require(try await someone.quorate("plan", "--out", "saved.plan", "--accept-downtime").status == 0)
      // The host as an older version had it, whose plan left that script alone too.
      try Data(contentsOf: Repository.folder.appending(path: "Tests/Released/host/supervise.sh"))
        .write(to: URL(filePath: laptop.quorateFolder(0) + "/supervise.sh"))
      let apply = try await someone.quorate("apply", "--plan", "saved.plan", "--yes", "--accept-downtime")
      #expect(apply.status == 0 && apply.errorOutput.contains("`quorate apply` has more to do"), "\(apply.everything)")
      #expect(try await someone.quorate("plan").output.contains("supervise.sh"))
    }
  }
}
