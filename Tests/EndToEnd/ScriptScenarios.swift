import Foundation
import Testing

/// What scripts rely on: no option is ignored, and JSON is complete. No cluster is needed.
@Suite(.timeLimit(.minutes(5))) struct ScriptScenarios {
  /// The lines of an output, each of which must be an object.
  private func objects(_ text: String) throws -> [[String: Any]] {
    try text.split(separator: "\n").map {
      try #require(try JSONSerialization.jsonObject(with: Data($0.utf8)) as? [String: Any])
    }
  }

  private func first(_ type: String, in text: String) throws -> [String: Any] {
    try #require(try objects(text).first { $0["type"] as? String == type }, "\(text)")
  }

  @Test func `A saved plan is refused if options name another configuration`() async throws {
    try await Laptop.scenario(members: 1) { laptop in
      let someone = laptop.someone
      try someone.write(try someone.read("cluster.yaml").replacing("laptop", with: "staging"), to: "staging.yaml")
      try #require(try await someone.quorate("plan", "-f", "staging.yaml", "--out", "p.json").status == 0)
      for options in [
        ["-e", "nosuch"], ["-f", "/nonexistent.yaml"], ["-f", "cluster.yaml"], ["--plugin-dir", "home"],
      ] {
        let apply = try await someone.start(["apply", "--plan", "p.json", "--yes"] + options).ended()
        #expect(apply.status == 64 && apply.errorOutput.contains("another configuration"), "\(apply.everything)")
      }
      let installing = try await someone.quorate("apply", "--plan", "p.json", "--yes", "--install")
      #expect(installing.status == 64 && installing.errorOutput.contains("made without"), "\(installing.everything)")
      #expect(!FileManager.default.fileExists(atPath: laptop.root(0)))
      #expect(try await someone.quorate("apply", "--plan", "p.json", "-f", "staging.yaml", "--dry-run").status == 0)
    }
  }

  @Test func `The commands about plugins take an environment, and refuse an unknown one`() async throws {
    let someone = try Laptop(members: 1).someone
    let environments = "environments:\n  test: {allowEvenMembers: true}\n"
    try someone.write(try someone.read("cluster.yaml") + environments, to: "cluster.yaml")
    #expect(try await someone.quorate("plugins", "doctor", "-e", "test").status == 0)
    try #require(try await someone.quorate("plugins", "new", "mine", "--language", "shell").status == 0)
    for command in [["plugins", "doctor"], ["plugins", "test", "mine"]] {
      let wrong = try await someone.start(command + ["-e", "tset"]).ended()
      #expect(wrong.status == 78 && wrong.errorOutput.contains("tset"), "\(wrong.everything)")
    }
  }

  @Test(arguments: [(["status", "--nosuch"], "usage.arguments"), (["nosuch"], "usage.unknown-command")])
  func `A usage error is printed as JSON too`(_ arguments: [String], _ code: String) async throws {
    let someone = try Operator(at: .here)
    let wrong = try await someone.start(arguments + ["--output", "json"]).ended()
    #expect(wrong.status == 64)
    #expect(try first("diagnostic", in: wrong.output)["code"] as? String == code)
  }

  @Test func `With JSON, init prints nothing else, and every setting has all keys`() async throws {
    let someone = try Operator(at: .here)
    let made = try await someone.quorate("init", "a=192.0.2.1", "-f", "-", "--output", "json")
    try someone.write(try #require(try first("configuration", in: made.output)["text"] as? String), to: "cluster.yaml")
    let settings = try objects(try await someone.quorate("config", "--output", "json").output)
      .filter { $0["type"] as? String == "setting" }
    let keys: Set = [
      "type", "path", "value", "secret", "description", "origin", "file", "line", "column", "environment", "references",
    ]
    #expect(Set(settings.map { Set($0.keys) }) == [keys])
  }

  @Test func `Events name the cluster and the time, and the journal of a failed run has its code`() async throws {
    let someone = try Laptop(members: 1).someone
    let pipeline = "pipelines:\n  broken: [{run: {on: operator, command: [\"false\"]}}]\n"
    try someone.write(try someone.read("cluster.yaml") + pipeline, to: "cluster.yaml")
    let run = try await someone.quorate("run", "broken", "--yes", "--output", "json")
    let event = try first("stage-started", in: run.output)
    #expect(event["cluster"] as? String == "laptop")
    #expect(ISO8601DateFormatter().date(from: event["time"] as? String ?? "") != nil)
    #expect(try first("exit", in: someone.journals)["code"] as? String == "operator.command")
  }
}
