import Foundation
import Testing

/// Plans that one job saves, somebody reviews, and another job carries out.
@Suite(.timeLimit(.minutes(10))) struct ReviewScenarios {
  /// Jobs, each with a checkout of its own that is removed afterwards. Only the plan is handed on.
  private func job(_ block: PageBlock, of laptop: Laptop) async throws -> Program.Ending {
    let someone = laptop.someone
    let file = try someone.read("cluster.yaml").replacing("root: ./", with: "root: \(someone.folder.path)/")
    try someone.write(file, to: "checkout.yaml")
    let script = """
      quorate() { "$0" "$@"; }
      job=$(mktemp -d "$PWD/job.XXXXXX"); trap 'rm -r "$job"' EXIT
      cp checkout.yaml "$job/cluster.yaml"; mkdir -m 755 "$job/plugins.d"; [ ! -e change.plan ] || cp change.plan "$job"
      cd "$job"
      \(try block.text)
      for file in change.plan review.txt; do [ ! -e $file ] || cp $file ..; done
      """
    return try await someone.run("sh", "-ec", script, Repository.quorate)
  }

  @Test func `A plan is made, reviewed and applied by jobs in separate folders`() async throws {
    try await Laptop.scenario(members: 1) { laptop in
      let someone = laptop.someone
      let planned = try await job(PageBlock("docs/ci.md"), of: laptop)
      try #require(planned.status == 0, "\(planned.everything)")
      #expect(try someone.read("review.txt").contains("--initial-cluster-state"))
      #expect(!FileManager.default.fileExists(atPath: laptop.root(0)))
      let other = try await someone.quorate("apply", "--plan", "change.plan", "-e", "nosuch", "--yes")
      #expect(other.status == 64 && other.errorOutput.contains("another configuration"), "\(other.everything)")
      try FileManager.default.createDirectory(
        at: someone.folder.appending(path: "staging"), withIntermediateDirectories: false)
      try someone.write(
        try someone.read("cluster.yaml").replacing("127.0.0.1", with: "127.0.0.2"), to: "staging/cluster.yaml")
      #expect(
        try await someone.quorate("apply", "-f", "staging/cluster.yaml", "--plan", "change.plan", "--yes").status == 64)
      #expect(try await someone.quorate("apply", "--out", "checkout.yaml").status == 1)
      for block in [PageBlock("docs/ci.md", 1), PageBlock("docs/ci.md", 2), PageBlock("docs/ci.md", 3)] {
        let ending = try await job(block, of: laptop)
        try #require(ending.status == 0, "\(ending.everything)")
      }
      #expect(try await laptop.etcdctl(0, ["put", "a", "b"]).status == 0)

      try #require(try await someone.quorate("certs", "renew", "all", "--out", "old.plan").status == 0)
      #expect(try await someone.quorate("certs", "renew", "peer", "--plan", "old.plan", "--yes").status == 64)
      #expect(try await someone.quorate("apply", "--plan", "old.plan", "--yes").status == 64)
      try #require(try await someone.quorate("certs", "renew", "peer", "--yes").status == 0)
      let outdated = try await someone.quorate("certs", "renew", "all", "--plan", "old.plan", "--yes")
      #expect(
        outdated.status == 1 && outdated.errorOutput.contains("peer.crt on infra0 has changed"),
        "\(outdated.everything)")
    }
  }

  @Test(.long) func `Every verb changes nothing in a dry run, and carries out its saved plan`() async throws {
    try await Laptop.scenario(spare: 1) { laptop in
      let someone = laptop.someone
      try await laptop.found()
      let state = "find cluster.yaml infra*/etc -type f ! -name '*.log' -exec cksum {} + | sort"
      let replacing = ["member", "replace", "infra1"] + laptop.adding(3).dropFirst(2).filter { $0 != "--yes" }
      let verbs =
        [
          "member move-leader infra2", "defrag --compact", "certs renew all", "certs rotate-ca", "member pause infra1",
          "member resume infra1", "member rebuild infra1 --even-if-healthy",
        ].map { $0.split(separator: " ").map(String.init) } + [replacing, ["reset"]]
      for verb in verbs {
        let before = try await someone.run("sh", "-c", state).output
        let saved = try await someone.start(verb + ["--out", "next.plan"]).ended()
        try #require(saved.status == 0, "\(verb): \(saved.everything)")
        #expect(try await someone.run("sh", "-c", state).output == before, "\(verb)")
        _ = try await laptop.etcdctl(0, ["put", "meanwhile", "something"])
        let done = try await someone.start(verb + ["--plan", "next.plan", "--yes"]).ended()
        try #require(done.status == 0 && !done.output.contains("Nothing to do"), "\(verb): \(done.everything)")
      }
    }
  }
}
